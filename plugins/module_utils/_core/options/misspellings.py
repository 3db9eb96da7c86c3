# Copyright (c) 2026, the quorum.etcd founders
# GNU General Public License v3.0 or later (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Recognizes the role variable that an unknown name was meant to be."""

from __future__ import annotations

import difflib
import re
import typing as t

from .variables import PREFIX, VARIABLES

# Ansible keeps the text of --extra-vars that is no assignment in this variable.
STRAY_TEXT = "_raw_params"
# Minimum similarities for difflib, from 0 to 1.
_NEAR_MISS = 0.8
_NEAR_PREFIX = 0.7
_ONE_TYPO = 0.95
_PREFIX_WORDS = ("quorum", "etcd", "cluster", "etcdcluster")
# What users may call a variable from memory.
_SYNONYMS = {
    **dict.fromkeys(("keys", "keys_restore", "restore_prefix", "restore_pattern", "restore_only"), "restore_keys"),
    **dict.fromkeys(("until", "restore_to"), "restore_until"),
    **dict.fromkeys(("restore_rev", "restore_at_revision"), "restore_revision"),
    "rotate_authorities": "rotate_ca",
    "keep_old_authorities": "keep_old_ca",
}
_NAMES = {**{variable.name: variable.name for variable in VARIABLES.values()}, **_SYNONYMS}
# Without the role's prefix, any other name is likely to belong to another role, as `etcd_group` does.
_DISTINCTIVE = ("restore_keys", "restore_until")
# The role sets these for the user's play.
_RESULTS = ("etcd_cluster_diagnosis", "etcd_cluster_backup_result")
# An inventory can be shared with Kubespray.
_OF_KUBESPRAY = ("etcd_cluster_setup", "etcd_cluster_is_healthy")


def unknown_variables(defined: t.Iterable[str]) -> list[str]:
    """Returns a warning for each unknown variable with the role's prefix, and for stray text in -e."""
    warnings = []
    for name in _unknown_names(defined):
        if name == STRAY_TEXT:
            warnings.append("Ansible ignored the text after a space in --extra-vars. Quote it: -e \"name='a b'\".")
        if _has_prefix(name):
            meant = _nearest_variable(_without_prefix(name))
            hint = f"Did you mean {PREFIX}{meant}?" if meant else "The role's README lists its variables."
            warnings.append(f"{name} is not a variable of the role and is ignored. {hint}")
    return warnings


def misspellings(defined: t.Iterable[str], extra: t.Container[str]) -> dict[str, str]:
    """Maps each role variable that seems misspelled, without its prefix, to the unknown name that resembles it.

    `extra` has the names of the extra variables.
    """
    by_variable = {}
    for name in _unknown_names(defined):
        if name in extra or _has_prefix(name) or _resembles_distinctive_name(name):
            by_variable[_nearest_variable(_without_prefix(name))] = name
    by_variable.pop("", None)
    return by_variable


def _unknown_names(defined: t.Iterable[str]) -> list[str]:
    """Returns the names that are neither variables or results of the role, nor similar variables of Kubespray."""
    return sorted(set(defined) - {*VARIABLES, *_RESULTS, *_OF_KUBESPRAY})


def _has_prefix(name: str) -> bool:
    """Returns whether a name starts with `etcd_cluster_` in any spelling, but not with `etcd_cluster__` (internal)."""
    spelling = name.lower().replace("-", "_")
    return spelling.startswith(PREFIX) and not spelling.startswith(f"{PREFIX}_")


def _resembles_distinctive_name(name: str) -> bool:
    """Returns whether a name resembles a variable, such as `restore_keys`, that no other role is likely to have."""
    words = _without_prefix(name)
    has_another_prefix = "_restore" in words
    return not has_another_prefix and bool(difflib.get_close_matches(words, _DISTINCTIVE, cutoff=_NEAR_MISS))


def _without_prefix(name: str) -> str:
    """Returns a variable name in lowercase and without `etcd_cluster_`, even if the prefix is partial or misspelled."""
    # A typo at an underscore changes the division into words.
    whole = difflib.get_close_matches(name, [PREFIX + known for known in _DISTINCTIVE], n=1, cutoff=_ONE_TYPO)
    if whole:
        return whole[0][len(PREFIX) :]
    words = re.findall(r"[a-z0-9]+", name.lower())
    while words and difflib.get_close_matches(words[0], _PREFIX_WORDS, cutoff=_NEAR_PREFIX):
        del words[0]
    return "_".join(words)


def _nearest_variable(name: str) -> str:
    """Returns the role variable that is most similar to a name, both without the prefix; empty if none is similar."""
    matches = difflib.get_close_matches(name, _NAMES, n=1, cutoff=_NEAR_MISS)
    return _NAMES[matches[0]] if matches else ""
