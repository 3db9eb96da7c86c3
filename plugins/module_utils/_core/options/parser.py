# Copyright (c) 2026, the quorum.etcd founders
# GNU General Public License v3.0 or later (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
# Note that this module util is **PRIVATE** to the collection. It can have breaking changes at any time.
# Do not use this from other collections or standalone plugins/modules!
"""The type of each role variable, and the parser that converts raw variables to typed values."""

from __future__ import annotations

import difflib
import typing as t
from dataclasses import dataclass, field

from . import clients, etcd_settings
from . import converters as types

PREFIX = "etcd_cluster_"


def variables(short_names: str) -> tuple[str, ...]:
    return tuple(PREFIX + name for name in short_names.split())


CERTIFICATE_FILES = variables("ca_cert server_cert server_key client_cert client_key peer_ca_cert peer_cert peer_key")
REBOOT_HOOKS = variables("before_reboot_tasks after_reboot_tasks")
SECRETS = variables("root_password ca_passphrase")
_BOOLEANS = """
    tls allow_plaintext remove_unlisted wipe_stale_data compact downgrade_cancel rotate_authorities rotate_ca
    keep_old_authorities keep_old_ca upgrade_take_snapshots hold_packages manage_firewall backup_before_change
    restore_skip_hash_check recover_database_only backup_rehearse pause_rotation sandbox validate_certs
"""
_INTEGERS = """
    peer_port client_port defrag_threshold ca_days certificate_days renew_before_days backup_keep backup_keep_days
    request_timeout wait_timeout stall_timeout wait_for_run backup_offsite_timeout
"""
_URLS = "peer_urls client_urls listen_peer_urls listen_client_urls metrics_urls endpoints"
# In the order of evaluation: a variable comes after those from which its default is derived.
_TABLE: tuple[tuple[tuple[str, ...], types.Converter], ...] = (
    (variables(_BOOLEANS), types.boolean),
    (variables(_INTEGERS), types.integer),
    (variables("defrag_min_size restore_max_size"), types.size),
    (variables("version upgrade_to downgrade_to"), types.version),
    (variables("install_from"), types.choice("package", "archive", "present")),
    (variables("preset"), types.choice("default", "ssd", "wan", "small")),
    (variables("certificates"), types.choice("private_ca", "given", "host")),
    (variables("group name service system_user system_group ca_host"), types.text),
    (variables("member_name member"), types.member_name),
    (variables("members"), types.list_of(types.member_name)),
    (variables("network"), types.optional_text),
    (variables("address"), types.address),
    (variables(_URLS), types.list_of(types.url)),
    (variables("program_dir config_dir data_dir backup_host_dir mirror download_dir"), types.text),
    (variables("wal_dir ca_dir backup_dir monitoring_dir restore_from rehearse_from archive"), types.optional_text),
    (variables("forget recover_from backup_schedule"), types.optional_text),
    (variables("host_ca_cert host_client_cert host_client_key"), types.optional_text),
    (CERTIFICATE_FILES, types.optional_text),
    (variables("archive_checksum"), types.checksum),
    (variables("restore_again"), types.restore_label),
    (variables("accept"), types.list_of(types.lower_case)),
    (variables("packages"), types.list_of(types.text)),
    (variables("certificate_names"), types.list_of(types.address)),
    (variables("backup_offsite_command backup_host_offsite_command"), types.command),
    (variables("settings"), etcd_settings.convert),
    (variables("unit_settings reboot_options"), types.dictionary),
    (REBOOT_HOOKS, types.optional_text),
    (variables("clients"), clients.convert),
)
TYPES: t.Mapping[str, types.Converter] = {name: convert for names, convert in _TABLE for name in names}
# Names that can consist of digits. YAML reads 010 as 8 and 1.10 as 1.1, and the original spelling is lost.
_NAMES = variables("name service member_name member members recover_from")
_NEAR_MISS = 0.8


class EvaluationError(Exception):
    """The template of a variable cannot be evaluated."""


@dataclass
class Parsed:
    """Typed values, errors and warnings by variable name. A variable has either a value or an error."""

    values: dict[str, t.Any] = field(default_factory=dict)
    errors: dict[str, str] = field(default_factory=dict)
    warnings: dict[str, str] = field(default_factory=dict)


def parse(defined: t.Container[str], read: t.Callable[[str, t.Mapping[str, t.Any]], t.Any]) -> Parsed:
    """Parses the defined variables, except secrets.

    `read` returns the raw value of a variable. It gets the values parsed so far, from which defaults are derived.
    """
    parsed = Parsed()
    for name in (name for name in TYPES if name in defined):
        try:
            raw = read(name, parsed.values)
            value = parsed.values[name] = TYPES[name](raw)
        except EvaluationError as error:
            parsed.errors[name] = f"{name} cannot be evaluated: {error}"
        except types.ConversionError as error:
            shown = "invalid" if name == clients.CLIENTS else "empty" if raw in ("", None) else repr(raw)
            parsed.errors[name] = f"{name} is {shown}. {error}"
        else:
            if name in _NAMES and value and _has_number(raw):
                parsed.warnings[name] = f"{name} is not text and is read as {value!r}. {types.QUOTE_IT}"
    return parsed


def _has_number(raw: t.Any) -> bool:
    return any(isinstance(item, (int, float)) for item in (raw if isinstance(raw, list) else [raw]))


def unknown_variables(defined: t.Iterable[str]) -> list[str]:
    """A warning for each unknown variable whose name is close to that of a role variable, and for stray text in -e."""
    known = {name[len(PREFIX) :]: name for name in (*TYPES, *SECRETS)}
    warnings = []
    for name in sorted(set(defined) - set(known.values())):
        if name == "_raw_params":
            warnings.append("Ansible ignored the text after a space in --extra-vars. Quote it: -e \"name='a b'\".")
        spelling = name.lower().replace("-", "_")
        if spelling.startswith(PREFIX) and not spelling.startswith(f"{PREFIX}_"):
            warnings += [
                f"{name} is not a variable of the role and is ignored. Did you mean {known[near]}?"
                for near in difflib.get_close_matches(spelling[len(PREFIX) :], known, n=1, cutoff=_NEAR_MISS)
            ]
    return warnings
