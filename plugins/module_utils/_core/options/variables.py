# Copyright (c) 2026, the quorum.etcd founders
# GNU General Public License v3.0 or later (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""The role's variables, each declared once. meta/argument_specs.yml describes them."""

from __future__ import annotations

import enum
import typing as t

from . import age_keys, checks, clients, etcd_settings, key_selection, offsite_command
from . import converters as types
from .checks import absolute_path, between, count, matching, optional
from .converters import boolean, integer, list_of, optional_text, text
from .log_position import log_position

PREFIX = "etcd_cluster_"
RECIPIENTS = f"{PREFIX}backup_recipients"


class Use(enum.Flag):
    """The kinds of work that need a role variable, which determine the entry points that validate it.

    A deployment needs every variable.
    """

    NONE = 0
    IDENTITY = enum.auto()
    QUERY = enum.auto()
    LEASE = enum.auto()
    CHANGE = enum.auto()
    CLIENTS = enum.auto()
    BACKUP = enum.auto()
    SCHEDULE = enum.auto()
    MAINTAIN_SCHEDULE = enum.auto()
    METRICS = enum.auto()
    CHECK = enum.auto()
    MONITOR = enum.auto()
    MAINTAIN = enum.auto()
    REMOVE = enum.auto()
    REBOOT = enum.auto()
    REPLACE = enum.auto()
    RESTORE = enum.auto()


class Kind(enum.Enum):
    """What a role variable holds, if that needs special handling."""

    PLAIN = enum.auto()
    # A path on the controller, relative to the working directory.
    PATH = enum.auto()
    # A file of tasks on the controller.
    TASKS = enum.auto()
    # A file on the controller or on the host, as etcd_cluster_certificates says.
    CERTIFICATE = enum.auto()


class Variable(t.NamedTuple):
    """The declaration of a role variable. All variable names in it lack the prefix `etcd_cluster_`."""

    name: str
    convert: types.Converter
    # Checks the value, or each item of a list.
    check: checks.Check | None = None
    use: Use = Use.NONE
    kind: Kind = Kind.PLAIN
    # The etcd flag that gets the value, unless that is empty.
    flag: str = ""
    # Whether the value is a list that must not be empty.
    needs_item: bool = False
    # The variables from which the default is derived. If one of them is invalid, only that one is reported.
    derived_from: tuple[str, ...] = ()
    # Whether the value is a secret, which is not parsed, so that no task result contains it.
    secret: bool = False
    # Whether the variable concerns only one run or one controller, so that the hosts do not record that it was set.
    per_run: bool = False


def _url_list(name: str, check: checks.Check, use: Use, flag: str, *sources: str) -> Variable:
    """Declares a variable for URLs that every member has. Its default is derived from the address and `sources`."""
    return Variable(
        name, list_of(types.url), check, use, flag=flag, needs_item=True, derived_from=("address", *sources)
    )


# In the order of evaluation: a variable comes after those from which its default is derived.
_DECLARED = (
    Variable("tls", boolean, use=Use.QUERY),
    Variable("allow_plaintext", boolean, per_run=True),
    Variable("remove_unlisted", boolean, per_run=True),
    Variable("wipe_stale_data", boolean, use=Use.REMOVE | Use.REPLACE, per_run=True),
    Variable("compact", boolean, use=Use.MAINTAIN),
    Variable("check_hashes", types.boolean_or_auto, use=Use.CHECK, per_run=True),
    Variable("downgrade_cancel", boolean, per_run=True),
    Variable("rotate_ca", boolean, per_run=True),
    Variable("keep_old_ca", boolean, per_run=True),
    Variable("upgrade_take_snapshots", boolean, per_run=True),
    Variable("hold_packages", boolean),
    Variable("manage_firewall", boolean),
    Variable("backup_before_change", boolean, use=Use.RESTORE, per_run=True),
    Variable("restore_skip_hash_check", boolean, use=Use.BACKUP, per_run=True),
    Variable("recover_database_only", boolean, use=Use.RESTORE, per_run=True),
    Variable("backup_rehearse", boolean, use=Use.BACKUP),
    Variable("pause_rotation", boolean, per_run=True),
    Variable("sandbox", boolean),
    Variable("validate_certs", boolean, use=Use.QUERY),
    Variable("peer_port", integer, checks.port, Use.QUERY),
    Variable("client_port", integer, checks.port, Use.QUERY),
    Variable("defrag_threshold", integer, between(0, 99, "It must be a percentage from 0 to 99."), Use.MAINTAIN),
    Variable("ca_days", integer, checks.days),
    Variable("certificate_days", integer, checks.days),
    Variable("renew_before_days", integer, count("days", 0), Use.QUERY),
    Variable("backup_keep", types.optional_integer, optional(count("backups", 1)), Use.BACKUP),
    Variable("backup_keep_days", integer, count("days", 0), Use.BACKUP),
    Variable("request_timeout", integer, count("seconds", 1), Use.QUERY, per_run=True),
    Variable("wait_timeout", integer, count("seconds", 1), Use.LEASE | Use.CHANGE, per_run=True),
    Variable("stall_timeout", integer, count("seconds", 1), Use.BACKUP | Use.REPLACE, per_run=True),
    Variable("wait_for_run", integer, count("seconds", 0), Use.LEASE, per_run=True),
    Variable("backup_offsite_timeout", integer, count("seconds", 0), Use.BACKUP),
    Variable("defrag_min_size", types.size, count("bytes", 0, 10**15), Use.MAINTAIN),
    Variable("restore_max_size", types.size, checks.size, Use.BACKUP, per_run=True),
    Variable("version", types.version, optional(checks.version)),
    Variable("upgrade_to", types.version, checks.target_version, derived_from=("version",), per_run=True),
    Variable("downgrade_to", types.version, checks.target_version, derived_from=("version",), per_run=True),
    Variable("install_from", types.choice("package", "archive", "present")),
    Variable("preset", types.choice("default", "ssd", "wan", "small")),
    Variable("certificates", types.choice("private_ca", "given", "host")),
    Variable("group", text, use=Use.IDENTITY | Use.REBOOT | Use.REPLACE | Use.RESTORE, per_run=True),
    Variable("name", types.name, checks.cluster_name, Use.MONITOR | Use.METRICS | Use.REPLACE | Use.RESTORE),
    Variable("service", types.name, checks.service, Use.QUERY | Use.MAINTAIN | Use.REMOVE),
    Variable("system_user", text, checks.account),
    Variable("system_group", text, checks.account),
    Variable("ca_host", text, per_run=True),
    Variable("member_name", types.name, checks.plain_name, Use.IDENTITY, flag="name"),
    Variable("member", types.name, checks.member, Use.REMOVE | Use.REPLACE, per_run=True),
    Variable("members", list_of(types.name), checks.member, Use.REBOOT | Use.RESTORE, per_run=True),
    Variable("network", optional_text, optional(checks.network), per_run=True),
    Variable("address", types.address, checks.address, Use.QUERY | Use.MONITOR),
    _url_list("peer_urls", checks.member_url, Use.QUERY, "initial-advertise-peer-urls", "peer_port"),
    _url_list("client_urls", checks.member_url, Use.QUERY | Use.MONITOR, "advertise-client-urls", "client_port"),
    _url_list("listen_peer_urls", checks.listen_url, Use.NONE, "listen-peer-urls", "peer_port", "peer_urls"),
    _url_list("listen_client_urls", checks.listen_url, Use.NONE, "listen-client-urls", "client_port", "client_urls"),
    Variable("metrics_urls", list_of(types.url), checks.listen_url, Use.MONITOR, flag="listen-metrics-urls"),
    Variable("endpoints", list_of(types.url), checks.endpoint, Use.QUERY, per_run=True),
    Variable("program_dir", text, checks.directory, Use.QUERY),
    Variable("config_dir", text, checks.dedicated_directory, Use.QUERY | Use.REMOVE),
    Variable("data_dir", text, checks.persistent_directory, Use.QUERY | Use.REMOVE, flag="data-dir"),
    Variable("backup_host_dir", text, checks.persistent_directory, Use.QUERY | Use.SCHEDULE, derived_from=("service",)),
    Variable("mirror", text, checks.mirror, per_run=True),
    Variable("download_dir", text, absolute_path, kind=Kind.PATH, per_run=True),
    Variable("wal_dir", optional_text, optional(checks.persistent_directory), Use.QUERY | Use.REMOVE, flag="wal-dir"),
    Variable("ca_dir", optional_text, optional(absolute_path), derived_from=("name",), per_run=True),
    Variable(
        "backup_dir",
        optional_text,
        optional(absolute_path),
        Use.BACKUP,
        Kind.PATH,
        derived_from=("name",),
        per_run=True,
    ),
    Variable("monitoring_dir", optional_text, optional(absolute_path), Use.MONITOR, Kind.PATH, per_run=True),
    Variable("restore_from", optional_text, optional(checks.snapshot_file), Use.RESTORE, Kind.PATH, per_run=True),
    Variable("restore_until", log_position, use=Use.RESTORE, per_run=True),
    Variable("restore_revision", key_selection.revision, use=Use.RESTORE, per_run=True),
    Variable("restore_keys", key_selection.key_patterns, use=Use.RESTORE, per_run=True),
    Variable("backup_identity", age_keys.key_path, use=Use.BACKUP, kind=Kind.PATH, per_run=True),
    Variable("backup_recipients", age_keys.public_keys, use=Use.BACKUP),
    Variable("rehearse_from", optional_text, optional(checks.backup_file), Use.BACKUP, Kind.PATH, per_run=True),
    Variable("archive", optional_text, matching(r"|\S.*", "a path on the controller or a URL"), per_run=True),
    Variable("forget", optional_text, use=Use.RESTORE, per_run=True),
    Variable("recover_from", types.optional_name, use=Use.RESTORE, per_run=True),
    Variable("backup_schedule", optional_text, checks.calendar, Use.SCHEDULE),
    Variable("backup_wal_interval", integer, checks.wal_interval, Use.SCHEDULE),
    Variable("maintain_schedule", optional_text, checks.calendar, Use.MAINTAIN_SCHEDULE),
    Variable("textfile_dir", optional_text, optional(checks.directory), Use.METRICS),
    Variable("host_ca_cert", optional_text, optional(checks.host_file), Use.QUERY),
    Variable("host_client_cert", optional_text, optional(checks.host_file), Use.QUERY),
    Variable("host_client_key", optional_text, optional(checks.host_file), Use.QUERY),
    Variable("ca_cert", optional_text, kind=Kind.CERTIFICATE, flag="trusted-ca-file"),
    Variable("server_cert", optional_text, kind=Kind.CERTIFICATE, flag="cert-file"),
    Variable("server_key", optional_text, kind=Kind.CERTIFICATE, flag="key-file"),
    Variable("client_cert", optional_text, kind=Kind.CERTIFICATE),
    Variable("client_key", optional_text, kind=Kind.CERTIFICATE),
    Variable("peer_ca_cert", optional_text, kind=Kind.CERTIFICATE, flag="peer-trusted-ca-file"),
    Variable("peer_cert", optional_text, kind=Kind.CERTIFICATE, flag="peer-cert-file"),
    Variable("peer_key", optional_text, kind=Kind.CERTIFICATE, flag="peer-key-file"),
    Variable("archive_checksum", types.checksum, optional(checks.checksum), per_run=True),
    Variable("restore_again", types.restore_label, use=Use.RESTORE, per_run=True),
    Variable("accept", list_of(types.lower_case), checks.refusal_code, Use.CHANGE, per_run=True),
    Variable("packages", list_of(text), matching(r"\S+", "the name of a package, without spaces")),
    Variable("certificate_names", list_of(types.address), checks.certificate_name),
    Variable("backup_offsite_command", offsite_command.convert, use=Use.BACKUP),
    Variable(
        "backup_host_offsite_command",
        offsite_command.convert,
        use=Use.SCHEDULE,
        derived_from=("backup_offsite_command",),
    ),
    Variable("settings", etcd_settings.convert),
    Variable("unit_settings", types.dictionary),
    Variable("reboot_options", types.dictionary, checks.reboot_options, Use.REBOOT, per_run=True),
    Variable("before_reboot_tasks", optional_text, use=Use.REBOOT, kind=Kind.TASKS, per_run=True),
    Variable("after_reboot_tasks", optional_text, use=Use.REBOOT, kind=Kind.TASKS, per_run=True),
    Variable("clients", clients.convert, use=Use.CLIENTS),
    Variable("root_password", text, secret=True),
    Variable("previous_root_password", text, secret=True, per_run=True),
    # Existing CA keys may be encrypted with a number.
    Variable("ca_passphrase", text, secret=True, per_run=True),
)
VARIABLES: t.Mapping[str, Variable] = {PREFIX + variable.name: variable for variable in _DECLARED}


def variables_of_kind(kind: Kind) -> tuple[str, ...]:
    """Returns the full names of the role variables of this kind."""
    return tuple(name for name, variable in VARIABLES.items() if variable.kind is kind)


def flags(*, certificates: bool = False) -> dict[str, str]:
    """Maps role variables, without their prefix, to the etcd flags that get their values.

    `certificates` selects the flags for certificates, which the role sets only with TLS, instead of all other flags.
    """
    return {
        variable.name: variable.flag
        for variable in _DECLARED
        if variable.flag and (variable.kind is Kind.CERTIFICATE) == certificates
    }


def flag_settings(options: t.Mapping[str, t.Any]) -> dict[str, t.Any]:
    """Returns the etcd flags that role variables set, with their values, except those for certificates.

    The names in `options` have no prefix. Variables that are unset or empty are omitted.
    """
    settings = {}
    for name, flag in flags().items():
        value = options.get(name, "")
        if value not in ("", []):
            settings[flag] = ",".join(value) if isinstance(value, list) else value
    return settings


def with_prefix(values: t.Mapping[str, t.Any]) -> dict[str, t.Any]:
    return {PREFIX + name: value for name, value in values.items()}
