# Copyright (c) 2026, the quorum.etcd founders
# GNU General Public License v3.0 or later (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Which reload commands would start a stopped etcd."""

import pytest
from ansible_collections.quorum.etcd.plugins.module_utils._operations.service.dependencies import without_starting_etcd


@pytest.mark.parametrize(
    ("command", "difference", "is_changed"),
    [
        ("systemctl restart app", "", True),
        ("/bin/systemctl --quiet reload-or-restart app", "ActiveState=failed", True),
        ("systemctl restart app", "ActiveState=active", False),
        ("systemctl restart app", "Type=oneshot", False),
        ("systemctl restart app", "ExecStart={ path=/bin/db }", False),
        ("systemctl reload app", "", False),
        ("supervisorctl restart app", "", False),
    ],
)
def test_requirements_are_ignored_only_if_one_is_a_stopped_etcd(command, difference, is_changed):
    units = {
        "app": r'Wants="a\\x2db.target"',
        r"a\x2db.target": "ActiveState=inactive\nRequires=kv.service app",
        "kv.service": f"ActiveState=inactive\nType=notify\nExecStart={{ path=/bin/etcd }}\n{difference}".strip(),
    }

    def run(argv):
        return 0, "\n\n".join(units[name] for name in argv[argv.index("--") + 1 :]), ""

    program, *rest = command.split()
    assert without_starting_etcd(run, [program, *rest]) == [
        program,
        *["--job-mode=ignore-requirements"] * is_changed,
        *rest,
    ]
