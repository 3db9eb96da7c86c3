# Copyright (c) 2026, the quorum.etcd founders
# GNU General Public License v3.0 or later (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Finds the certificates with which to connect to an instance, the keys of its CAs, and what has expired."""

from __future__ import annotations

import glob
import os
import time
import typing as t

from ..._core.discovery.instance import Instance
from ..._core.discovery.origins import BEFORE_RENEWAL, CLIENT_CERTIFICATES, NODE_CERTIFICATES, key_paths
from ..._core.tls.certificate_problems import ANY_USAGE, CLIENT_AUTH
from ..._core.tls.renewal import SECONDS_PER_DAY
from ..._core.tls.trust import is_trusted
from ..._formats.pki.pem import certificate_texts
from ..._formats.pki.x509 import Certificate, InvalidCertificate, read_certificates
from ..host.file_facts import is_usable, signed
from .host_files import read_text

Pair = t.Tuple[str, str]
_PREFIXES = {"ca": "", "peer-ca": "peer-"}


def client_files(instance: Instance, preferred_dir: str) -> dict[str, str]:
    """`ca_cert`, `client_cert` and `client_key`. Each is the first candidate that works, or empty."""
    settings = instance.settings
    server, trusted = settings.get("cert-file", ""), settings.get("trusted-ca-file", "")
    etcdctl = _etcdctl_files(instance)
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


def _etcdctl_files(instance: Instance) -> dict[str, str]:
    variables = instance.launch.environment.items()
    return {name: instance.launch.host_path(value) for name, value in variables if name.startswith("ETCDCTL_")}


def expired_files(instance: Instance, client: t.Mapping[str, str]) -> list[dict[str, t.Any]]:
    """The expired certificates of the member and of the tool's clients. The run connects with the files in `client`."""
    settings, etcdctl = instance.settings, _etcdctl_files(instance)
    bundles = {name: settings.get(f"{prefix}trusted-ca-file", "") for name, prefix in _PREFIXES.items()}
    served = [path for flag, path in settings.items() if flag.endswith("cert-file")]
    server = settings.get("cert-file", "")
    tools = [etcdctl.get("ETCDCTL_CERT", ""), *(path for name in CLIENT_CERTIFICATES for path in _beside(server, name))]
    tools = [path for path in tools if _is_signed(path, bundles["ca"])]
    leaves = [*served, *([client["client_cert"]] if client["client_cert"] else tools)]
    required = {*leaves, *bundles.values(), client["ca_cert"]}
    cas = (*bundles.values(), client["ca_cert"], etcdctl.get("ETCDCTL_CACERT", ""))
    in_use = {path: _certificates(path)[:1] for path in (*leaves, *tools, *_beside(server, NODE_CERTIFICATES))}
    in_use.update({path: _cas_in_use(path, leaves) for path in cas})
    return [
        {
            "path": path,
            "text": _text_of(found[0], path),
            "date": time.strftime("%Y-%m-%d", time.gmtime(found[0].not_after)),
            "is_ca": path in cas,
            "required": path in required,
            "signer": next((name for name, bundle in bundles.items() if _is_signed_by_first(found[0], bundle)), ""),
        }
        for path, found in sorted(in_use.items())
        if found and all(one.not_after <= time.time() for one in found)
    ]


def _cas_in_use(bundle: str, leaves: t.Iterable[str]) -> list[Certificate]:
    """A bundle may keep a retired CA."""
    chains = [tuple(map(signed, found)) for found in map(_certificates, leaves) if found]
    return [ca for ca in _certificates(bundle) if any(is_trusted(chain, [signed(ca)]) for chain in chains)]


def _is_signed_by_first(certificate: Certificate, bundle: str) -> bool:
    return any(signed(certificate).is_signed_by(signed(ca)) for ca in _certificates(bundle)[:1])


def _text_of(certificate: Certificate, path: str) -> str:
    """The file may also contain a key."""
    texts = (text for text, _ending in certificate_texts(read_text(path)))
    return next((text for text in texts if certificate in _parse(text)), "")


def has_stale_ca(instance: Instance) -> bool:
    """etcd reads its CAs only when it starts."""
    bundles = filter(None, (instance.settings.get(f"{prefix}trusted-ca-file") for prefix in _PREFIXES.values()))
    copies = [copy for path in bundles for copy in [os.path.realpath(path) + BEFORE_RENEWAL] if os.path.exists(copy)]
    # Field 22 has the start of the process, in clock ticks since the boot. The name before it may contain spaces.
    fields = read_text(f"/proc/{instance.pid}/stat").rpartition(")")[2].split()
    if not (copies and fields):
        return False
    age = time.clock_gettime(time.CLOCK_BOOTTIME) - int(fields[19]) / os.sysconf("SC_CLK_TCK")
    return time.time() - age < max(map(os.path.getmtime, copies))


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
    return _parse(read_text(path))


def _parse(text: str) -> t.Sequence[Certificate]:
    try:
        return read_certificates(text.encode())
    except InvalidCertificate:
        return ()
