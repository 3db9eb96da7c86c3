# Copyright (c) 2026, the quorum.etcd founders
# GNU General Public License v3.0 or later (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
# Note that this plugin util is **PRIVATE** to the collection. It can have breaking changes at any time.
# Do not use this from other collections or standalone plugins/modules!
"""Adds the evidence for a diagnosis to the inspection of a host."""

from __future__ import annotations

import time

from ...module_utils._core.role.report.evidence import configuration_files, evidence_request
from .._action import Result
from .._step import Call, Step


def inspect(step: Step, call: Call) -> Result:
    run = step.run.of(call.host or step.run.host)
    args, before = {**configuration_files(run), **call.args, "evidence": evidence_request(run)}, time.time()
    result = step.call(call._replace(args=args))
    return {**result, "requested": [before, time.time()]}
