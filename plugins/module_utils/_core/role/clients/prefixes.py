# Copyright (c) 2026, the quorum.etcd founders
# GNU General Public License v3.0 or later (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""The rule that the clients' key prefixes need authentication."""

from __future__ import annotations

from ...records.options import Options
from ...refusals import terms
from ...refusals.advice import advise
from ...refusals.refusal import PREFIXES_NOT_ENFORCED, Refusal


def check_prefixes(options: Options, has_root_password: bool) -> Refusal | None:
    """Refuses key prefixes in an inventory without a root password, unless the user accepts them."""
    names = ", ".join(client["name"] for client in options.get("clients", ()) if client["prefixes"])
    if has_root_password or not names or PREFIXES_NOT_ENFORCED in options.get("accept", ()):
        return None
    return Refusal(
        PREFIXES_NOT_ENFORCED,
        f"etcd_cluster_clients has prefixes for {names}, but without authentication every client can write every key",
        advise(
            "Set etcd_cluster_root_password so that quorum.etcd.deploy enables authentication, or remove the prefixes. "
            "To prepare the roles first, use {}.",
            terms.accept(PREFIXES_NOT_ENFORCED),
        ),
    )
