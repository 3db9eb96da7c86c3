# Copyright (c) 2026, the quorum.etcd founders
# GNU General Public License v3.0 or later (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Rules for `etcd_cluster_certificates: host`: files on the hosts that something else maintains."""

from __future__ import annotations

from ...options.variables import flags
from ...records.desired import KeyPair, Tls
from ...records.options import Variables
from ..run.state import Run

HOST = "host"
FLAGS = flags(certificates=True)


def ca_bundle(run: Run, name: str) -> str:
    """Returns the bundle `ca` or `peer-ca` that the members are to trust, whether the role or the hosts provide it."""
    if not run.desired["host_certificates"]:
        return run.ca["bundles"][name]
    observed = run.reachable.get(run.host) or next(iter(run.reachable.values()))
    if not observed["trust"]:
        return ""
    index = 0 if name == "ca" else 1
    return observed["trust"]["bundles"][index]


def key_pair(options: Variables, kind: str) -> KeyPair:
    """Returns the certificate, key and CA files that the role's variables name for `server`, `peer` or `client`."""
    certificate, key, ca_cert = {
        "server": (options["server_cert"], options["server_key"], options["ca_cert"]),
        "peer": (options["peer_cert"], options["peer_key"], options["peer_ca_cert"]),
        "client": (options["client_cert"], options["client_key"], options["ca_cert"]),
    }[kind]
    return {"certificate": certificate, "key": key, "ca_cert": ca_cert}


def host_tls_state(options: Variables, without_tls: Tls) -> Tls:
    """Returns the desired TLS state for certificates that are already on the host, and that the role never writes.

    `without_tls` is the state of a cluster without TLS, and provides the remaining keys.
    """
    client = key_pair(options, "client" if options["client_cert"] else "server")
    if options["host_client_cert"]:
        client.update({"certificate": options["host_client_cert"], "key": options["host_client_key"]})
    client["ca_cert"] = options["host_ca_cert"] or options["ca_cert"]
    settings = {flag: str(options.get(name, "")) for name, flag in FLAGS.items()}
    certificates = {path for flag, path in settings.items() if "key" not in flag} | {client["certificate"]}
    return {
        **without_tls,
        "host_certificates": True,
        "credentials": {
            "ca_cert": client["ca_cert"],
            "client_cert": client["certificate"],
            "client_key": client["key"],
        },
        "tls_files": {"client": client, "peer": key_pair(options, "peer")},
        "tls_settings": settings,
        "trust_files": [options["ca_cert"], options["peer_ca_cert"]],
        "certificate_files": sorted(filter(None, certificates)),
    }
