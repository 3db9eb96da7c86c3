# Copyright (c) 2026, the quorum.etcd founders
# GNU General Public License v3.0 or later (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""The PEM reader for certificates and private keys. Its errors never quote a file, which may hold a key.

`certificates` and `private_key` tolerate the damage that editors and copying do to a file, and also read DER.
`strict_blocks` returns only the blocks that etcd finds: Go's encoding/pem silently skips the others.
"""

from __future__ import annotations

import base64
import re
import typing as t
from dataclasses import dataclass, field

from ..._core.state.text import decode_keys
from . import der

CERTIFICATE = "CERTIFICATE"
PRIVATE_KEY = "PRIVATE KEY"
PKCS7 = "PKCS7"
_CERTIFICATES = (CERTIFICATE, "X509 CERTIFICATE", "TRUSTED CERTIFICATE")
_ENCRYPTED_KEY = "ENCRYPTED PRIVATE KEY"
_LINE_LENGTH = 64

_COMMENT = re.compile(r"^[^\S\n]*(?:#|;|// ).*", re.MULTILINE)
_BLOCK = re.compile(r"-----BEGIN ([A-Z0-9 ]{1,40})-----((?:[^-]+|-(?!----))*)(-----END \1-----)?")
_STRICT_BLOCK = re.compile(
    r"^-----BEGIN ([A-Z0-9 ]{1,40})-----[ \t]*\r?\n([A-Za-z0-9+/= \t\r\n]*)^-----END \1-----[ \t]*(?:\r?\n|\Z)",
    re.MULTILINE,
)
_CERTIFICATE_TEXT = re.compile(r"(-----BEGIN CERTIFICATE-----[^-]+-----END CERTIFICATE-----)(\r?\n?)")
# DER has no label; the types of the first fields identify it.
_LABELS = {
    (der.SEQUENCE, der.SEQUENCE, der.BIT_STRING): CERTIFICATE,
    (der.INTEGER, der.SEQUENCE, der.OCTET_STRING): PRIVATE_KEY,
    (der.INTEGER, der.INTEGER, der.INTEGER): "RSA PRIVATE KEY",
    (der.INTEGER, der.OCTET_STRING, der.FIRST_OPTIONAL): "EC PRIVATE KEY",
    (der.SEQUENCE, der.OCTET_STRING): _ENCRYPTED_KEY,
    (der.OID, der.FIRST_OPTIONAL): PKCS7,
}
_PKCS12 = re.compile(rb"\x30(?:\x80|\x81.|\x82..|\x83...)\x02\x01\x03\x30", re.DOTALL)
CONVERT_PKCS7 = "contains a PKCS#7 archive: convert it with openssl pkcs7 -print_certs"
TEXT_FOR_PATH = "PEM text was given instead of a path: save it to a file, and use the path of that file"


class PemError(ValueError):
    """A file cannot be used. The message continues a sentence that starts with the file's name."""


@dataclass(frozen=True)
class Block:
    """A PEM block. `content` is its DER, empty if the block is damaged."""

    label: str
    content: bytes = field(repr=False)


def is_text(path: str) -> bool:
    """Returns whether a supposed path is the content of a PEM file, which a message must not repeat."""
    return "-----BEGIN" in path


def read_blocks(data: bytes) -> list[Block]:
    """Returns all blocks of a PEM or DER file that are not commented out, including damaged ones. Raises PemError."""
    if _PKCS12.match(data):
        raise PemError("is a PKCS#12 archive: convert it with openssl pkcs12 -nodes")
    if _label_of(data):
        return [Block(_label_of(content), content) for content in der.split(data)]
    text = re.sub(r"\r|\\[rn]", "\n", decode_keys(data))
    if text.lstrip().startswith("$ANSIBLE_VAULT;"):
        raise PemError("is encrypted with ansible-vault, which a module cannot read: run ansible-vault decrypt on it")
    blocks = []
    for label, body, end_line in _BLOCK.findall(_COMMENT.sub("", text)):
        content = _decode(body) if end_line else b""
        if "4,ENCRYPTED" in body:
            blocks.append(Block(_ENCRYPTED_KEY, content))
        else:
            blocks.append(Block(label, content))
    lacks_begin = text.count(f"-----END {CERTIFICATE}-----") > text.count(f"-----BEGIN {CERTIFICATE}-----")
    if lacks_begin:
        blocks.append(Block(CERTIFICATE, b""))
    return blocks


def strict_blocks(data: bytes) -> list[Block]:
    """Returns only the well-formed PEM blocks in a file, which are those that etcd finds."""
    blocks = (Block(label, _decode(body)) for label, body in _STRICT_BLOCK.findall(data.decode("latin-1")))
    return [block for block in blocks if block.content]


def certificates(data: bytes) -> list[Block]:
    """Returns the certificates in a file, at least one. Raises PemError."""
    blocks = read_blocks(data)
    certificate_blocks = [block for block in blocks if block.label in _CERTIFICATES]
    if not certificate_blocks:
        raise _missing_block_error("certificate", blocks)
    if any(_label_of(block.content) != CERTIFICATE for block in certificate_blocks):
        raise PemError("contains a truncated or damaged certificate: copy it again, with its BEGIN and END lines")
    return certificate_blocks


def private_key(data: bytes) -> Block:
    """Returns the first private key in a file, which is the one that etcd uses. Raises PemError."""
    blocks = read_blocks(data)
    keys = [block for block in blocks if block.label.endswith(PRIVATE_KEY)]
    if not keys:
        raise _missing_block_error("private key", blocks)
    key = keys[0]
    label = _label_of(key.content)
    if _ENCRYPTED_KEY in (key.label, label):
        raise PemError("is encrypted: etcd needs a key without a passphrase")
    if key.label == "OPENSSH PRIVATE KEY":
        raise PemError("is in OpenSSH format: convert it with ssh-keygen -p -m PKCS8")
    if not label.endswith(PRIVATE_KEY):
        raise PemError("contains a truncated or damaged private key: copy it again, with its BEGIN and END lines")
    return Block(label, key.content)


def certificate_texts(text: str) -> list[tuple[str, str]]:
    """Returns each PEM certificate exactly as it is written, and the line ending after it."""
    return _CERTIFICATE_TEXT.findall(text)


def certificates_only(text: str) -> str:
    """Returns the text of the certificates in a PEM file, without anything else in it, such as a key."""
    return "".join(f"{certificate}\n" for certificate, _ending in certificate_texts(text))


def encode(blocks: t.Iterable[Block]) -> str:
    """Encodes the blocks as PEM text in the strict form of RFC 7468."""
    lines = []
    for block in blocks:
        body = base64.b64encode(block.content).decode("ascii")
        lines.append(f"-----BEGIN {block.label}-----")
        lines.extend(body[start : start + _LINE_LENGTH] for start in range(0, len(body), _LINE_LENGTH))
        lines.append(f"-----END {block.label}-----")
    return "".join(f"{line}\n" for line in lines)


def _decode(body: str) -> bytes:
    """Decodes the Base64 body of a PEM block; empty if it is invalid."""
    try:
        return base64.b64decode("".join(body.split()), validate=True)
    except ValueError:
        return b""


def _label_of(content: bytes) -> str:
    """Returns the PEM label for DER content, judging by the types of its first fields; empty if it is unknown."""
    return _LABELS.get(tuple(tag for tag, _content in der.fields(content)[:3]), "")


def _missing_block_error(what: str, blocks: t.Sequence[Block]) -> PemError:
    """Returns the error for a file that has these blocks, but not `what` it should have."""
    labels = sorted({block.label for block in blocks})
    if PKCS7 in labels and what == "certificate":
        return PemError(CONVERT_PKCS7)
    message = f"contains no {what} in PEM format"
    if labels:
        message += f", only {', '.join(labels)}"
    return PemError(message)
