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
        """Creates the certificate `name` and its key, and returns the PEM. Without `issuer`, it is self-signed."""
        self["extensions"] = extensions.encode()
        self.openssl(f"genpkey -algorithm {key} -out {name}.key")
        self.openssl(f"req -new -key {name}.key -subj /O={subject or name} -out request")
        signer = f"-CA {issuer} -CAkey {issuer}.key -CAcreateserial" if issuer else f"-signkey {name}.key"
        self[name] = self.openssl(f"x509 -req -in request {signer} -extfile extensions {sign}")
        return self[name]

    def create(self, ca_key=P256, v1=False, chain="leaf", names="IP:127.0.0.1", extensions="", **leaf):
        """Creates a root CA, a leaf and any intermediates. `chain` lists the content of `certificate` in order."""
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
        """Returns a self-signed X.509 version 1 certificate for the root key."""
        self["config"] = b"[req]\ndistinguished_name=name\n[name]\n"
        command = "req -new -x509 -config config -key root.key -subj /O=root"
        # OpenSSL 3.2 and newer need an option that older releases lack.
        try:
            return self.openssl(f"{command} -x509v1")
        except subprocess.CalledProcessError:
            return self.openssl(command)


def with_duplicate_extension(pki):
    """Returns a CA certificate that has the same extension twice."""
    pki.issue("other", extensions=f"{CA}\n1.2.3.4=DER:05:00\n1.2.3.5=DER:05:00")
    # OpenSSL writes no duplicates, so one OID is patched afterward. Nothing verifies the signature of an unused CA.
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


def created_with(**options):
    """Returns a function that fills a Pki by calling `create` with these options."""
    return lambda pki: pki.create(**options)


def with_file(kind, content, **options):
    """Returns a function that fills a Pki and then replaces the file `kind`.

    `content` produces the new file. It is a function of the Pki, or an openssl command.
    """

    def build(pki):
        pki.create(**options)
        pki[kind] = content(pki) if callable(content) else pki.openssl(content)

    return build


def edited_forms(edits):
    """Returns, by name, a function that fills a Pki for each combination of an edit and a file."""
    return {
        f"{kind}, {name}": with_file(kind, lambda pki, kind=kind, edit=edit: edit(pki[kind]))
        for name, edit in edits.items()
        for kind in KINDS
    }


PSS = "-sigopt rsa_padding_mode:pss -sigopt rsa_pss_saltlen:"
USABLE = {
    **edited_forms(HARMLESS_EDITS),
    "v1 root": created_with(v1=True),
    "subject of the CA": created_with(subject="root"),
    "subject of a v1 root": created_with(subject="root", v1=True),
    "P-521": created_with(key=f"{EC}P-521", ca_key=f"{EC}P-384"),
    "Ed25519": created_with(key="Ed25519", ca_key="Ed25519"),
    "PSS signature": created_with(ca_key="RSA", sign=f"{PSS}digest"),
    "unordered intermediates": created_with(chain="leaf root a b"),
    "PKCS#1": with_file("key", "pkey -in key -traditional", key="RSA"),
    "EC PARAMETERS": with_file("key", lambda pki: pki.openssl("ecparam -name prime256v1") + pki.openssl("ec -in key")),
    "key, Bag Attributes": with_file("key", Pki.bag_attributes),
    "certificate, Bag Attributes": with_file("certificate", Pki.bag_attributes),
    "text dump": with_file("bundle", "x509 -in root -text"),
    "TRUSTED without settings": with_file("bundle", "x509 -in root -trustout"),
    "unused Ed448 CA": with_file("bundle", lambda pki: pki["root"] + pki.issue("other", key="Ed448")),
}
REPAIRABLE = {
    **edited_forms(HARMFUL_EDITS),
    "CRL": with_file("bundle", lambda pki: pki["root"] + pki.crl()),
    "key in the bundle": with_file("bundle", lambda pki: pki["root"] + pki["root.key"]),
    "joined CAs": with_file("bundle", lambda pki: pki.issue("other").rstrip() + pki["root"]),
    "BOM between CAs": with_file("bundle", lambda pki: pki.issue("other") + BOM + pki["root"]),
    "reversed chain": created_with(chain="root a leaf"),
    "bundle, TRUSTED": with_file("bundle", "x509 -in root -addtrust serverAuth"),
    "certificate, TRUSTED": with_file("certificate", "x509 -in leaf -trustout"),
    "bundle, DER": with_file("bundle", "x509 -in root -outform DER"),
    "certificate, DER": with_file("certificate", "x509 -in leaf -outform DER"),
    "SEC 1, DER": with_file("key", "ec -in key -outform DER"),
    "PKCS#8, DER": with_file("key", "pkcs8 -topk8 -nocrypt -in key -outform DER"),
}
# Each form's refusal must contain the form's name, up to the comma.
UNUSABLE = {
    "RSA-PSS, key": created_with(key="RSA-PSS"),
    "RSA-PSS, CA": created_with(ca_key="RSA-PSS", sign=f"{PSS}digest"),
    "salt length": created_with(ca_key="RSA", sign=f"{PSS}max"),
    "Ed448, key": created_with(key="Ed448"),
    "Ed448, CA": created_with(ca_key="Ed448"),
    "P-224": created_with(key=f"{EC}P-224"),
    "curve, secp256k1": created_with(key=f"{EC}secp256k1"),
    "curve, unused CA": with_file("bundle", lambda pki: pki["root"] + pki.issue("other", key=f"{EC}brainpoolP256r1")),
    "explicit, certificate": created_with(key=EXPLICIT),
    "explicit, key": with_file("key", "ec -in key -param_enc explicit"),
    "SHA-1": created_with(sign="-sha1"),
    "SHA-224": created_with(sign="-sha224"),
    "SHA-3": created_with(ca_key="RSA", sign="-sha3-256"),
    "negative serial number, certificate": created_with(sign="-set_serial -5"),
    "negative serial number, unused CA": with_file(
        "bundle", lambda pki: pki["root"] + pki.issue("other", sign="-set_serial -5")
    ),
    "critical subjectKeyIdentifier": created_with(extensions="subjectKeyIdentifier=critical,hash"),
    "critical authorityKeyIdentifier": created_with(extensions="authorityKeyIdentifier=critical,keyid"),
    "critical authorityInfoAccess": created_with(extensions="authorityInfoAccess=critical,OCSP;URI:http://ca.invalid/"),
    "duplicate extension": with_file("bundle", lambda pki: pki["root"] + with_duplicate_extension(pki)),
    "encrypted, PKCS#8": with_file("key", "pkey -in key -aes128 -passout pass:secret"),
    "encrypted, traditional": with_file("key", "ec -in key -aes128 -passout pass:secret"),
    "PKCS#12": with_file("key", Pki.pkcs12),
    "PKCS#7": with_file("bundle", "crl2pkcs7 -nocrl -certfile root"),
    "PUBLIC KEY": with_file("key", "pkey -in key -pubout"),
    "CERTIFICATE REQUEST": with_file("certificate", lambda pki: pki["request"]),
    "not the key, other type": with_file("key", "genpkey -algorithm Ed25519"),
    "not trusted for TLS": with_file("bundle", "x509 -in root -addreject serverAuth"),
    "truncated, key": with_file("key", lambda pki: pki["key"][:-40]),
    "truncated, end": with_file("bundle", lambda pki: pki.issue("other") + pki["root"][:-40]),
    "truncated, start": with_file("bundle", lambda pki: pki.issue("other") + pki["root"][1:]),
}
