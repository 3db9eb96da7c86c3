# Copyright (c) 2026, the quorum.etcd founders
# GNU General Public License v3.0 or later (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""The reasons for which a binary cannot be executed."""

from __future__ import annotations

MISSING = "missing"
NO_PROGRAM = "no_program"
TRUNCATED = "truncated"
OTHER_MACHINE = "other_machine"
NO_INTERPRETER = "no_interpreter"
NO_PERMISSION = "no_permission"
NOEXEC = "noexec"
# The file does not show why.
DENIED = "denied"
