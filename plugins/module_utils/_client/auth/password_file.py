# Copyright (c) 2026, the quorum.etcd founders
# GNU General Public License v3.0 or later (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Reads the root password on the host that connects, so that it never reaches the controller."""

from __future__ import annotations

import re

from ..._core.refusals import terms
from ..._core.refusals.advice import Advice
from ..._core.state.text import decode_text
from ..._formats.bounded import read_bytes
from ..errors import AUTH_FAILED, EtcdError


def root_login(path: str) -> dict[str, str]:
    """Returns `username` and `password` for root, whose password is the first line of a file. Raises EtcdError."""
    step = Advice("Correct root_password_file, or set username and password.", terms.LOG_IN)
    try:
        password = re.split("[\r\n]", decode_text(read_bytes(path)))[0]
    except (OSError, UnicodeError) as error:
        cause = getattr(error, "strerror", "it is not text")
        raise EtcdError(AUTH_FAILED, f"cannot read the root password from {path}: {cause}", next_step=step) from None
    if not password:
        raise EtcdError(AUTH_FAILED, f"the first line of {path} is empty", next_step=step)
    return {"username": "root", "password": password}
