# Copyright (c) 2026, the quorum.etcd founders
# GNU General Public License v3.0 or later (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""The members' ports in firewalld and ufw."""

import pytest

from tests.support.module_results import output
from tests.unit.plugins.module_utils._core.role.runs import Run
from tests.unit.plugins.plugin_utils._steps.checked import play

NO_FIREWALLD = {"firewall-cmd --state": output(rc=252)}
UFW = {**NO_FIREWALLD, "ufw status": output("Status: active")}
PORTS = ["2380", "2379"]


@pytest.mark.parametrize(
    ("answers", "check_mode", "ports"),
    [
        ({}, False, PORTS),
        ({"firewall-cmd": output(stderr="Warning: ALREADY_ENABLED")}, False, []),
        ({"firewall-cmd --permanent": output(rc=1)}, True, PORTS),
        ({}, True, []),
        (UFW, False, PORTS),
        ({**UFW, "ufw": output("Skipping adding existing rule")}, False, []),
        (NO_FIREWALLD, False, None),
    ],
)
def test_only_closed_ports_are_a_change(answers, check_mode, ports):
    step = play("firewall.open_ports", Run(manage_firewall=True, check_mode=check_mode).context(), **answers)
    assert (step.result.get("ports"), step.result["changed"]) == (ports, bool(ports))


def test_a_port_stays_open_after_a_reboot():
    step = play("firewall.open_ports", Run(manage_firewall=True).context())
    assert [call.args["argv"][-1] for call in step.all("firewall-cmd --permanent")] == [
        "--add-port=2380/tcp",
        "--add-port=2379/tcp",
    ]


@pytest.mark.parametrize(("after_rehearsal", "outcome"), [(False, "idle"), (True, "ok")])
def test_a_recovery_changes_the_firewall_only_after_its_trial(after_rehearsal, outcome):
    state = Run("recover", recover_from="n1", manage_firewall=True).context()
    assert play("firewall.open_ports", state, {"after_rehearsal": after_rehearsal}).outcome == outcome
