# Copyright (c) 2026, the quorum.etcd founders
# GNU General Public License v3.0 or later (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""What breaks in a drill: what the pager says of it, what mends it, and the hints on the way there."""

from __future__ import annotations

from collections.abc import Callable
from typing import NamedTuple

from etcd_testbed.filling import fill

from .stage import DATA, HOSTS, Stage


class Case(NamedTuple):
    """`hints` lead to the commands that mend it, which are the last hint."""

    name: str
    pager: str
    breaks: Callable[[Stage], None]
    hints: tuple[str, ...]
    mends: tuple[str, ...]


def _stop_two(stage: Stage) -> None:
    stage.on_hosts(HOSTS[1:], "systemctl kill --signal=KILL etcd; systemctl stop etcd")


def _fill(stage: Stage) -> None:
    fill(stage.cluster.gateway_of(stage.endpoints[0]))


def _lose_two(stage: Stage) -> None:
    stage.on_hosts(HOSTS[1:], f"systemctl kill --signal=KILL etcd; systemctl stop etcd; rm -rf {DATA}/*")


LOOK = "Look first: ansible-playbook quorum.etcd.status. It works without a quorum."

CASES = (
    Case(
        "stopped",
        "Nothing can be written to etcd. Last night somebody patched etcd2 and etcd3.",
        _stop_two,
        (
            LOOK,
            "Two members are down, and their disks are as they were. A member that has its data only has to run again.",
        ),
        ("ansible-playbook quorum.etcd.deploy",),
    ),
    Case(
        "full",
        "etcd answers reads and refuses every write: mvcc: database space exceeded.",
        _fill,
        (
            LOOK,
            "The alarm NOSPACE is on: the databases have used up their quota, here with the history of a few keys.",
        ),
        ("ansible-playbook quorum.etcd.maintain",),
    ),
    Case(
        "lost",
        "The array that held the disks of etcd2 and etcd3 is gone. Both hosts have new, empty disks. No writes.",
        _lose_two,
        (
            LOOK,
            "Two members have lost their data, so no quorum can come back. Ask what is left: quorum.etcd.recover.",
        ),
        ("ansible-playbook quorum.etcd.recover -e etcd_cluster_recover_from=etcd1",),
    ),
)
