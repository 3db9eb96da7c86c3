# Copyright (c) 2026, the quorum.etcd founders
# GNU General Public License v3.0 or later (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
# Note that this module util is **PRIVATE** to the collection. It can have breaking changes at any time.
# Do not use this from other collections or standalone plugins/modules!
"""Validates role variables, individually and in combination."""

from __future__ import annotations

import typing as t
from dataclasses import dataclass

from ..config import settings
from ..member.masking import is_masked
from . import deprecated_names, parser, unit_settings
from .converters import QUOTE_IT
from .relations import RELATIONS
from .values import CHECKS, names

LISTS = names(
    """
    etcd_cluster_peer_urls etcd_cluster_client_urls etcd_cluster_listen_peer_urls etcd_cluster_listen_client_urls
    etcd_cluster_metrics_urls etcd_cluster_endpoints etcd_cluster_accept etcd_cluster_packages
    etcd_cluster_certificate_names etcd_cluster_members
    """
)
# Internal variable: the user's settings merged with the preset.
ALL_SETTINGS = "etcd_cluster__all_settings"
# The variables from which each default is derived. If a source variable is invalid, only it is reported.
_DERIVED_FROM: t.Mapping[str, tuple[str, ...]] = {
    "etcd_cluster_upgrade_to": ("etcd_cluster_version",),
    "etcd_cluster_downgrade_to": ("etcd_cluster_version",),
    "etcd_cluster_ca_dir": ("etcd_cluster_name",),
    "etcd_cluster_backup_dir": ("etcd_cluster_name",),
    "etcd_cluster_backup_host_dir": ("etcd_cluster_service",),
    "etcd_cluster_backup_host_offsite_command": ("etcd_cluster_backup_offsite_command",),
    "etcd_cluster_peer_urls": ("etcd_cluster_address", "etcd_cluster_peer_port"),
    "etcd_cluster_client_urls": ("etcd_cluster_address", "etcd_cluster_client_port"),
    "etcd_cluster_listen_peer_urls": ("etcd_cluster_address", "etcd_cluster_peer_port", "etcd_cluster_peer_urls"),
    "etcd_cluster_listen_client_urls": ("etcd_cluster_address", "etcd_cluster_client_port", "etcd_cluster_client_urls"),
}
_NEVER_EMPTY = LISTS - names(
    """
    etcd_cluster_metrics_urls etcd_cluster_endpoints etcd_cluster_accept etcd_cluster_packages
    etcd_cluster_certificate_names etcd_cluster_members
    """
)


@dataclass(frozen=True)
class Secret:
    """The variables and words that must not contain a secret.

    The role reads them from task results, in which Ansible masks the secret.
    """

    variables: tuple[str, ...]
    words: tuple[str, ...]
    may_be_number: bool = False


SECRETS: t.Mapping[str, Secret] = {
    "etcd_cluster_root_password": Secret(
        ("etcd_cluster_member_name", "etcd_cluster_peer_urls", "etcd_cluster_client_urls", "etcd_cluster_upgrade_to"),
        ("existing",),
    ),
    # Existing CA keys may be encrypted with a number.
    "etcd_cluster_ca_passphrase": Secret(
        (),
        (
            "passphrase",
            "-----BEGIN CERTIFICATE-----",
            "-----END CERTIFICATE REQUEST-----",
            "-----BEGIN EC PRIVATE KEY-----",
        ),
        may_be_number=True,
    ),
}


def secret_problems(secrets: t.Mapping[str, t.Any], options: t.Mapping[str, t.Any]) -> tuple[str, ...]:
    """A message for each secret that is not a string, or that Ansible would mask in results that the role reads."""
    found: list[str] = []
    for name, secret in SECRETS.items():
        value = secrets.get(name)
        is_number = isinstance(value, (int, float)) and value not in (False, True)
        if not (value is None or isinstance(value, str) or (is_number and secret.may_be_number)):
            found.append(f"{name} is not text, so Ansible may have changed it: YAML reads 0123 as 83. {QUOTE_IT}")
            continue
        given = str(value or "")
        places = [variable for variable in secret.variables if is_masked(options.get(variable), given)]
        if is_masked(secret.words, given):
            places.append("a word that the role reads")
        found += [_masking_message(name, places)] if places else []
    return tuple(found)


def _masking_message(name: str, places: t.Sequence[str]) -> str:
    return (
        f"{name} occurs in {' and '.join(places)}. Ansible replaces it with asterisks in task results, so members "
        "would start with corrupted values. Choose a different secret."
    )


def problems(options: t.Mapping[str, t.Any], release: str = "") -> tuple[str, ...]:
    """A message for each invalid variable in `options`. `release` is the running or target etcd version."""
    options = {"etcd_cluster_version": "", **options}
    parsed = parser.parse(options, lambda name, _parsed: options[name])
    return typed_problems({**options, **parsed.values}, parsed.errors, release)


def typed_problems(options: t.Mapping[str, t.Any], errors: t.Mapping[str, str], release: str = "") -> tuple[str, ...]:
    """The problems of parsed variables, together with the `errors` of those that could not be parsed."""
    found = {name: _variable_problems(name, value) for name, value in options.items() if name not in errors}
    found.update({name: (error,) for name, error in errors.items()})
    valid = {name for name, messages in found.items() if not messages}
    root_causes = [name for name in found if valid.issuperset(set(_DERIVED_FROM.get(name, ())) & set(found))]
    related = [
        relation.check(*(options[name] for name in relation.variables))
        for relation in RELATIONS
        if valid.issuperset(
            set(relation.variables).union(*(_DERIVED_FROM.get(name, ()) for name in relation.variables)) & set(found)
        )
        and set(relation.variables) <= set(found)
    ]
    related += deprecated_names.conflicts({name: options[name] for name in valid})
    in_settings: list[str] = []
    if settings.SETTINGS in valid:
        in_settings += settings.problems(options[settings.SETTINGS], release)
    if ALL_SETTINGS in options and not in_settings:
        in_settings += filter(None, [settings.compaction_problem(options[ALL_SETTINGS])])
    if unit_settings.UNIT_SETTINGS in valid:
        in_settings += unit_settings.unit_problems(options[unit_settings.UNIT_SETTINGS])
    return (*(problem for name in root_causes for problem in found[name]), *filter(None, related), *in_settings)


def _variable_problems(name: str, value: t.Any) -> tuple[str, ...]:
    if name in LISTS:
        return _list_problems(name, value)
    check = CHECKS.get(name)
    problem = check(value) if check else ""
    return (f"{name} is {_display(value)}. {problem}",) if problem else ()


def _list_problems(name: str, value: t.Any) -> tuple[str, ...]:
    if not value and name in _NEVER_EMPTY:
        return (f"{name} is empty. List at least one value, or unset it.",)
    duplicates = sorted({str(item) for item in value if value.count(item) > 1})
    repeated = tuple(f"{name} has {item!r} twice. Remove the duplicate." for item in duplicates)
    checked = ((item, CHECKS[name](item)) for item in value)
    return (*repeated, *(f"{name} has {item!r}. {problem}" for item, problem in checked if problem))


def _display(value: t.Any) -> str:
    return "empty" if value == "" else repr(value)
