# Copyright (c) 2026, the quorum.etcd founders
# GNU General Public License v3.0 or later (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""The failure of an inspection on a host whose member's files cannot be read."""

from __future__ import annotations

from .._core.diagnosis.disks import disk_faults
from .._core.output.report import refusal_result
from .._core.refusals.advice import MODULE, render_advice
from .._core.refusals.start import refuse_failures
from .._operations.host.disks import find_and_test_disks
from .results import Failed


def fail_if_disk_is_broken(name: str, data_dir: str, wal_dir: str) -> None:
    """Raises Failed with a refusal if a disk of the member `name` accepts no writes either, as after its shutdown."""
    faults = disk_faults(name, find_and_test_disks(data_dir, wal_dir))
    refusal = refuse_failures(faults, accept=(), effect="the member's files cannot be read")
    if refusal:
        fields = dict(render_advice(refusal_result(refusal), MODULE))
        raise Failed(fields.pop("msg"), **fields)
