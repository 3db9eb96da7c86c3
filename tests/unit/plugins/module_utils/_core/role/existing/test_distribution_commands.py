# Copyright (c) 2026, the quorum.etcd founders
# GNU General Public License v3.0 or later (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""A playbook that is refused on k3s names the command of k3s that does its work."""

from __future__ import annotations

import pytest
from ansible_collections.quorum.etcd.plugins.module_utils._core.refusals.advice import PLAYBOOK, wording
from ansible_collections.quorum.etcd.plugins.module_utils._core.role.existing.ownership import check_ownership

from tests.unit.plugins.module_utils._core.role.instances import NO_SUPERVISOR, instance
from tests.unit.plugins.module_utils._core.role.runs import Run


@pytest.mark.parametrize(
    ("entry_point", "command"),
    [
        ("restart", "systemctl restart k3s"),
        ("remove", "kubectl delete node"),
        ("restore", "k3s server --cluster-reset --cluster-reset-restore-path"),
        ("recover", "k3s server --cluster-reset"),
        ("rotate_certificates", "k3s certificate rotate"),
        ("monitor", "--etcd-expose-metrics"),
        ("main", "k3s"),
        ("adopt", "k3s"),
    ],
)
def test_the_refusal_names_the_command(entry_point, command):
    found, run = instance("k3s", supervisor=NO_SUPERVISOR, distribution="k3s"), Run(entry_point, is_deployed=False)
    # These two select only the unit that the role would replace.
    if entry_point not in ("main", "rotate_certificates"):
        run.discover(found)
    refusal = check_ownership(run.context().options, {"instances": [found]}, False)
    assert refusal.code == "managed_elsewhere"
    assert command in wording(refusal.next_step, PLAYBOOK)
