# Copyright (c) 2026, the quorum.etcd founders
# GNU General Public License v3.0 or later (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""A certificate, its key and its CA bundle in the forms in which users have them, made with openssl."""

from __future__ import annotations

import re
import subprocess
import textwrap
from dataclasses import dataclass
from pathlib import Path

BOM = b"\xef\xbb\xbf"
KINDS = ("certificate", "key", "bundle")
EC = "EC -pkeyopt ec_paramgen_curve:"
P256 = f"{EC}P-256"
EXPLICIT = f"{P256} -pkeyopt ec_param_enc:explicit"
NO_IDENTIFIERS = "subjectKeyIdentifier=none\nauthorityKeyIdentifier=none"
CA = "basicConstraints=critical,CA:TRUE"
CRL_CONFIG = "[ca]\ndefault_ca=own\n[own]\ndatabase=index\ndefault_md=sha256\ndefault_crl_days=9\n"


@dataclass
class Pki:
    """A directory with the files `certificate`, `key` and `bundle`."""

    folder: Path

    def __getitem__(self, name):
        return (self.folder / name).read_bytes()

    def __setitem__(self, name, data):
        (self.folder / name).write_bytes(data)

    @property
    def options(self):
        return {name: str(self.folder / kind) for name, kind in zip(("certificate", "key", "ca_cert"), KINDS)}

    def openssl(self, arguments):
        return subprocess.run(["openssl", *arguments.split()], cwd=self.folder, capture_output=True, check=True).stdout

    def issue(self, name, issuer=None, key=P256, subject=None, extensions=CA, sign=""):
        self["extensions"] = extensions.encode()
        self.openssl(f"genpkey -algorithm {key} -out {name}.key")
        self.openssl(f"req -new -key {name}.key -subj /O={subject or name} -out request")
        signer = f"-CA {issuer} -CAkey {issuer}.key -CAcreateserial" if issuer else f"-signkey {name}.key"
        self[name] = self.openssl(f"x509 -req -in request {signer} -extfile extensions {sign}")
        return self[name]

    def create(self, ca_key=P256, v1=False, chain="leaf", names="IP:127.0.0.1", extensions="", **leaf):
        self.issue("root", key=ca_key)
        if v1:
            self["root"] = self._v1_root()
        issuer = "root"
        for name in sorted(set(chain.split()) - {"root", "leaf"}):
            self.issue(name, issuer)
            issuer = name
        self.issue("leaf", issuer, extensions=f"subjectAltName={names}\n{extensions}", **leaf)
        self["certificate"] = b"".join(self[name] for name in chain.split())
        self["key"], self["bundle"] = self["leaf.key"], self["root"]
        return self

    def crl(self):
        self["index"], self["config"] = b"", CRL_CONFIG.encode()
        return self.openssl("ca -gencrl -config config -cert root -keyfile root.key")

    def pkcs12(self):
        return self.openssl("pkcs12 -export -in leaf -inkey leaf.key -name n1 -passout pass:")

    def bag_attributes(self):
        self["archive"] = self.pkcs12()
        return self.openssl("pkcs12 -in archive -nodes -passin pass:")

    def _v1_root(self):
        """OpenSSL 3.2 and newer need an option that older releases lack."""
        self["config"] = b"[req]\ndistinguished_name=name\n[name]\n"
        command = "req -new -x509 -config config -key root.key -subj /O=root"
        try:
            return self.openssl(f"{command} -x509v1")
        except subprocess.CalledProcessError:
            return self.openssl(command)


def with_duplicate_extension(pki):
    """OpenSSL writes none, so one identifier is changed afterwards. Nothing verifies the signature of an unused CA."""
    pki.issue("other", extensions=f"{CA}\n1.2.3.4=DER:05:00\n1.2.3.5=DER:05:00")
    pki["other"] = pki.openssl("x509 -in other -outform DER").replace(b"\x06\x03\x2a\x03\x05", b"\x06\x03\x2a\x03\x04")
    return pki.openssl("x509 -in other -inform DER")


HARMLESS_EDITS = {
    "CRLF": lambda data: data.replace(b"\n", b"\r\n"),
    "trailing spaces": lambda data: data.replace(b"\n", b" \t\n"),
    "no final newline": lambda data: data.rstrip(),
    "comment": lambda data: "# Zürich {{ 1 }}\n\n".encode() + data + b"\n\n",
    "BOM before a comment": lambda data: BOM + b"# ours\n" + data,
    "long lines": lambda data: re.sub(rb"(?<!-)\n(?!-)", b"", data),
}
HARMFUL_EDITS = {
    "BOM": lambda data: BOM + data,
    "UTF-16": lambda data: data.decode().encode("utf-16"),
    "UTF-16BE": lambda data: data.decode().encode("utf-16-be"),
    "indented": lambda data: textwrap.indent(data.decode(), "  ").encode(),
    "CR": lambda data: data.replace(b"\n", b"\r"),
    "one line": lambda data: data.replace(b"\n", b" "),
    "JSON string": lambda data: b'"' + data.replace(b"\n", b"\\n") + b'"',
    "no-break spaces": lambda data: data.replace(b"\n", "\N{NO-BREAK SPACE}\n".encode()),
}


def made(**options):
    return lambda pki: pki.create(**options)


def replaced(kind, content, **options):
    """`content` is a function of the Pki, or an openssl command."""

    def build(pki):
        pki.create(**options)
        pki[kind] = content(pki) if callable(content) else pki.openssl(content)

    return build


def edited(edits):
    return {
        f"{kind}, {name}": replaced(kind, lambda pki, kind=kind, edit=edit: edit(pki[kind]))
        for name, edit in edits.items()
        for kind in KINDS
    }


PSS = "-sigopt rsa_padding_mode:pss -sigopt rsa_pss_saltlen:"
USABLE = {
    **edited(HARMLESS_EDITS),
    "v1 root": made(v1=True),
    "subject of the CA": made(subject="root"),
    "subject of a v1 root": made(subject="root", v1=True),
    "P-521": made(key=f"{EC}P-521", ca_key=f"{EC}P-384"),
    "Ed25519": made(key="Ed25519", ca_key="Ed25519"),
    "PSS signature": made(ca_key="RSA", sign=f"{PSS}digest"),
    "unordered intermediates": made(chain="leaf root a b"),
    "PKCS#1": replaced("key", "pkey -in key -traditional", key="RSA"),
    "EC PARAMETERS": replaced("key", lambda pki: pki.openssl("ecparam -name prime256v1") + pki.openssl("ec -in key")),
    "key, Bag Attributes": replaced("key", Pki.bag_attributes),
    "certificate, Bag Attributes": replaced("certificate", Pki.bag_attributes),
    "text dump": replaced("bundle", "x509 -in root -text"),
    "TRUSTED without settings": replaced("bundle", "x509 -in root -trustout"),
    "unused Ed448 CA": replaced("bundle", lambda pki: pki["root"] + pki.issue("other", key="Ed448")),
}
REPAIRABLE = {
    **edited(HARMFUL_EDITS),
    "CRL": replaced("bundle", lambda pki: pki["root"] + pki.crl()),
    "key in the bundle": replaced("bundle", lambda pki: pki["root"] + pki["root.key"]),
    "joined CAs": replaced("bundle", lambda pki: pki.issue("other").rstrip() + pki["root"]),
    "BOM between CAs": replaced("bundle", lambda pki: pki.issue("other") + BOM + pki["root"]),
    "reversed chain": made(chain="root a leaf"),
    "bundle, TRUSTED": replaced("bundle", "x509 -in root -addtrust serverAuth"),
    "certificate, TRUSTED": replaced("certificate", "x509 -in leaf -trustout"),
    "bundle, DER": replaced("bundle", "x509 -in root -outform DER"),
    "certificate, DER": replaced("certificate", "x509 -in leaf -outform DER"),
    "SEC 1, DER": replaced("key", "ec -in key -outform DER"),
    "PKCS#8, DER": replaced("key", "pkcs8 -topk8 -nocrypt -in key -outform DER"),
}
# The refusal contains the name, up to its comma.
UNUSABLE = {
    "RSA-PSS, key": made(key="RSA-PSS"),
    "RSA-PSS, CA": made(ca_key="RSA-PSS", sign=f"{PSS}digest"),
    "salt length": made(ca_key="RSA", sign=f"{PSS}max"),
    "Ed448, key": made(key="Ed448"),
    "Ed448, CA": made(ca_key="Ed448"),
    "P-224": made(key=f"{EC}P-224"),
    "curve, secp256k1": made(key=f"{EC}secp256k1"),
    "curve, unused CA": replaced("bundle", lambda pki: pki["root"] + pki.issue("other", key=f"{EC}brainpoolP256r1")),
    "explicit, certificate": made(key=EXPLICIT),
    "explicit, key": replaced("key", "ec -in key -param_enc explicit"),
    "SHA-1": made(sign="-sha1"),
    "SHA-224": made(sign="-sha224"),
    "SHA-3": made(ca_key="RSA", sign="-sha3-256"),
    "negative serial number, certificate": made(sign="-set_serial -5"),
    "negative serial number, unused CA": replaced(
        "bundle", lambda pki: pki["root"] + pki.issue("other", sign="-set_serial -5")
    ),
    "critical subjectKeyIdentifier": made(extensions="subjectKeyIdentifier=critical,hash"),
    "critical authorityKeyIdentifier": made(extensions="authorityKeyIdentifier=critical,keyid"),
    "critical authorityInfoAccess": made(extensions="authorityInfoAccess=critical,OCSP;URI:http://ca.invalid/"),
    "duplicate extension": replaced("bundle", lambda pki: pki["root"] + with_duplicate_extension(pki)),
    "encrypted, PKCS#8": replaced("key", "pkey -in key -aes128 -passout pass:secret"),
    "encrypted, traditional": replaced("key", "ec -in key -aes128 -passout pass:secret"),
    "PKCS#12": replaced("key", Pki.pkcs12),
    "PKCS#7": replaced("bundle", "crl2pkcs7 -nocrl -certfile root"),
    "PUBLIC KEY": replaced("key", "pkey -in key -pubout"),
    "CERTIFICATE REQUEST": replaced("certificate", lambda pki: pki["request"]),
    "not the key, other type": replaced("key", "genpkey -algorithm Ed25519"),
    "not trusted for TLS": replaced("bundle", "x509 -in root -addreject serverAuth"),
    "truncated, key": replaced("key", lambda pki: pki["key"][:-40]),
    "truncated, end": replaced("bundle", lambda pki: pki.issue("other") + pki["root"][:-40]),
    "truncated, start": replaced("bundle", lambda pki: pki.issue("other") + pki["root"][1:]),
}
