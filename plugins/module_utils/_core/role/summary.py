# Copyright (c) 2026, the quorum.etcd founders
# GNU General Public License v3.0 or later (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
# Note that this module util is **PRIVATE** to the collection. It can have breaking changes at any time.
# Do not use this from other collections or standalone plugins/modules!
"""The text that a playbook shows at its end."""

from __future__ import annotations

import typing as t

from ..discovery.pods import parked_path
from .clients import awaiting_restart, inspected, unreachable_clients
from .context import Context
from .endpoints import client_endpoints


def _backup_location(context: Context) -> t.Iterator[str]:
    if context["backup"]:
        yield f"This run has backed up the cluster to {context['backup']['path']}."


def _new_endpoints(context: Context) -> str:
    others = " that are not in etcd_cluster_clients" if context.options.get("clients") else ""
    return f"Update the clients{others} to these endpoints: {','.join(client_endpoints(context))}"


def endpoints_note(context: Context) -> str:
    """Empty unless this run has changed the members of an existing cluster."""
    actions = {move["action"] for move in context.plan["plan"]}
    return _new_endpoints(context) if actions & {"promote", "remove"} and not context.check_mode else ""


def client_notes(context: Context) -> str:
    """What an update of the clients has left undone."""
    notes = [
        f"{label} is unreachable. Run quorum.etcd.deploy when it is back." for label in unreachable_clients(context)
    ]
    notes += [f"Restart {label} so that it reads its new files." for label in awaiting_restart(context)]
    if not context.desired["private_ca"]:
        notes += [
            f"Install a new certificate for {target['label']} as client.crt and client.key in {target['dest']}: "
            f"{state['due']}."
            for target, state in inspected(context)
            if state.get("due")
        ]
    return "\n".join(notes)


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
    if context["removal"]["changed"] and not context.check_mode:
        yield _new_endpoints(context)
    meant = context.results("options").get(name, {}).get("member_name", name)
    if meant != name and not context["removal"]["changed"]:
        yield f"Nothing was removed: {name} is an inventory hostname. Did you mean the member {meant}?"


def _rotate_certificates(context: Context) -> t.Iterator[str]:
    if context["ca"]["stage"] == "new_ca_trusted":
        yield (
            f"Both the old and the new CAs are trusted, and the old CAs sign. Copy {context.desired['pki']}/ca.crt "
            "from a member to every client that is not in etcd_cluster_clients, and reload those clients. Then run "
            "the playbook again with etcd_cluster_keep_old_ca instead of etcd_cluster_pause_rotation."
        )
    elif context["ca"]["stage"] == "new_ca_signs":
        pauses = [f"etcd_cluster_{name}" for name in ("keep_old_ca", "pause_rotation") if context.options[name]]
        yield (
            "Both the old and the new CAs are trusted, and the new CAs sign. Issue every client that is not in "
            f"etcd_cluster_clients a certificate from {context.options['ca_dir']}/new-signing/ca.crt, then run the "
            f"playbook again without {' and '.join(pauses)}."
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
