# Copyright (c) 2026, the quorum.etcd founders
# GNU General Public License v3.0 or later (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""The result of etcd_host_info on a host whose member's files cannot be read."""

from __future__ import annotations

import typing as t

from .._core.diagnosis.disks import disk_faults
from .._core.output.report import refusal_result
from .._core.refusals.advice import MODULE, render_advice
from .._core.refusals.start import refuse_failures
from .._operations.host.disks import find_and_test_disks


def disk_failure(params: t.Mapping[str, t.Any]) -> dict[str, t.Any]:
    """Returns the refusal for a disk that accepts no writes either, as after its shutdown. Empty if the disks work."""
    faults = disk_faults(params["name"], find_and_test_disks(params["data_dir"], params["wal_dir"] or ""))
    refusal = refuse_failures(faults, accept=(), effect="the member's files cannot be read")
    if not refusal:
        return {}
    return dict(render_advice(refusal_result(refusal), MODULE))
