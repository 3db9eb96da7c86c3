# Copyright (c) 2026, the quorum.etcd founders
# GNU General Public License v3.0 or later (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""The drill's failure cases, with their alerts, hints and repair commands."""

from __future__ import annotations

from collections.abc import Callable
from typing import NamedTuple

from etcd_testbed.filling import fill

from .stage import DATA, HOSTS, DrillLab


class Case(NamedTuple):
    """A failure case. The repair commands are shown after the last hint."""

    name: str
    pager: str
    inject: Callable[[DrillLab], None]
    hints: tuple[str, ...]
    fixes: tuple[str, ...]


def _stop_two(stage: DrillLab) -> None:
    stage.on_hosts(HOSTS[1:], "systemctl kill --signal=KILL etcd; systemctl stop etcd")


def _fill(stage: DrillLab) -> None:
    fill(stage.cluster.gateway_of(stage.endpoints[0]))


def _lose_two(stage: DrillLab) -> None:
    stage.on_hosts(HOSTS[1:], f"systemctl kill --signal=KILL etcd; systemctl stop etcd; rm -rf {DATA}/*")


STATUS_HINT = "Start with ansible-playbook quorum.etcd.status. It works without a quorum."

CASES = (
    Case(
        "stopped",
        "etcd accepts no writes. The hosts etcd2 and etcd3 were patched last night.",
        _stop_two,
        (
            STATUS_HINT,
            "Two members are down, but their data is intact. They only need to be started.",
        ),
        ("ansible-playbook quorum.etcd.deploy",),
    ),
    Case(
        "full",
        "etcd serves reads but rejects every write: mvcc: database space exceeded.",
        _fill,
        (
            STATUS_HINT,
            "The NOSPACE alarm is active: the revision history of a few keys has filled the storage quota.",
        ),
        ("ansible-playbook quorum.etcd.maintain",),
    ),
    Case(
        "lost",
        "etcd accepts no writes. The disk array of etcd2 and etcd3 failed, and both hosts have new, empty disks.",
        _lose_two,
        (
            STATUS_HINT,
            "Two members lost their data, so quorum cannot return. Run quorum.etcd.recover to list the surviving data.",
        ),
        ("ansible-playbook quorum.etcd.recover -e etcd_cluster_recover_from=etcd1",),
    ),
)
