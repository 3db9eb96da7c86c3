# Copyright (c) 2026, the quorum.etcd founders
# GNU General Public License v3.0 or later (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Checks that involve more than one role variable."""

from __future__ import annotations

import re
import typing as t
from dataclasses import dataclass

from .checks import is_below
from .variables import VARIABLES


@dataclass(frozen=True)
class Relation:
    """A constraint on several variables. It is checked only if each of them is valid."""

    variables: tuple[str, ...]
    check: t.Callable[..., str]


def _https_without_tls(tls: bool, *lists: t.Sequence[str]) -> str:
    urls = [url for urls in lists for url in urls if url.lower().startswith("https:")]
    if not urls or tls:
        return ""
    return f"etcd_cluster_tls is false, but {urls[0]} uses https. Use http URLs, or set it to true."


def _plaintext(allowed: bool, *lists: t.Sequence[str]) -> str:
    loopback = re.compile(r"http://(127[.]|localhost[:/]|\[::1\])", re.IGNORECASE)
    urls = [url for urls in lists for url in urls if url.lower().startswith("http:") and not loopback.match(url)]
    if not urls or allowed:
        return ""
    return (
        "Without TLS, anyone on the network can read and change the data in etcd. Enable etcd_cluster_tls, or set "
        "etcd_cluster_allow_plaintext to true if the network is trusted."
    )


def _separate(first: str, second: str, advice: str = "Use separate directories.") -> Relation:
    def check(one: str, other: str) -> str:
        overlap = one and (is_below(one, other) or is_below(other, one))
        return f"{first} ({one}) and {second} ({other}) overlap. {advice}" if overlap else ""

    return Relation((first, second), check)


def _wal_overlaps_data(wal_dir: str, data_dir: str) -> str:
    if wal_dir and (is_below(data_dir, wal_dir) or is_below(wal_dir, f"{data_dir.rstrip('/')}/member")):
        return (
            f"etcd_cluster_wal_dir ({wal_dir}) and etcd_cluster_data_dir ({data_dir}) overlap. Use a separate WAL "
            "directory, or leave etcd_cluster_wal_dir empty."
        )
    return ""


def _renews_on_every_run(source: str, renew_before: int, days: int) -> str:
    if source != "private_ca" or renew_before < days:
        return ""
    return (
        f"etcd_cluster_renew_before_days is {renew_before}, and new certificates are valid for {days} days, so each "
        "run would renew them. Make it less than etcd_cluster_certificate_days."
    )


def _outlives_its_ca(days: int, ca_days: int) -> str:
    if days <= ca_days:
        return ""
    return (
        f"etcd_cluster_certificate_days is {days}, but the CAs are valid for {ca_days} days. A certificate cannot "
        "outlive its CA. Make it less than etcd_cluster_ca_days."
    )


def _half_a_pair(certificate: str, key: str) -> str:
    if bool(certificate) == bool(key):
        return ""
    return "Set both etcd_cluster_host_client_cert and etcd_cluster_host_client_key, or neither."


def _missing_archive(install_from: str, archive: str, checksum: str, version: str) -> str:
    if install_from != "archive" or (checksum if archive else version):
        return ""
    return (
        "To install from an archive, set etcd_cluster_archive to its path on the controller or its URL, and "
        "etcd_cluster_archive_checksum to its checksum, for example sha256:0123.... For an official release, set only "
        "etcd_cluster_version."
    )


def _missing_packages(install_from: str, packages: t.Sequence[str]) -> str:
    return "etcd_cluster_packages is empty. List at least one." if install_from == "package" and not packages else ""


def _unpinned_packages(version: str, install_from: str, packages: t.Sequence[str]) -> str:
    pattern = re.compile(rf"(?<![0-9.]){re.escape(version)}(?![0-9])")
    if install_from != "package" or any(pattern.search(package) for package in packages):
        return ""
    return (
        f"etcd_cluster_packages does not specify version {version}, so the installed packages would not change. Set "
        f"it, for example to [etcd-server={version}*, etcd-client={version}*]."
    )


def _copies_plaintext(recipients: t.Sequence[str], schedule: str, command: t.Sequence[str]) -> str:
    if not (recipients and schedule and command) or any("{path}" in one or "{directory}" in one for one in command):
        return ""
    return (
        "With etcd_cluster_backup_recipients, etcd_cluster_backup_host_offsite_command must contain {path} or "
        "{directory}, which refer to the encrypted copy. The other backups on a host are not encrypted."
    )


def _archives_without_backups(interval: int, schedule: str) -> str:
    if schedule or not interval:
        return ""
    return (
        "etcd_cluster_backup_wal_interval needs scheduled backups, which its increments continue. Set "
        "etcd_cluster_backup_schedule, for example to daily, or set the interval to 0."
    )


_URLS = tuple(name for name, one in VARIABLES.items() if one.needs_item and one.flag.endswith("-urls"))
_OTHER_DISK = "Use a separate backup directory, preferably on another disk."
RELATIONS = (
    Relation(("etcd_cluster_tls", *_URLS), _https_without_tls),
    Relation(("etcd_cluster_tls", "etcd_cluster_metrics_urls"), _https_without_tls),
    Relation(("etcd_cluster_allow_plaintext", *_URLS), _plaintext),
    _separate("etcd_cluster_data_dir", "etcd_cluster_config_dir"),
    _separate("etcd_cluster_wal_dir", "etcd_cluster_config_dir"),
    Relation(("etcd_cluster_wal_dir", "etcd_cluster_data_dir"), _wal_overlaps_data),
    _separate("etcd_cluster_backup_host_dir", "etcd_cluster_data_dir", _OTHER_DISK),
    Relation(
        ("etcd_cluster_certificates", "etcd_cluster_renew_before_days", "etcd_cluster_certificate_days"),
        _renews_on_every_run,
    ),
    Relation(
        tuple(f"etcd_cluster_backup_{name}" for name in ("recipients", "schedule", "host_offsite_command")),
        _copies_plaintext,
    ),
    Relation(("etcd_cluster_backup_wal_interval", "etcd_cluster_backup_schedule"), _archives_without_backups),
    Relation(("etcd_cluster_certificate_days", "etcd_cluster_ca_days"), _outlives_its_ca),
    Relation(("etcd_cluster_host_client_cert", "etcd_cluster_host_client_key"), _half_a_pair),
    Relation(
        ("etcd_cluster_install_from", "etcd_cluster_archive", "etcd_cluster_archive_checksum", "etcd_cluster_version"),
        _missing_archive,
    ),
    Relation(("etcd_cluster_install_from", "etcd_cluster_packages"), _missing_packages),
    Relation(("etcd_cluster_upgrade_to", "etcd_cluster_install_from", "etcd_cluster_packages"), _unpinned_packages),
    Relation(("etcd_cluster_downgrade_to", "etcd_cluster_install_from", "etcd_cluster_packages"), _unpinned_packages),
)
