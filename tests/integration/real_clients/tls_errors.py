# Copyright (c) 2026, the quorum.etcd founders
# GNU General Public License v3.0 or later (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Finds the TLS errors in the journals of the members and their clients."""

from __future__ import annotations

import re
from collections.abc import Mapping, Sequence

TLS_ERROR = re.compile(r"x509: |tls: |\[X509|\[SSL(?!: UNEXPECTED_EOF)")
"""Go's and OpenSSL's errors, except that for a connection which a stopping member closed."""
PLAINTEXT = "first record does not look like a TLS handshake"
REPLAYED_MEMBER = "skipped attributes update of removed member"
"""A starting member replays old membership changes, and briefly connects to the http URLs of former members."""


def unexpected_tls_errors(journals: Mapping[str, Sequence[str]], client_addresses: Sequence[str]) -> list[str]:
    """Returns the lines with a TLS error that has no known cause. `journals` has each host's lines by its address."""
    replaying = [address for address, lines in journals.items() if any(REPLAYED_MEMBER in line for line in lines)]
    errors = []
    for lines in journals.values():
        for line in filter(TLS_ERROR.search, lines):
            # Patroni caches the members' URLs, so it can try an http URL for minutes after a migration to TLS.
            if _is_plaintext_from(line, client_addresses):
                continue
            if "peer endpoint" in line and _is_plaintext_from(line, replaying):
                continue
            errors.append(line)
    return errors


def _is_plaintext_from(line: str, addresses: Sequence[str]) -> bool:
    return PLAINTEXT in line and any(f'"{address}:' in line for address in addresses)
