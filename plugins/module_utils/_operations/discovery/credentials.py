# Copyright (c) 2026, the quorum.etcd founders
# GNU General Public License v3.0 or later (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Finds the TLS files with which to connect to an existing etcd, its CA keys, and its expired certificates."""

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
from ..._formats.pki.x509 import Certificate
from ..host.file_facts import is_usable_key_pair, parse_certificates, to_signed
from ..host.proc import state_and_age
from .host_files import read_text

Pair = t.Tuple[str, str]
# The prefix of etcd's TLS flags for each CA.
_PREFIXES = {"ca": "", "peer-ca": "peer-"}


def client_files(instance: Instance, preferred_dir: str) -> dict[str, str]:
    """Returns the paths `ca_cert`, `client_cert` and `client_key` with which to connect to an etcd instance.

    Each is the first candidate that works, starting with the files in `preferred_dir`, or empty if none does.
    """
    etcdctl = _etcdctl_files(instance)
    certificate, key = _find_client_pair(instance.settings, etcdctl, preferred_dir)
    return {
        "ca_cert": _find_server_ca(instance.settings, etcdctl, preferred_dir),
        "client_cert": certificate,
        "client_key": key,
    }


def _find_client_pair(settings: t.Mapping[str, str], etcdctl: t.Mapping[str, str], preferred_dir: str) -> Pair:
    """Returns the paths of a client certificate and key that an etcd with these settings accepts, or empty strings."""
    pairs = [
        (f"{preferred_dir}/client.crt", f"{preferred_dir}/client.key"),
        (etcdctl.get("ETCDCTL_CERT", ""), etcdctl.get("ETCDCTL_KEY", "")),
    ]
    for path in _client_certificates_beside(settings.get("cert-file", "")):
        pairs += [(path, key) for key in key_paths(path)]
    for prefix in ("client-", "", "peer-client-", "peer-"):
        pairs.append((settings.get(f"{prefix}cert-file", ""), settings.get(f"{prefix}key-file", "")))
    for pair in pairs:
        if _is_accepted(pair, settings.get("trusted-ca-file", "")):
            return pair
    return "", ""


def _find_server_ca(settings: t.Mapping[str, str], etcdctl: t.Mapping[str, str], preferred_dir: str) -> str:
    """Returns the path of a CA file that verifies the server certificate in etcd's settings; empty if none does."""
    server = settings.get("cert-file", "")
    candidates = (
        f"{preferred_dir}/ca.crt",
        etcdctl.get("ETCDCTL_CACERT"),
        settings.get("trusted-ca-file"),
        settings.get("peer-trusted-ca-file"),
        server,
    )
    # Other members have other certificates, so the server's own is a trust anchor only if it is self-signed.
    chain = _certificates_in(server)
    is_self_signed = bool(chain) and chain[0].subject == chain[0].issuer
    for ca in candidates:
        if ca and _is_signed(server, ca) and (ca != server or is_self_signed):
            return ca
    return ""


def _client_certificates_beside(server_certificate: str) -> list[str]:
    """Returns the files beside a server certificate that are named like other deployment tools' client certificates."""
    paths = []
    for pattern in CLIENT_CERTIFICATES:
        paths += _glob_beside(server_certificate, pattern)
    return paths


def _etcdctl_files(instance: Instance) -> dict[str, str]:
    """Returns the ETCDCTL_* variables in an instance's environment, with their values as paths on the host."""
    variables = instance.launch.environment.items()
    return {name: instance.launch.host_path(value) for name, value in variables if name.startswith("ETCDCTL_")}


def expired_files(instance: Instance, client: t.Mapping[str, str]) -> list[dict[str, t.Any]]:
    """Describes the expired certificate files of a member, and of the clients of the tool that deployed it.

    `client` has the `ca_cert` and `client_cert` with which this run connects. A file is `required` if the member or
    this run cannot work without it.
    """
    settings = instance.settings
    etcdctl = _etcdctl_files(instance)
    server = settings.get("cert-file", "")
    bundles = {name: settings.get(f"{prefix}trusted-ca-file", "") for name, prefix in _PREFIXES.items()}
    candidates = [etcdctl.get("ETCDCTL_CERT", ""), *_client_certificates_beside(server)]
    tool_clients = [path for path in candidates if _is_signed(path, bundles["ca"])]

    leaves = [path for flag, path in settings.items() if flag.endswith("cert-file")]
    if client["client_cert"]:
        leaves.append(client["client_cert"])
    else:
        leaves += tool_clients
    required = {*leaves, *bundles.values(), client["ca_cert"]}
    ca_files = (*bundles.values(), client["ca_cert"], etcdctl.get("ETCDCTL_CACERT", ""))

    leaf_files = (*leaves, *tool_clients, *_glob_beside(server, NODE_CERTIFICATES))
    in_use = {path: _certificates_in(path)[:1] for path in leaf_files}
    in_use.update({path: _cas_in_use(path, leaves) for path in ca_files})
    return [
        {
            "path": path,
            "text": _pem_block_of(certificates[0], path),
            "date": time.strftime("%Y-%m-%d", time.gmtime(certificates[0].not_after)),
            "is_ca": path in ca_files,
            "required": path in required,
            "signer": _signer_name(certificates[0], bundles),
        }
        for path, certificates in sorted(in_use.items())
        if certificates and all(certificate.not_after <= time.time() for certificate in certificates)
    ]


def _cas_in_use(bundle: str, leaves: t.Iterable[str]) -> list[Certificate]:
    """Returns the CAs in a bundle file that verify any of the certificate files `leaves`, and so omits retired CAs."""
    chains = [tuple(map(to_signed, certificates)) for certificates in map(_certificates_in, leaves) if certificates]
    return [ca for ca in _certificates_in(bundle) if any(is_trusted(chain, [to_signed(ca)]) for chain in chains)]


def _signer_name(certificate: Certificate, bundles: t.Mapping[str, str]) -> str:
    """Returns the key in `bundles` of the file whose first CA has signed the certificate; empty if there is none."""
    for name, path in bundles.items():
        cas = _certificates_in(path)
        if cas and to_signed(certificate).is_signed_by(to_signed(cas[0])):
            return name
    return ""


def _pem_block_of(certificate: Certificate, path: str) -> str:
    """Returns only this certificate's PEM block from a file, which may also contain a key; empty if it is absent."""
    for text, _ending in certificate_texts(read_text(path)):
        if certificate in parse_certificates(text):
            return text
    return ""


def has_stale_ca(instance: Instance) -> bool:
    """Returns whether a CA file was renewed after etcd started. etcd reads its CAs only when it starts."""
    bundles = [instance.settings.get(f"{prefix}trusted-ca-file") for prefix in _PREFIXES.values()]
    # A renewal leaves a copy of the old file, whose modification time is that of the renewal.
    copy_paths = [os.path.realpath(path) + BEFORE_RENEWAL for path in bundles if path]
    copies = [path for path in copy_paths if os.path.exists(path)]
    state, process_age = state_and_age(instance.pid)
    if not (copies and state):
        return False
    return time.time() - process_age < max(map(os.path.getmtime, copies))


def describe_ca(settings: t.Mapping[str, str], prefix: str) -> dict[str, t.Any]:
    """Describes the CA bundle that etcd trusts for clients or, with the flag prefix `peer-`, for peers.

    `key` is the path of the CA's key, or empty. `signs` says whether the first CA has signed the member's certificate,
    and `certificate_days` and `names` describe that certificate.
    """
    path = settings.get(f"{prefix}trusted-ca-file", "")
    served = settings.get(f"{prefix}cert-file", "")
    keys = (key for key in key_paths(path) if os.path.isfile(key) and is_usable_key_pair(path, key, now=0))
    served_chain = _certificates_in(served)
    served_names = sorted(served_chain[0].names) if served_chain else []
    return {
        "path": path,
        "text": _public_text(path),
        "key": next(keys, ""),
        "days": _lifetime_days(path),
        "certificate_days": _lifetime_days(served),
        "signs": _is_signed(served, path, first_only=True),
        "names": served_names,
    }


def _public_text(path: str) -> str:
    """Returns the text of a certificate file; empty if it has no certificate, or also contains a private key."""
    if not _certificates_in(path) or "PRIVATE KEY" in read_text(path):
        return ""
    return read_text(path)


def _lifetime_days(path: str) -> int:
    """Returns the validity period of the first certificate in a file, in days; 0 if there is none."""
    certificates = _certificates_in(path)
    if not certificates:
        return 0
    seconds = certificates[0].not_after - certificates[0].not_before
    return max(round(seconds / SECONDS_PER_DAY), 1)


def _glob_beside(path: str, pattern: str) -> list[str]:
    """Returns the paths that match a glob pattern in the directory of the file `path`; empty without a path."""
    if not path:
        return []
    return sorted(glob.glob(os.path.join(glob.escape(os.path.dirname(path)), pattern)))


def _is_accepted(pair: Pair, ca: str) -> bool:
    """Returns whether an etcd that trusts the file `ca` accepts this certificate file and key file from a client."""
    certificate, key = pair
    if not _is_signed(certificate, ca) or not os.path.isfile(key):
        return False
    usages = _certificates_in(certificate)[0].usages
    allows_client_auth = usages is None or bool(usages & {CLIENT_AUTH, ANY_USAGE})
    return allows_client_auth and is_usable_key_pair(certificate, key, time.time())


def _is_signed(certificate_file: str, ca_file: str, first_only: bool = False) -> bool:
    """Returns whether a certificate's chain leads to a CA in `ca_file` or, with `first_only`, to its first CA."""
    chain = tuple(map(to_signed, _certificates_in(certificate_file)))
    if not chain:
        return False
    cas = _certificates_in(ca_file)
    if first_only:
        cas = cas[:1]
    return is_trusted(chain, map(to_signed, cas))


def _certificates_in(path: str) -> t.Sequence[Certificate]:
    """Returns the certificates in a file; empty if it is missing, unreadable or invalid."""
    return parse_certificates(read_text(path))
