# Copyright (c) 2026, the quorum.etcd founders
# GNU General Public License v3.0 or later (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
# Note that this module util is **PRIVATE** to the collection. It can have breaking changes at any time.
# Do not use this from other collections or standalone plugins/modules!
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

from ..refusals import refusal as codes
from ..refusals.refusal import Refusal
from ..state.model import Cluster, Member
from .join import environment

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


def check_join_settings_unmasked(
    cluster: Cluster, joiner: Member | None, name: str, peer_urls: tuple[str, ...], secret: str
) -> Refusal | None:
    """Refuses if the member's initial settings would be masked. `joiner` is None if it has not been added yet."""
    if not secret or (joiner is not None and joiner.is_started):
        return None
    id_may_be_masked = False
    if joiner is None:
        joiner = Member(0, name, peer_urls)
        cluster = replace(cluster, members=(*cluster.members, joiner))
        id_may_be_masked = not name and bool(_ID_FRAGMENT.fullmatch(secret))
    if id_may_be_masked or is_masked(environment(cluster, joiner, name), secret):
        attempt = f"cannot return the initial settings for {name or 'a new member'}"
        return masked_result(attempt, "initial_cluster and environment")
    return None


def masked_result(attempt: str, results: str) -> Refusal:
    """Returns the refusal for a password that occurs in the return values that `results` names."""
    return Refusal(
        codes.MASKED_RESULT,
        f"{attempt}: the password occurs in a name, address or other value in {results}, where Ansible replaces it "
        "with asterisks",
        "Change the password to one that is not part of a name or address (etcdctl user passwd).",
    )
