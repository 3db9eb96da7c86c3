# Copyright (c) 2026, the quorum.etcd founders
# GNU General Public License v3.0 or later (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Detects results that Ansible's no_log masking would corrupt.

Ansible replaces every occurrence of a secret in a task result with asterisks. A member started from such a result would
get a corrupt name or peer URL, so the task is refused before it changes anything.

This mirrors remove_values in lib/ansible/module_utils/common/parameters.py: substrings of any length are masked in
strings and numbers, before JSON encoding. Keys, booleans and nulls are not masked.
"""

from __future__ import annotations

import re
import typing as t
from dataclasses import replace

from ..member.identity import Identity
from ..member.join import environment
from ..member.plan import MemberCheck
from ..refusals import refusal as codes
from ..refusals.refusal import Refusal
from ..state.model import Cluster, Member

# A secret of this form could occur in the ID that etcd assigns, and so in a name based on that ID.
_ID_FRAGMENT = re.compile(r"[0-9a-f]{1,16}")


def is_masked(value: t.Any, secret: str) -> bool:
    """Returns whether Ansible would mask part of this value."""
    if not secret or value is None or isinstance(value, bool):
        return False
    if isinstance(value, t.Mapping):
        return any(is_masked(element, secret) for element in value.values())
    if isinstance(value, (list, tuple)):
        return any(is_masked(element, secret) for element in value)
    return secret in str(value)


def was_masked(value: object) -> bool:
    """Returns whether a value of a module's result has the text with which Ansible masks a secret."""
    return any(is_masked(value, mask) for mask in ("********", "VALUE_SPECIFIED_IN_NO_LOG_PARAMETER"))


def join_settings_check(identity: Identity, secrets: t.Sequence[str]) -> MemberCheck:
    """Returns a check that refuses if one of the secrets would be masked in the member's initial settings."""

    def check(cluster: Cluster, joiner: Member | None) -> Refusal | None:
        if not any(_masks_join_settings(cluster, joiner, identity, secret) for secret in secrets):
            return None
        attempt = f"cannot return the initial settings for {identity.name or 'a new member'}"
        return masked_result_refusal(attempt, "initial_cluster and environment")

    return check


def _masks_join_settings(cluster: Cluster, joiner: Member | None, identity: Identity, secret: str) -> bool:
    """Returns whether the secret may occur in the initial settings. `joiner` is None if it has not been added yet."""
    if joiner is not None:
        return not joiner.is_started and is_masked(environment(cluster, joiner, identity.name), secret)
    if not identity.name and _ID_FRAGMENT.fullmatch(secret):
        return True
    joiner = Member(0, identity.name, identity.peer_urls)
    registered = replace(cluster, members=(*cluster.members, joiner))
    return is_masked(environment(registered, joiner, identity.name), secret)


def masked_result_refusal(attempt: str, results: str) -> Refusal:
    """Returns the refusal for a password that occurs in the return values that `results` names."""
    return Refusal(
        codes.MASKED_RESULT,
        f"{attempt}: the password occurs in a name, address or other value in {results}, where Ansible replaces it "
        "with asterisks",
        "Change the password to one that is not part of a name or address (etcdctl user passwd).",
    )
