# Copyright (c) 2026, the quorum.etcd founders
# GNU General Public License v3.0 or later (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
# Note that this module util is **PRIVATE** to the collection. It can have breaking changes at any time.
# Do not use this from other collections or standalone plugins/modules!
"""The text that a playbook shows at its end."""

from __future__ import annotations

import typing as t

from ..discovery.pods import parked_path
from .context import Context


def _backup_location(context: Context) -> t.Iterator[str]:
    if context["backup"]:
        yield f"This run has backed up the cluster to {context['backup']['path']}."


def _backup(context: Context) -> t.Iterator[str]:
    if context.options["rehearse_from"]:
        yield f"{context['backup']['path']} is intact."
    else:
        yield from _backup_location(context)
    if context["backup_run"]["rehearsed"]:
        yield "The restore rehearsal succeeded."


def _restore(context: Context) -> t.Iterator[str]:
    if context.plan["restore"]:
        restored = context["restored"]
        yield (
            f"The cluster {restored['cluster_id']} was restored from {context.options['restore_from']}, which ends at "
            f"revision {restored['snapshot_revision']}."
        )
    else:
        yield (
            "The cluster was already restored from this snapshot and is unchanged. To restore it again and lose all "
            "later writes, set etcd_cluster_restore_again to a new value."
        )
    yield from _backup_location(context)


def _recover(context: Context) -> t.Iterator[str]:
    recovery, snapshot = context["recovery"], context["snapshot"]["snapshot"]
    source = "database" if recovery["database_only"] else "database and WAL"
    yield (
        f"The cluster {context['restored']['cluster_id']} was recovered from the {source} of {recovery['survivor']}, "
        f"up to revision {snapshot['revision']}. The same data is saved in {snapshot['path']}."
    )
    if context["unreachable"]:
        yield f"Prevent etcd from starting on {', '.join(context['unreachable'])}: it may have the old cluster's data."


def _remove(context: Context) -> t.Iterator[str]:
    name = context.options["member"]
    desired = context.results("options").get(context.host_of.get(name, ""), {}).get("desired", {})
    if desired.get("is_foreign") and not context.check_mode:
        pod = f" Its manifest is now {parked_path(desired['manifest'])}." if desired["manifest"] else ""
        yield (
            f"{name} is no longer a member.{pod} Remove {context.host_of[name]} from the inventory, from the tool that "
            "manages the cluster, and from the endpoints of its clients."
        )
    elif name in context.host_of and not context.check_mode:
        outcome = "adds it again" if context.options["wipe_stale_data"] else "is refused because of its stale data"
        yield (
            f"{name} is no longer a member. Remove its host from the group {context.options['group']}, or the next "
            f"deploy {outcome}."
        )
    meant = context.results("options").get(name, {}).get("member_name", name)
    if meant != name and not context["removal"]["changed"]:
        yield f"Nothing was removed: {name} is an inventory hostname. Did you mean the member {meant}?"


def _rotate_certificates(context: Context) -> t.Iterator[str]:
    if context["ca"]["stage"] == "new_ca_signs":
        yield (
            "Both the old and the new CAs are trusted, and the new CAs sign. Issue your clients certificates from the "
            f"new CAs ({context.options['ca_dir']}/new-signing), then run the playbook again without "
            "etcd_cluster_keep_old_ca."
        )
    elif not context["ca_requests"]:
        yield "This run finished an earlier rotation and created no new CAs. Run it again to replace the current CAs."
    yield from _backup_location(context)


def _version_change(context: Context) -> t.Iterator[str]:
    yield context.plan["text"].rstrip("\n")
    yield from _backup_location(context)


def _adopt(context: Context) -> t.Iterator[str]:
    yield "The role now manages this cluster. Do not run the previous tool on these hosts again."
    if context["saved"].get("files"):
        yield f"Keep these files with the inventory: {', '.join(context['saved']['files'])}."
    if context.desired["private_ca"]:
        yield f"Back up {context.options['ca_dir']}, which has the keys of the CAs."
    yield from _backup_location(context)


_BY_ENTRY_POINT = {
    "adopt": _adopt,
    "backup": _backup,
    "restore": _restore,
    "recover": _recover,
    "remove": _remove,
    "rotate_certificates": _rotate_certificates,
    "upgrade": _version_change,
    "downgrade": _version_change,
}


def summary(context: Context) -> str:
    return "\n".join(_BY_ENTRY_POINT[context.entry_point](context))
