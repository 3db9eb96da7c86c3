# Copyright (c) 2026, the quorum.etcd founders
# GNU General Public License v3.0 or later (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""The type of key that a server certificate needs for etcd's `cipher-suites`."""

from __future__ import annotations

ECDSA = "ECDSA"
RSA = "RSA"
KEY_TYPES = (ECDSA, RSA)


def required_key_type(suites: str) -> str:
    """Empty if both types work. A suite of TLS 1.2 names the type of the server's key, and one of TLS 1.3 does not."""
    allowed = [one for one in KEY_TYPES if f"_{one}_WITH_" in suites]
    return allowed[0] if len(allowed) == 1 else ""
