# Copyright (c) 2026, the quorum.etcd founders
# GNU General Public License v3.0 or later (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""The type of key that a server certificate needs for etcd's `cipher-suites`."""

from __future__ import annotations

ECDSA = "ECDSA"
RSA = "RSA"
KEY_TYPES = (ECDSA, RSA)


def required_key_type(suites: str) -> str:
    """Returns the type of server key, ECDSA or RSA, that a list of cipher suites requires; empty if both work."""
    # A suite of TLS 1.2 names the type of the server's key, and a suite of TLS 1.3 does not.
    named_types = [key_type for key_type in KEY_TYPES if f"_{key_type}_WITH_" in suites]
    if len(named_types) == 1:
        return named_types[0]
    return ""
