# Copyright (c) 2026, the quorum.etcd founders
# GNU General Public License v3.0 or later (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Prints a copy of a certificate that expired yesterday: `expire.py CA < CERTIFICATE`.

CA is the path of the signing CA, without the suffix.
"""

from __future__ import annotations

import datetime
import sys
from pathlib import Path

from cryptography import x509
from cryptography.hazmat.primitives import hashes, serialization

DAY = datetime.timedelta(days=1)


def expired(certificate: x509.Certificate, ca: Path) -> x509.Certificate:
    key = serialization.load_pem_private_key(ca.with_suffix(".key").read_bytes(), None)
    now = datetime.datetime.now(datetime.timezone.utc)
    builder = x509.CertificateBuilder(
        certificate.issuer, certificate.subject, certificate.public_key(), x509.random_serial_number()
    )
    builder = builder.not_valid_before(now - 2 * DAY).not_valid_after(now - DAY)
    for extension in certificate.extensions:
        builder = builder.add_extension(extension.value, extension.critical)
    return builder.sign(key, hashes.SHA256())


if __name__ == "__main__":
    made = expired(x509.load_pem_x509_certificate(sys.stdin.buffer.read()), Path(sys.argv[1]))
    sys.stdout.write(made.public_bytes(serialization.Encoding.PEM).decode())
