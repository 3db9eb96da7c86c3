# Copyright (c) 2026, the quorum.etcd founders
# GNU General Public License v3.0 or later (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Converts certificate, key and CA bundle files to PEM that etcd reads, and explains why it cannot read the original.

Text that etcd already reads completely is not reformatted: members restart when the text of a bundle changes.
"""

from __future__ import annotations

import re

from ..._core.state.text import decode_keys
from . import der, pem
from .pem import Block, PemError
from .x509 import InvalidCertificate, read_der

CERTIFICATE = "certificate"
KEY = "key"
BUNDLE = "bundle"

# etcd skips a blank line inside a block, but clients that use OpenSSL do not.
_BLANK_LINE = re.compile(r"-----\s*\n(?:[A-Za-z0-9+/=]{60,}[ \t\r]*\n)+[ \t\r]*\n")
_CAUSES = (
    (rb"-\0+-\0+-", "is encoded as UTF-16 or UTF-32, which etcd cannot read: save it as ASCII"),
    (rb"\xef\xbb\xbf-----", "has a byte order mark (BOM), which etcd cannot read: save it without the BOM"),
    (rb"-----END [A-Z0-9 ]+----- *-----BEGIN", "has two PEM blocks joined without a newline: add one between them"),
    (rb"(?m)^[ \t]+-----(BEGIN|END)", "is indented, which etcd cannot read: remove the indentation"),
    (rb"BEGIN (TRUSTED|X509) CERT", "contains a TRUSTED CERTIFICATE or X509 CERTIFICATE: convert it with openssl x509"),
)
_INVALID_LINES = "has line breaks or characters that are invalid in PEM: export it again"
# serverAuth, clientAuth and anyExtendedKeyUsage.
_TLS_USAGES = tuple(map(bytes.fromhex, ("2b06010505070301", "2b06010505070302", "551d2500")))


def normalize(data: bytes, kind: str) -> str:
    """Returns the PEM text to install for a certificate, key or CA bundle file, reformatted only if necessary.

    Only the text of a KEY holds a private key. Raises PemError.
    """
    blocks = required_blocks(data, kind)
    text = _original_text(data, kind)
    if _read_by_etcd(text.encode(), kind) == [block.content for block in blocks] and not _BLANK_LINE.search(text):
        return text
    return pem.encode(blocks)


def required_blocks(data: bytes, kind: str) -> list[Block]:
    """Returns the blocks that etcd needs from a file, in the order in which it needs them. Raises PemError."""
    if kind == KEY:
        return [pem.private_key(data)]
    blocks = [_without_trust_settings(block) for block in pem.certificates(data)]
    try:
        parsed = {block: read_der(block.content) for block in blocks}
    except InvalidCertificate as error:
        raise PemError(f"cannot be used: {error}") from error
    if kind == BUNDLE:
        if any(block.label == pem.PKCS7 for block in pem.read_blocks(data)):
            raise PemError(pem.CONVERT_PKCS7)
        return blocks
    issuers = {certificate.issuer for certificate in parsed.values()}
    # The leaf is the first certificate that is not a CA, or else the first CA that has issued none in the file.
    end_entities = [block for block in blocks if not parsed[block].is_ca]
    non_issuers = [block for block in blocks if parsed[block].subject not in issuers]
    leaf = (end_entities or non_issuers or blocks)[0]
    blocks.remove(leaf)
    return [leaf, *blocks]


def format_problem(data: bytes, kind: str) -> str:
    """Returns why etcd would not read all of a TLS file as it is; empty if it would. Raises PemError."""
    needed = [block.content for block in required_blocks(data, kind)]
    readable = _read_by_etcd(data, kind)
    if readable == needed:
        return ""
    if sorted(readable) == sorted(needed):
        return "has its chain in the wrong order: put the certificate first, and its CAs after it"
    other_labels = sorted(
        {block.label for block in pem.strict_blocks(data) if not block.label.endswith(pem.CERTIFICATE)}
    )
    if kind == BUNDLE and other_labels:
        return f"contains non-certificate blocks, which prevent etcd from starting: remove {', '.join(other_labels)}"
    if der.fields(data):
        subcommand = "pkey" if kind == KEY else "x509"
        return f"is DER, and etcd needs PEM: convert it with openssl {subcommand} -inform DER"
    for pattern, cause in _CAUSES:
        if re.search(pattern, data):
            return cause
    return _INVALID_LINES


def _original_text(data: bytes, kind: str) -> str:
    """Returns a file's text without reformatting it.

    Of a certificate file, or of a bundle that contains a private key, only the certificates are kept.
    """
    # Not `decode_keys`: hosts have exactly this text, so a change replaces their files and restarts their members.
    text = data.decode("utf-8", "ignore")
    if kind == CERTIFICATE:
        return "".join(block + ending for block, ending in pem.certificate_texts(text))
    if kind == BUNDLE and f"{pem.PRIVATE_KEY}-" in decode_keys(data):
        return "".join(f"{block}\n" for block, _ending in pem.certificate_texts(text))
    return text


def _read_by_etcd(data: bytes, kind: str) -> list[bytes]:
    """Returns the DER content of the blocks that etcd would use from a certificate, key or CA bundle file."""
    blocks = pem.strict_blocks(data)
    # Go's tls.X509KeyPair selects blocks by label; etcd's tlsutil.NewCertPool parses every block as a certificate.
    if kind == KEY:
        return [block.content for block in blocks if block.label.endswith(pem.PRIVATE_KEY)][:1]
    return [block.content for block in blocks if kind == BUNDLE or block.label == pem.CERTIFICATE]


def _without_trust_settings(block: Block) -> Block:
    """Returns a certificate without the trusted and rejected uses that OpenSSL appends to a TRUSTED CERTIFICATE.

    Raises PemError if these settings rule out TLS.
    """
    certificate, *settings = der.split(block.content)
    lists_tls = {tag: any(usage in uses for usage in _TLS_USAGES) for tag, uses in der.fields(b"".join(settings))}
    is_rejected = lists_tls.get(der.FIRST_OPTIONAL)
    is_trusted = lists_tls.get(der.SEQUENCE, True)
    if is_rejected or not is_trusted:
        raise PemError("contains a TRUSTED CERTIFICATE that is marked as not trusted for TLS: remove it")
    return Block(pem.CERTIFICATE, certificate)
