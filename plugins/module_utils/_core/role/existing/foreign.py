# Copyright (c) 2026, the quorum.etcd founders
# GNU General Public License v3.0 or later (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""How the desired state differs for a member that another tool manages."""

from __future__ import annotations

from ...discovery.supervisors import STATIC_POD, SYSTEMD
from ...records.desired import Desired, KeyPair
from ...records.options import Options
from .selection import image_dir


def host_credentials(options: Options) -> dict[str, str]:
    """The files with which modules connect, as far as variables name them."""
    files = options["host_ca_cert"], options["host_client_cert"], options["host_client_key"]
    return {name: path for name, path in zip(("ca_cert", "client_cert", "client_key"), files) if path}


def foreign_state(options: Options, desired: Desired) -> Desired:
    """Replaces the role's own paths with those of the instance, unless a variable says otherwise."""
    instance = options["instance"]
    settings, supervisor = instance["settings"], instance["supervisor"]
    wal_dir = settings.get("wal-dir", "")
    wal_dir = wal_dir if wal_dir.rpartition("/")[0] == options["wal_dir"] else desired["custom_wal_dir"]
    is_own_binary = instance["binary"].rpartition("/")[0] == options["program_dir"]
    credentials = host_credentials(options)
    tls_files = _tls_files(settings, credentials)
    unfinished = f"{options['data_dir']}/restore.unfinished"
    metrics = [*options["metrics_urls"], *filter(None, settings.get("listen-client-http-urls", "").split(","))]
    return {
        **desired,
        "manages_tls": False,
        "private_ca": False,
        "given_certificates": False,
        "host_certificates": False,
        "trust_files": [],
        "supervisor": supervisor,
        "unit": supervisor["name"] if supervisor["kind"] == SYSTEMD else "",
        "manifest": supervisor["name"] if supervisor["kind"] == STATIC_POD else "",
        "image": instance["image"] if options["program_dir"] == image_dir(instance["image"]) else "",
        "binary": instance["binary"] if is_own_binary else desired["binary"],
        "custom_wal_dir": wal_dir,
        "data_paths": [
            path + suffix for path in (f"{options['data_dir']}/member", wal_dir) if path for suffix in (".new", "")
        ],
        "directories": [one for one in desired["directories"] if one["path"] == options["data_dir"]],
        "member_files": instance["files"] or [supervisor["name"]],
        "unfinished_file": unfinished,
        "unfinished_marker": {**desired["unfinished_marker"], "path": unfinished},
        "settings": {},
        "bundle_files": [],
        "leaf_files": [],
        "credentials": {**credentials, "root_password_file": instance["password_file"]},
        "lacks_client_certificate": "trusted-ca-file" in settings
        and "client_cert" not in credentials
        and all(url.startswith("https:") for url in options["client_urls"]),
        "tls_files": tls_files,
        "certificate_files": sorted(
            {path for name, path in settings.items() if name.endswith(("cert-file", "ca-file"))}
            | {*filter(None, [credentials.get("client_cert")])}
        ),
        "scrape_target": {**desired["scrape_target"], "metrics_urls": metrics},
    }


def _tls_files(settings: dict[str, str], credentials: dict[str, str]) -> dict[str, KeyPair]:
    """The files with which a client and a peer connect. A kind without a certificate is omitted."""
    prefix = "peer-client-" if "peer-client-cert-file" in settings else "peer-"
    kinds = {
        "client": [credentials.get(name, "") for name in ("client_cert", "client_key", "ca_cert")],
        "peer": [
            settings.get(name, "") for name in (f"{prefix}cert-file", f"{prefix}key-file", "peer-trusted-ca-file")
        ],
    }
    return {
        kind: KeyPair(certificate=crt, key=key, ca_cert=ca)
        for kind, (crt, key, ca) in kinds.items()
        if crt and key and ca
    }
