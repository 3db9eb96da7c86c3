# Copyright (c) 2026, the quorum.etcd founders
# GNU General Public License v3.0 or later (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
# Note that this module util is **PRIVATE** to the collection. It can have breaking changes at any time.
# Do not use this from other collections or standalone plugins/modules!
"""Rules for `etcd_cluster_certificates: host`: files on the hosts that something else maintains."""

from __future__ import annotations

from ..options.variables import flags
from .state import Data, Run

HOST = "host"
FLAGS = flags(certificates=True)


def ca_bundle(run: Run, name: str) -> str:
    """The certificates of `ca` or `peer-ca` that the members are to trust, wherever they come from."""
    if not run.desired["host_certificates"]:
        return str(run.ca["bundles"][name])
    observed = run.reachable.get(run.host) or next(iter(run.reachable.values()))
    return str(observed["trust"]["bundles"][name != "ca"])


def host_tls_state(options: Data) -> Data:
    """The part of the desired state that differs. The role writes none of these files."""
    kind = next(kind for kind in ("host_client", "client", "server") if options[f"{kind}_cert"] or kind == "server")
    client = {"certificate": options[f"{kind}_cert"], "key": options[f"{kind}_key"]}
    client["ca_cert"] = options["host_ca_cert"] or options["ca_cert"]
    peer = {"certificate": options["peer_cert"], "key": options["peer_key"], "ca_cert": options["peer_ca_cert"]}
    certificates = {options[name] for name in FLAGS if name.endswith("_cert")} | {client["certificate"]}
    return {
        "host_certificates": True,
        "credentials": {
            "ca_cert": client["ca_cert"],
            "client_cert": client["certificate"],
            "client_key": client["key"],
        },
        "tls_files": {"client": client, "peer": peer},
        "tls_settings": {flag: options[name] for name, flag in FLAGS.items()},
        "trust_files": [options["ca_cert"], options["peer_ca_cert"]],
        "certificate_files": sorted(filter(None, certificates)),
    }
