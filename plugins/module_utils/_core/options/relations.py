# Copyright (c) 2026, the quorum.etcd founders
# GNU General Public License v3.0 or later (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Checks that involve more than one role variable. Each returns an error message, or "" if it passes."""

from __future__ import annotations

import re
import typing as t
from dataclasses import dataclass

from ..discovery.launch import is_within
from .variables import VARIABLES


@dataclass(frozen=True)
class Relation:
    """A constraint on several variables. It is checked only if each of them is valid."""

    variables: tuple[str, ...]
    check: t.Callable[..., str]


def _check_https_has_tls(tls: bool, *url_lists: t.Sequence[str]) -> str:
    """Returns an error message if TLS is off and a URL uses HTTPS."""
    https_urls = _urls_starting_with("https:", url_lists)
    if not https_urls or tls:
        return ""
    return f"etcd_cluster_tls is false, but {https_urls[0]} uses https. Use http URLs, or set it to true."


def _urls_starting_with(prefix: str, url_lists: t.Iterable[t.Sequence[str]]) -> list[str]:
    matching = []
    for urls in url_lists:
        matching += [url for url in urls if url.lower().startswith(prefix)]
    return matching


def _check_plaintext_allowed(allowed: bool, *url_lists: t.Sequence[str]) -> str:
    """Returns an error message if a URL other than a loopback URL uses HTTP, unless the user has allowed that."""
    loopback = re.compile(r"http://(127[.]|localhost[:/]|\[::1\])", re.IGNORECASE)
    exposed_urls = [url for url in _urls_starting_with("http:", url_lists) if not loopback.match(url)]
    if not exposed_urls or allowed:
        return ""
    return (
        "Without TLS, anyone on the network can read and change the data in etcd. Enable etcd_cluster_tls, or set "
        "etcd_cluster_allow_plaintext to true if the network is trusted."
    )


def _separate_directories(first: str, second: str, advice: str = "Use separate directories.") -> Relation:
    """Returns the constraint that the directories in the variables `first` and `second` do not contain each other."""

    def check_overlap(first_dir: str, second_dir: str) -> str:
        if first_dir and (is_within(first_dir, second_dir) or is_within(second_dir, first_dir)):
            return f"{first} ({first_dir}) and {second} ({second_dir}) overlap. {advice}"
        return ""

    return Relation((first, second), check_overlap)


def _check_wal_outside_data(wal_dir: str, data_dir: str) -> str:
    """Returns an error message if the WAL directory contains the data directory, or is inside its `member` folder."""
    if wal_dir and (is_within(data_dir, wal_dir) or is_within(wal_dir, f"{data_dir.rstrip('/')}/member")):
        return (
            f"etcd_cluster_wal_dir ({wal_dir}) and etcd_cluster_data_dir ({data_dir}) overlap. Use a separate WAL "
            "directory, or leave etcd_cluster_wal_dir empty."
        )
    return ""


def _check_renewal_period(source: str, renew_before: int, days: int) -> str:
    """Returns an error message if certificates from the private CA would be due for renewal as soon as issued."""
    if source != "private_ca" or renew_before < days:
        return ""
    return (
        f"etcd_cluster_renew_before_days is {renew_before}, and new certificates are valid for {days} days, so each "
        "run would renew them. Make it less than etcd_cluster_certificate_days."
    )


def _check_ca_outlives_certificates(days: int, ca_days: int) -> str:
    if days <= ca_days:
        return ""
    return (
        f"etcd_cluster_certificate_days is {days}, but the CAs are valid for {ca_days} days. A certificate cannot "
        "outlive its CA. Make it less than etcd_cluster_ca_days."
    )


def _check_certificate_and_key(certificate: str, key: str) -> str:
    if bool(certificate) == bool(key):
        return ""
    return "Set both etcd_cluster_host_client_cert and etcd_cluster_host_client_key, or neither."


def _check_archive_specified(install_from: str, archive: str, checksum: str, version: str) -> str:
    """Returns an error message if the user's archive has no checksum, or if an official release has no version."""
    required_value = checksum if archive else version
    if install_from != "archive" or required_value:
        return ""
    return (
        "To install from an archive, set etcd_cluster_archive to its path on the controller or its URL, and "
        "etcd_cluster_archive_checksum to its checksum, for example sha256:0123.... For an official release, set only "
        "etcd_cluster_version."
    )


def _check_packages_listed(install_from: str, packages: t.Sequence[str]) -> str:
    if install_from == "package" and not packages:
        return "etcd_cluster_packages is empty. List at least one."
    return ""


def _check_packages_pinned(version: str, install_from: str, packages: t.Sequence[str]) -> str:
    """Returns an error message if no package names the target version of an upgrade or a downgrade."""
    pattern = re.compile(rf"(?<![0-9.]){re.escape(version)}(?![0-9])")
    if install_from != "package" or any(pattern.search(package) for package in packages):
        return ""
    return (
        f"etcd_cluster_packages does not specify version {version}, so the installed packages would not change. Set "
        f"it, for example to [etcd-server={version}*, etcd-client={version}*]."
    )


def _check_wal_archive_has_backups(interval: int, schedule: str) -> str:
    if schedule or not interval:
        return ""
    return (
        "etcd_cluster_backup_wal_interval needs scheduled backups, which its increments continue. Set "
        "etcd_cluster_backup_schedule, for example to daily, or set the interval to 0."
    )


def _check_one_target(until: str, revision: str) -> str:
    if not (until and revision):
        return ""
    return (
        "etcd_cluster_restore_revision selects a state in the backup's own history, and etcd_cluster_restore_until one "
        "after the backup. Set only one of them."
    )


_URLS = tuple(name for name, variable in VARIABLES.items() if variable.needs_item and variable.flag.endswith("-urls"))
_OTHER_DISK = "Use a separate backup directory, preferably on another disk."
RELATIONS = (
    Relation(("etcd_cluster_tls", *_URLS), _check_https_has_tls),
    Relation(("etcd_cluster_tls", "etcd_cluster_metrics_urls"), _check_https_has_tls),
    Relation(("etcd_cluster_allow_plaintext", *_URLS), _check_plaintext_allowed),
    _separate_directories("etcd_cluster_data_dir", "etcd_cluster_config_dir"),
    _separate_directories("etcd_cluster_wal_dir", "etcd_cluster_config_dir"),
    Relation(("etcd_cluster_wal_dir", "etcd_cluster_data_dir"), _check_wal_outside_data),
    _separate_directories("etcd_cluster_backup_host_dir", "etcd_cluster_data_dir", _OTHER_DISK),
    Relation(
        ("etcd_cluster_certificates", "etcd_cluster_renew_before_days", "etcd_cluster_certificate_days"),
        _check_renewal_period,
    ),
    Relation(("etcd_cluster_backup_wal_interval", "etcd_cluster_backup_schedule"), _check_wal_archive_has_backups),
    Relation(("etcd_cluster_restore_until", "etcd_cluster_restore_revision"), _check_one_target),
    Relation(("etcd_cluster_certificate_days", "etcd_cluster_ca_days"), _check_ca_outlives_certificates),
    Relation(("etcd_cluster_host_client_cert", "etcd_cluster_host_client_key"), _check_certificate_and_key),
    Relation(
        ("etcd_cluster_install_from", "etcd_cluster_archive", "etcd_cluster_archive_checksum", "etcd_cluster_version"),
        _check_archive_specified,
    ),
    Relation(("etcd_cluster_install_from", "etcd_cluster_packages"), _check_packages_listed),
    Relation(("etcd_cluster_upgrade_to", "etcd_cluster_install_from", "etcd_cluster_packages"), _check_packages_pinned),
    Relation(
        ("etcd_cluster_downgrade_to", "etcd_cluster_install_from", "etcd_cluster_packages"), _check_packages_pinned
    ),
)
