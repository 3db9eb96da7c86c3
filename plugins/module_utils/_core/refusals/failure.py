# Copyright (c) 2026, the quorum.etcd founders
# GNU General Public License v3.0 or later (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""What the role reports as an `error`: a change was made, and did not have the expected result."""

from __future__ import annotations

import typing as t

from .advice import Text

# Each is one of the public codes in `_client/errors.py`.
RESTART_FAILED = "restart_failed"
VERIFICATION_FAILED = "verification_failed"
CLIENT_FAILED = "client_failed"
JOB_FAILED = "job_failed"


class Failure(t.NamedTuple):
    """An error after a change was made: its stable code, its cause, and what the operator should do next."""

    code: str
    message: str
    next_step: Text
