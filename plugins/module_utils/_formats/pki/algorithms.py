# Copyright (c) 2026, the quorum.etcd founders
# GNU General Public License v3.0 or later (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Names the key and signature algorithms that OpenSSL accepts and etcd does not.

A handshake with Python's ssl module cannot detect these. Algorithms that are not listed are left to etcd.
"""

from __future__ import annotations

from . import der

SUPPORTED_KEYS = "RSA, ECDSA (P-256, P-384, P-521) or Ed25519"
OTHER_CURVE = "an elliptic curve other than P-256, P-384 and P-521"
EXPLICIT_CURVE = "explicit elliptic curve parameters"

# Object identifiers in hexadecimal DER.
_EC, _RSA_PSS = "2a8648ce3d0201", "2a864886f70d01010a"
_KEYS = {_RSA_PSS: "RSA-PSS", "2a8648ce380401": "DSA", "2b6571": "Ed448"}
_KEY_TYPES = {_EC: "ECDSA", "2a864886f70d010101": "RSA"}
_CURVES = {"2a8648ce3d030107": "", "2b81040022": "", "2b81040023": "", "2b81040021": "the curve P-224"}
_SIGNATURES = {
    "2a864886f70d010104": "MD5",
    "2a864886f70d010105": "SHA-1",
    "2a8648ce3d0401": "SHA-1",
    "2a864886f70d01010e": "SHA-224",
    "2a8648ce3d040301": "SHA-224",
    **{f"6086480165030403{number:02x}": "SHA-3" for number in range(9, 17)},
}
_SALT_LENGTH = 0xA2
_DIGEST_LENGTHS = tuple(bytes((der.INTEGER, 1, length)) for length in (32, 48, 64))


def key_type(identifier: bytes) -> str:
    """ECDSA or RSA for the AlgorithmIdentifier of such a key, else empty."""
    return _KEY_TYPES.get(der.values(identifier)[0][1].hex(), "")


def unsupported_key(identifier: bytes) -> str:
    """The name of an unsupported AlgorithmIdentifier, else empty. Raises IndexError or ValueError for invalid DER."""
    (_tag, name), *parameters = der.values(identifier)
    return _unsupported_curve(parameters[0]) if name.hex() == _EC else _KEYS.get(name.hex(), "")


def unsupported_private_key(key: bytes) -> str:
    """The same for a valid private key in PKCS#8, SEC 1 or PKCS#1."""
    fields = der.fields(key)
    if fields[1][0] == der.SEQUENCE:
        return unsupported_key(fields[1][1])
    return _unsupported_curve(der.values(fields[2][1])[0]) if fields[2][0] == der.FIRST_OPTIONAL else ""


def unsupported_signature(identifier: bytes) -> str:
    """The same for the AlgorithmIdentifier of a signature."""
    (_tag, name), *parameters = der.values(identifier)
    if name.hex() == _RSA_PSS and dict(der.values(parameters[0][1])).get(_SALT_LENGTH) not in _DIGEST_LENGTHS:
        return "RSA-PSS with a salt length other than the digest length"
    return _SIGNATURES.get(name.hex(), "")


def _unsupported_curve(parameter: der.Value) -> str:
    return _CURVES.get(parameter[1].hex(), OTHER_CURVE) if parameter[0] == der.OID else EXPLICIT_CURVE
