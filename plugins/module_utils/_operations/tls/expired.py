# Copyright (c) 2026, the quorum.etcd founders
# GNU General Public License v3.0 or later (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Renews expired certificates in place for a cluster that another tool has deployed. Only their dates change."""

from __future__ import annotations

import os
import stat
import time
import typing as t

from ..._core.discovery.origins import BEFORE_RENEWAL
from ..._core.tls.renewal import SECONDS_PER_DAY
from ..._formats.bounded import read_bytes
from ..._formats.pki.pem import certificate_texts, certificates, encode
from ..._formats.pki.x509 import read_certificate
from ..host.atomic import flush
from ..host.file_facts import to_signed
from ..host.host_files import Access, Difference, File, ensure_files
from .ca_extension import CannotExtend, has_signed, sign_again

# The shortest lifetimes after a renewal. Whatever renewed a short-lived certificate has stopped doing so.
_MIN_DAYS = 365
_MIN_CA_DAYS = 3650
# The clock of a host may be behind.
_BACKDATED_SECONDS = 600


def renew_certificate(text: str, private_key: t.Any, known_cas: t.Iterable[str], now: float) -> str:
    """Returns a copy of an expired PEM certificate with new dates, signed by its issuer's `private_key`.

    If the certificate is a CA and `known_cas` has a valid copy of it, returns that copy, so that all hosts get the same
    one. Raises CannotExtend.
    """
    old = read_certificate(text.encode())
    block = certificates(text.encode())[0]
    if old.not_after > now:
        raise CannotExtend("It has not expired by the clock of the CA host. Correct the clocks.")
    if not has_signed(private_key, block):
        raise CannotExtend("That key has not signed it. Provide the right key, or correct etcd_cluster_ca_dir.")
    if old.is_ca and not old.declares_ca:
        raise CannotExtend("It is not an X.509 v3 CA.")
    for ca_text in known_cas:
        ca_block = certificates(ca_text.encode())[0]
        known_ca = read_certificate(encode([ca_block]).encode())
        if (
            known_ca.not_after > now
            and to_signed(known_ca).is_same_ca(to_signed(old))
            and has_signed(private_key, ca_block)
        ):
            return encode([ca_block])
    min_days = _MIN_CA_DAYS if old.is_ca else _MIN_DAYS
    lifetime = max(old.not_after - old.not_before, min_days * SECONDS_PER_DAY)
    start = now - _BACKDATED_SECONDS
    return encode([sign_again(block, private_key, start, start + lifetime)])


def install_renewals(path: str, renewals: t.Mapping[str, str], check: bool) -> list[Difference]:
    """Replaces certificates in a file, keeps a copy of the old file, and returns the changes of their validity.

    `renewals` maps old PEM certificates to new ones. The rest of the file stays. With `check`, nothing is written.
    Raises OSError, HostFileProblem.
    """
    target = os.path.realpath(path)
    before = read_bytes(target)
    after = before
    by_body = {"".join(old.split()): new for old, new in renewals.items()}
    differences = []
    for old, _ending in certificate_texts(before.decode("latin-1")):
        new = by_body.get("".join(old.split()))
        if new:
            after = after.replace(old.encode("latin-1"), new.strip().encode())
            differences.append(Difference(path, _validity_text(old), _validity_text(new)))
    if after != before and not check:
        file_stat = os.stat(target)
        access = Access(str(file_stat.st_uid), str(file_stat.st_gid), stat.S_IMODE(file_stat.st_mode))
        ensure_files([], [File(target + BEFORE_RENEWAL, before, access), File(target, after, access)])
        # Discovery compares this time with the start of etcd.
        os.utime(target + BEFORE_RENEWAL)
        flush(target + BEFORE_RENEWAL)
    return differences


def _validity_text(text: str) -> str:
    return time.strftime("valid until %Y-%m-%d", time.gmtime(read_certificate(text.encode()).not_after))
