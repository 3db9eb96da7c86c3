# Copyright (c) 2026, the quorum.etcd founders
# GNU General Public License v3.0 or later (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Reports problems in a member's new configuration before it is applied, and names the role variables to correct."""

from __future__ import annotations

import re
import typing as t

TLS_FILES = {
    "ETCD_CERT_FILE": "etcd_cluster_server_cert",
    "ETCD_KEY_FILE": "etcd_cluster_server_key",
    "ETCD_TRUSTED_CA_FILE": "etcd_cluster_ca_cert",
    "ETCD_PEER_CERT_FILE": "etcd_cluster_peer_cert",
    "ETCD_PEER_KEY_FILE": "etcd_cluster_peer_key",
    "ETCD_PEER_TRUSTED_CA_FILE": "etcd_cluster_peer_ca_cert",
}
URLS = {
    "ETCD_LISTEN_PEER_URLS": "etcd_cluster_listen_peer_urls",
    "ETCD_LISTEN_CLIENT_URLS": "etcd_cluster_listen_client_urls",
    "ETCD_LISTEN_METRICS_URLS": "etcd_cluster_metrics_urls",
    "ETCD_INITIAL_ADVERTISE_PEER_URLS": "etcd_cluster_peer_urls",
    "ETCD_ADVERTISE_CLIENT_URLS": "etcd_cluster_client_urls",
}
_VARIABLES = {
    **TLS_FILES,
    **URLS,
    "ETCD_NAME": "etcd_cluster_member_name",
    "ETCD_DATA_DIR": "etcd_cluster_data_dir",
    "ETCD_WAL_DIR": "etcd_cluster_wal_dir",
    "ETCD_CLIENT_CERT_AUTH": "etcd_cluster_tls",
    "ETCD_PEER_CLIENT_CERT_AUTH": "etcd_cluster_tls",
}
QUOTA = "ETCD_QUOTA_BACKEND_BYTES"
_DEFAULT_QUOTA = 2 * 1024**3


class PreflightFailed(Exception):
    """A problem found in a member's new configuration. `logged` is the cause in etcd's own words, if it logged one."""

    def __init__(self, message: str, next_step: str, logged: str = "") -> None:
        super().__init__(message)
        self.logged = logged
        self.next_step = next_step


def correction_step(names: t.Iterable[str]) -> str:
    """Returns the next step if one of these ETCD_* variables is wrong: the role variables to correct."""
    variables = dict.fromkeys(_VARIABLES.get(name, f"{_flag(name)} in etcd_cluster_settings") for name in names)
    return f"Correct {' or '.join(variables) or 'etcd_cluster_settings'}."


def optional_settings(settings: t.Mapping[str, str]) -> list[str]:
    """Returns the names of the ETCD_* variables that come from etcd_cluster_settings or a preset."""
    return [name for name in settings if re.match("ETCD_(?!INITIAL_CLUSTER)", name) and name not in _VARIABLES]


def settings_named_in(error: str, settings: t.Mapping[str, str]) -> list[str]:
    """Returns the ETCD_* variables that an error mentions by name or flag, or else by a URL or path in their value."""
    identifiers = {word.lstrip("-") for word in re.findall(r"[\w-]+", error) if re.search("[-_]", word)}
    named = [name for name in settings if identifiers & {name, _flag(name)}]
    if named:
        return named
    paths_and_urls = {word.rstrip(":.") for word in re.split(r"""[\s"'(),]+""", error) if "/" in word}
    return [name for name, value in settings.items() if paths_and_urls.intersection(value.split(","))]


def _flag(name: str) -> str:
    """Converts a variable such as ETCD_DATA_DIR to the name of its flag, data-dir."""
    return name[len("ETCD_") :].lower().replace("_", "-")


def quota_bytes(setting: str | None) -> int:
    """Returns the quota that etcd applies. It is negative if there is none, or if etcd rejects the value."""
    try:
        # Go reads a leading zero as octal.
        return int(re.sub(r"^0(?=\d)", "0o", setting or "0"), 0) or _DEFAULT_QUOTA
    except ValueError:
        return -1


def check_quota(settings: t.Mapping[str, str], database_size: int) -> None:
    """Raises PreflightFailed if the database exceeds the quota."""
    quota = quota_bytes(settings.get(QUOTA))
    if 0 < quota < database_size:
        raise PreflightFailed(
            f"the new quota of {quota} bytes is below the size of the member's database, {database_size} bytes, and "
            "would raise a NOSPACE alarm for the whole cluster",
            "Raise quota-backend-bytes in etcd_cluster_settings, which overrides etcd_cluster_preset, or compact and "
            "defragment the database first.",
        )
