# Copyright (c) 2026, the quorum.etcd founders
# GNU General Public License v3.0 or later (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Records the peak memory of the modules on the benchmark's hosts."""

from __future__ import annotations

from etcd_testbed.session import current

from . import role

PEAKS = "/run/module-peaks"
# Python runs this line of a .pth file at each start. VmHWM excludes child processes, such as etcd and etcdutl.
RECORD_PEAK = (
    "import atexit, sys; atexit.register(lambda: {'ansible.module_utils.basic', 'quorum_etcd'} & set(sys.modules) and "
    f"open('{PEAKS}', 'a', 1).writelines(line for line in open('/proc/self/status') if 'VmHWM' in line))\n"
)


def start_recording(hosts: role.Hosts) -> None:
    file = {"content": RECORD_PEAK, "dest": "/usr/lib/python3/dist-packages/record_peak.pth"}
    hosts.run_tasks([{"ansible.builtin.copy": file}])


def reset(hosts: role.Hosts) -> None:
    hosts.run_tasks([{"ansible.builtin.raw": f"rm -f {PEAKS}"}])


def mebibytes(hosts: role.Hosts) -> float:
    """Returns the largest peak RSS of a module since the last reset."""
    directory = current().new_directory()
    fetch = {"src": f"{PEAKS}.copy", "dest": f"{directory}/{{{{ inventory_hostname }}}}", "flat": True}
    # The copy excludes the modules that fetch it.
    copy = {"ansible.builtin.raw": f"cp {PEAKS} {PEAKS}.copy"}
    hosts.run_tasks([copy, {"ansible.builtin.fetch": fetch}])
    lines = [line for file in directory.iterdir() for line in file.read_text().splitlines()]
    return max(int(line.split()[1]) for line in lines) / 1024
