# Copyright (c) 2026, the quorum.etcd founders
# GNU General Public License v3.0 or later (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""The base class of the layouts, and the file formats that they share."""

from __future__ import annotations

from concurrent.futures import ThreadPoolExecutor

from tests.integration.existing.grpc_client import GrpcCluster


def on_each(hosts, action):
    """Runs `action(host)` on all hosts at once, and returns the results by host name."""
    with ThreadPoolExecutor(len(hosts)) as pool:
        return dict(zip((host.name for host in hosts), pool.map(action, hosts), strict=True))


def environment_file(settings, quote=""):
    """etcd's flags as `ETCD_*` variables."""
    return "".join(f"ETCD_{flag.upper().replace('-', '_')}={quote}{value}{quote}\n" for flag, value in settings.items())


def unit_file(description, *service):
    lines = ["[Unit]", f"Description={description}", "After=network.target", "", "[Service]", *service]
    return "\n".join([*lines, "", "[Install]", "WantedBy=multi-user.target", ""])


class Layout:
    """How one tool installs etcd on `hosts`. A subclass's keyword arguments are the options of `origin`."""

    group = "etcd"
    unit = "etcd"
    program_dir = "/usr/local/bin"
    data_dir = "/var/lib/etcd"
    configuration_dirs = ()
    """Directories that belong to the tool entirely, so that a new file in them counts as a change."""
    scheme = "https"
    password = None
    ca = None

    def __init__(self, hosts, release):
        self.hosts = hosts
        self.release = release

    @staticmethod
    def runtime_image():
        """The image for hosts that must run containers."""
        return

    def install(self, host):
        """Queues the files of one member."""
        raise NotImplementedError

    def member_name(self, host):
        return host.name

    def inventory_name(self, host):
        return host.name

    def host_variables(self, host):
        return {}

    def group_variables(self):
        return {}

    def units(self):
        return [self.unit]

    def client(self, port=2379):
        endpoints = [host.url(port, self.scheme) for host in self.hosts]
        return GrpcCluster(endpoints, self.ca and self.ca.client(), self.password)

    def start(self):
        """Installs and starts all members."""

        def start_member(host):
            self.install(host)
            host.queue(f"systemctl daemon-reload; systemctl enable --now --no-block {' '.join(self.units())}")
            host.apply()

        on_each(self.hosts, start_member)
        on_each(self.hosts, self._wait_active)

    def _wait_active(self, host):
        units = " ".join(self.units())
        host.shell(f"timeout 50 systemctl start {units} || {{ journalctl --no-pager --lines 20; exit 1; }}")

    def last_start(self, host, unit=None):
        """A value that changes whenever etcd starts."""
        return host.shell(f"systemctl show --property=ExecMainStartTimestampMonotonic --value {unit or self.unit}")

    def install_programs(self, host):
        for program in self.release.programs:
            host.copy(program, f"{self.program_dir}/{program.name}")

    def initial_cluster(self, port=2380):
        return ",".join(f"{self.member_name(host)}={host.url(port, self.scheme)}" for host in self.hosts)

    def corruption_check_and_watch_progress(self, interval="5s"):
        """The settings for both, which etcd 3.6 renamed."""
        if self.release.numbers >= (3, 6):
            return {"feature-gates": "InitialCorruptCheck=true", "watch-progress-notify-interval": interval}
        return {"experimental-initial-corrupt-check": True, "experimental-watch-progress-notify-interval": interval}
