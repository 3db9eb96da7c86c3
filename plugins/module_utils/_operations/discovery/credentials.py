# Copyright (c) 2026, the quorum.etcd founders
# GNU General Public License v3.0 or later (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
# Note that this module util is **PRIVATE** to the collection. It can have breaking changes at any time.
# Do not use this from other collections or standalone plugins/modules!
"""Finds the certificates with which to connect to an instance, and the keys of its CAs."""

from __future__ import annotations

import glob
import os
import time
import typing as t

from ..._core.discovery.instance import Instance
from ..._core.discovery.origins import CLIENT_CERTIFICATES, key_paths
from ..._core.tls.certificate_problems import ANY_USAGE, CLIENT_AUTH
from ..._core.tls.renewal import SECONDS_PER_DAY
from ..._core.tls.trust import is_trusted
from ..._formats.pki.x509 import Certificate, InvalidCertificate, read_certificates
from ..host.file_facts import is_usable, signed
from .host_files import read_text

Pair = t.Tuple[str, str]


def client_files(instance: Instance, preferred_dir: str) -> dict[str, str]:
    """`ca_cert`, `client_cert` and `client_key`. Each is the first candidate that works, or empty."""
    settings = instance.settings
    server, trusted = settings.get("cert-file", ""), settings.get("trusted-ca-file", "")
    etcdctl = {
        name: instance.launch.host_path(value)
        for name, value in instance.launch.environment.items()
        if name.startswith("ETCDCTL_")
    }
    cas = (
        f"{preferred_dir}/ca.crt",
        etcdctl.get("ETCDCTL_CACERT"),
        trusted,
        settings.get("peer-trusted-ca-file"),
        server,
    )
    # Other members have other certificates, so this one is an anchor only if it is self-signed.
    is_anchor = any(one.subject == one.issuer for one in _certificates(server)[:1])
    beside = (path for name in CLIENT_CERTIFICATES for path in _beside(server, name))
    pairs = [
        (f"{preferred_dir}/client.crt", f"{preferred_dir}/client.key"),
        (etcdctl.get("ETCDCTL_CERT", ""), etcdctl.get("ETCDCTL_KEY", "")),
        *((path, key) for path in beside for key in key_paths(path)),
        *(
            (settings.get(f"{prefix}cert-file", ""), settings.get(f"{prefix}key-file", ""))
            for prefix in ("client-", "", "peer-client-", "peer-")
        ),
    ]
    certificate, key = next((pair for pair in pairs if _is_accepted(pair, trusted)), ("", ""))
    return {
        "ca_cert": next((ca for ca in cas if ca and _is_signed(server, ca) and (ca != server or is_anchor)), ""),
        "client_cert": certificate,
        "client_key": key,
    }


def describe_ca(settings: t.Mapping[str, str], prefix: str) -> dict[str, t.Any]:
    """The CA bundle for clients or, with the prefix `peer-`, for peers."""
    path, served = settings.get(f"{prefix}trusted-ca-file", ""), settings.get(f"{prefix}cert-file", "")
    keys = (key for key in key_paths(path) if os.path.isfile(key) and is_usable(path, key, 0))
    return {
        "path": path,
        "text": read_text(path) if _certificates(path) and "PRIVATE KEY" not in read_text(path) else "",
        "key": next(keys, ""),
        "days": _lifetime(path),
        "certificate_days": _lifetime(served),
        "signs": _is_signed(served, path, first_only=True),
        "names": sorted(name for certificate in _certificates(served)[:1] for name in certificate.names),
    }


def _lifetime(path: str) -> int:
    """The validity period of the first certificate in a file, in days; 0 if there is none."""
    return sum(max(round((one.not_after - one.not_before) / SECONDS_PER_DAY), 1) for one in _certificates(path)[:1])


def _beside(path: str, pattern: str) -> list[str]:
    return sorted(glob.glob(os.path.join(glob.escape(os.path.dirname(path)), pattern))) if path else []


def _is_accepted(pair: Pair, ca: str) -> bool:
    if not _is_signed(pair[0], ca) or not os.path.isfile(pair[1]):
        return False
    usages = _certificates(pair[0])[0].usages
    return (usages is None or bool(usages & {CLIENT_AUTH, ANY_USAGE})) and is_usable(*pair, time.time())


def _is_signed(certificate: str, ca: str, first_only: bool = False) -> bool:
    chain = tuple(map(signed, _certificates(certificate)))
    return bool(chain) and is_trusted(chain, map(signed, _certificates(ca)[: 1 if first_only else None]))


def _certificates(path: str) -> t.Sequence[Certificate]:
    try:
        return read_certificates(read_text(path).encode())
    except InvalidCertificate:
        return ()
