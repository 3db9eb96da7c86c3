# Copyright (c) 2026, the quorum.etcd founders
# GNU General Public License v3.0 or later (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""The desired state of a member that another tool manages."""

from __future__ import annotations

from ...discovery.supervisors import STATIC_POD, SYSTEMD
from ...records.desired import Desired, KeyPair
from ...records.options import Options
from .selection import image_dir


def host_credentials(options: Options) -> dict[str, str]:
    """Returns the TLS connection options, from those etcd_cluster_host_* variables that are set."""
    files = {
        "ca_cert": options["host_ca_cert"],
        "client_cert": options["host_client_cert"],
        "client_key": options["host_client_key"],
    }
    return {name: path for name, path in files.items() if path}


def foreign_state(options: Options, desired: Desired) -> Desired:
    """Returns `desired` adapted to another tool's member: the role manages neither its settings nor its certificates.

    The member's discovered paths replace the role's own, unless a variable sets a different path.
    """
    instance = options["instance"]
    settings = instance["settings"]
    supervisor = instance["supervisor"]
    wal_dir = settings.get("wal-dir", "")
    if wal_dir.rpartition("/")[0] != options["wal_dir"]:
        wal_dir = desired["custom_wal_dir"]
    is_in_program_dir = instance["binary"].rpartition("/")[0] == options["program_dir"]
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
        "binary": instance["binary"] if is_in_program_dir else desired["binary"],
        "custom_wal_dir": wal_dir,
        "data_paths": _data_paths(options["data_dir"], wal_dir),
        "directories": [directory for directory in desired["directories"] if directory["path"] == options["data_dir"]],
        "member_files": instance["files"] or [supervisor["name"]],
        "unfinished_file": unfinished,
        "unfinished_marker": {**desired["unfinished_marker"], "path": unfinished},
        "settings": {},
        "bundle_files": [],
        "leaf_files": [],
        "credentials": {**credentials, "root_password_file": instance["password_file"]},
        "lacks_client_certificate": "client_cert" not in credentials and _requires_client_certificate(options),
        "tls_files": tls_files,
        "certificate_files": _certificate_files(settings, credentials),
        "scrape_target": {**desired["scrape_target"], "metrics_urls": metrics},
    }


def _data_paths(data_dir: str, wal_dir: str) -> list[str]:
    """Returns the directories with a member's data, each preceded by its *.new directory. `wal_dir` may be empty."""
    paths = [f"{data_dir}/member.new", f"{data_dir}/member"]
    if wal_dir:
        paths += [f"{wal_dir}.new", wal_dir]
    return paths


def _requires_client_certificate(options: Options) -> bool:
    has_client_ca = "trusted-ca-file" in options["instance"]["settings"]
    return has_client_ca and all(url.startswith("https:") for url in options["client_urls"])


def _certificate_files(settings: dict[str, str], credentials: dict[str, str]) -> list[str]:
    """Returns the paths of the certificates and CA bundles in etcd's settings, and of the client certificate."""
    paths = {path for name, path in settings.items() if name.endswith(("cert-file", "ca-file"))}
    if "client_cert" in credentials:
        paths.add(credentials["client_cert"])
    return sorted(paths)


def _tls_files(settings: dict[str, str], credentials: dict[str, str]) -> dict[str, KeyPair]:
    """Returns the certificate, key and CA for connecting as `client` and as `peer`. An incomplete set is omitted."""
    prefix = "peer-client-" if "peer-client-cert-file" in settings else "peer-"
    files_by_kind: dict[str, KeyPair] = {
        "client": {
            "certificate": credentials.get("client_cert", ""),
            "key": credentials.get("client_key", ""),
            "ca_cert": credentials.get("ca_cert", ""),
        },
        "peer": {
            "certificate": settings.get(f"{prefix}cert-file", ""),
            "key": settings.get(f"{prefix}key-file", ""),
            "ca_cert": settings.get("peer-trusted-ca-file", ""),
        },
    }
    return {kind: files for kind, files in files_by_kind.items() if all(files.values())}
