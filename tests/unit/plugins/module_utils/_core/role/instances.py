# Copyright (c) 2026, the quorum.etcd founders
# GNU General Public License v3.0 or later (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Results of host_discovery, which tests modify."""

from __future__ import annotations

POD = {"kind": "static_pod", "name": "/manifests/etcd.yaml"}
NO_SUPERVISOR = {"kind": "none", "name": ""}
PLAINTEXT = dict.fromkeys(
    f"{prefix}{name}" for prefix in ("", "peer-") for name in ("cert-file", "key-file", "trusted-ca-file")
)


def packaged(**fields):
    """The default member of a distribution's package."""
    found = instance(scheme="http", peer_urls=["http://localhost:2380"], **fields)
    return {**found, "settings": {"name": "host", "data-dir": "/var/lib/etcd/default"}}


def unknown(unit="etcd", **fields):
    """A stopped unit that is not understood."""
    found = {"supervisor": {"kind": "systemd", "name": unit}, "settings": {}, "problem": "a script", "distribution": ""}
    return {**found, "managed": False, "running": False, "enabled": True, "image": "", "unit_binary": "", **fields}


def pem(*bodies):
    return "".join(f"-----BEGIN CERTIFICATE-----\n{body}\n-----END CERTIFICATE-----\n" for body in bodies)


def cas(**fields):
    ca = {"path": "/ssl/ca.pem", "text": pem("OLD"), "key": "/ssl/ca-key.pem", "signs": True, "names": ["::1", "lb"]}
    ca.update(days=3650, certificate_days=365)
    return {"ca": {**ca, **fields}, "peer-ca": {**ca, **fields}}


def instance(unit="etcd", flags=None, scheme="https", ports=(2379, 2380), **fields):
    """A running member with TLS. A flag with the value None is not set."""
    client, peer = (f"{scheme}://10.0.0.1:{port}" for port in ports)
    tls = {name: "/ssl/ca.pem" if "ca-" in name else f"/ssl/member.{name.split('-')[-2]}" for name in PLAINTEXT}
    settings = {
        "name": "etcd1",
        "data-dir": f"/var/lib/{unit}",
        "listen-client-urls": client,
        "advertise-client-urls": client,
        "listen-peer-urls": peer,
        "initial-advertise-peer-urls": peer,
        "initial-cluster-state": "new",
        **(tls if scheme == "https" else {}),
        **(flags or {}),
    }
    files = {"ca_cert": "/ssl/ca.pem", "client_cert": "/ssl/admin.pem", "client_key": "/ssl/admin-key.pem"}
    return {
        "supervisor": {"kind": "systemd", "name": unit},
        "settings": {name: value for name, value in settings.items() if value is not None},
        "peer_urls": [peer],
        "binary": "/opt/etcd",
        "uid": 0,
        "user": "kv",
        "group": "kv",
        "files": [f"/lib/{unit}.service"],
        "client": files if scheme == "https" else dict.fromkeys(files, ""),
        "cas": cas(),
        "trusted": fields.get("cas", cas()),
        **dict.fromkeys(("running", "enabled", "has_keys"), True),
        **dict.fromkeys(("managed", "authentication", "shares_wal_parent", "lacks_kubelet", "started_by_role"), False),
        **dict.fromkeys(("distribution", "image", "password_file", "problem", "start_problem"), ""),
        **{name: [] for name in ("api_servers", "overriding_drop_ins", "companions", "overrides")},
        **{name: [] for name in ("directives", "losses", "unused", "drop_ins", "drop_in_keys")},
        "expired": [],
        "has_stale_ca": False,
        "next_settings": {},
        "variables": {},
        "schedule": {},
        **fields,
    }
