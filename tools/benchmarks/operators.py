# Copyright (c) 2026, the quorum.etcd founders
# GNU General Public License v3.0 or later (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""The membership playbooks under comparison: the examples with etcd_member, and two ways to use etcdctl tasks."""

from __future__ import annotations

from dataclasses import dataclass
from pathlib import Path

EXAMPLES = Path(__file__).parents[2] / "examples"
ETCDCTL_PLAYBOOKS = Path(__file__).with_name("etcdctl")


@dataclass(frozen=True)
class Operator:
    """A directory with join.yml and remove.yml. `is_careful` means learners, and a transfer of leadership."""

    name: str
    playbooks: Path
    is_careful: bool = True


MODULE = Operator("quorum.etcd", EXAMPLES)
CAREFUL_ETCDCTL = Operator("etcdctl, learners", ETCDCTL_PLAYBOOKS)
PLAIN_ETCDCTL = Operator("etcdctl", ETCDCTL_PLAYBOOKS, is_careful=False)
OPERATORS = (MODULE, CAREFUL_ETCDCTL, PLAIN_ETCDCTL)
BASELINE = Operator("baseline", EXAMPLES)
"""The label of the runs without a change."""
