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
_EC = "2a8648ce3d0201"
_RSA_PSS = "2a864886f70d01010a"
_UNSUPPORTED_KEYS = {_RSA_PSS: "RSA-PSS", "2a8648ce380401": "DSA", "2b6571": "Ed448"}
_KEY_TYPES = {_EC: "ECDSA", "2a864886f70d010101": "RSA"}
_CURVES = {"2a8648ce3d030107": "", "2b81040022": "", "2b81040023": "", "2b81040021": "the curve P-224"}
_UNSUPPORTED_SIGNATURES = {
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
    """Returns "ECDSA" or "RSA" for the AlgorithmIdentifier of such a key, or else an empty string."""
    _tag, oid = der.values(identifier)[0]
    return _KEY_TYPES.get(oid.hex(), "")


def unsupported_key(identifier: bytes) -> str:
    """Returns the name of a key's AlgorithmIdentifier if etcd does not support it, or else an empty string.

    Raises IndexError or ValueError for invalid DER.
    """
    (_tag, oid), *parameters = der.values(identifier)
    if oid.hex() == _EC:
        return _unsupported_curve(parameters[0])
    return _UNSUPPORTED_KEYS.get(oid.hex(), "")


def unsupported_private_key(key: bytes) -> str:
    """Returns the name of a private key's algorithm if etcd does not support it, or else an empty string.

    The key must be valid DER in PKCS#8, SEC 1 or PKCS#1.
    """
    fields = der.fields(key)
    # In PKCS#8, the second field is an AlgorithmIdentifier.
    tag, content = fields[1]
    if tag == der.SEQUENCE:
        return unsupported_key(content)
    # In SEC 1, the third field has the curve.
    tag, content = fields[2]
    if tag == der.FIRST_OPTIONAL:
        return _unsupported_curve(der.values(content)[0])
    return ""


def unsupported_signature(identifier: bytes) -> str:
    """Returns the name of a signature's AlgorithmIdentifier if etcd does not support it, or else an empty string."""
    (_tag, oid), *parameters = der.values(identifier)
    if oid.hex() == _RSA_PSS and dict(der.values(parameters[0][1])).get(_SALT_LENGTH) not in _DIGEST_LENGTHS:
        return "RSA-PSS with a salt length other than the digest length"
    return _UNSUPPORTED_SIGNATURES.get(oid.hex(), "")


def _unsupported_curve(parameter: der.Value) -> str:
    """Describes the curve in an EC key's parameter if etcd does not support it; empty if it does."""
    tag, oid = parameter
    if tag != der.OID:
        return EXPLICIT_CURVE
    return _CURVES.get(oid.hex(), OTHER_CURVE)
