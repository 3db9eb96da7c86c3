# Copyright (c) 2026, the quorum.etcd founders
# GNU General Public License v3.0 or later (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Decides whether Kubernetes would delete restored objects again.

The garbage collector in kube-controller-manager remembers the UIDs of deleted owners until its process ends, and
deletes their dependents without asking the API server (`absentOwnerCache` in pkg/controller/garbagecollector). Each
process holds the manager's lease under a new identity.
"""

from __future__ import annotations

import typing as t

from ...records.keys import OwnedData
from ...refusals import refusal as codes
from ...refusals import terms
from ...refusals.advice import advise, in_order
from ...refusals.refusal import Refusal
from ..existing import Recent
from ..patterns import Selection, exact_pattern, printable
from ..restore import describe_key_count
from ..writes import Write
from .layout import Layout, ObjectKey

UNKNOWN = ""
_RESTART = (
    "Restart the active kube-controller-manager. With kubeadm, run `crictl stop $(crictl ps -q --name "
    "kube-controller-manager)` on its host; deleting its Pod does not restart it. Otherwise restart its service."
)
_WAIT = "Wait until `kubectl -n kube-system get lease kube-controller-manager` shows a new holder, and run this again."
PREPARATION = (
    "Before you restore Kubernetes objects that have owners, restart kube-controller-manager. Otherwise its garbage "
    "collector deletes them again."
)
AFTER_LOSS = (
    "Restore the owners of these objects too, from a point before any of them was marked for deletion, and pause any "
    f"tool that deletes or creates them. Delete an object that has replaced one. {_RESTART} {_WAIT}"
)


class Collectors:
    """A search of the writes for the kube-controller-manager processes that saw the deletion of the keys to restore.

    holders: the current holder of the manager's lease, by the key prefix of each Kubernetes cluster.
    source_entry: the Raft entry from which the keys are restored. Only later writes count.
    found: the result, which has the holder at the time of each deletion.
    """

    def __init__(
        self,
        holders: t.Mapping[bytes, str],
        selection: Selection,
        source_entry: int,
        extensions: t.Iterable[bytes] = (),
    ) -> None:
        self.holders = dict(holders)
        self.found: set[str] = set()
        self._layout = Layout(holders, extensions)
        self._selection = selection
        self._source_entry = source_entry
        self._is_in_source: Recent[bytes, bool] = Recent()

    def add(self, write: Write) -> None:
        """Records the current lease holder if the write deletes a key to restore, or marks it for deletion."""
        if write.entry <= self._source_entry or not self._selection.may_overlap(write.key, write.range_end):
            return
        is_creation = write.is_put and not write.is_update
        is_in_source = self._is_in_source.items.get(write.key, not is_creation)
        self._is_in_source.store(write.key, is_in_source)
        if not is_in_source or (write.is_put and not write.is_terminating):
            return
        parts = self._layout.parse(write.key)
        if write.range_end or write.is_bulk or parts is None:
            self.found.update(filter(None, self.holders.values()))
        elif not (parts.is_derived and self.found):
            # Routine deletions of derived objects continue after any restart.
            self.found.add(self.holders.get(parts.root, UNKNOWN))


def needs_collectors(owned: OwnedData) -> bool:
    """Returns whether the WAL must be searched for the kube-controller-manager processes that saw the deletion.

    That is so if the lease has a new holder since the backup, because the change may have preceded the deletion.
    """
    return owned["holder"] not in (UNKNOWN, owned["source_holder"])


def review(owned: t.Sequence[OwnedData], collectors: t.Collection[str], accept: t.Sequence[str]) -> Refusal | list[str]:
    """Refuses to restore objects with owners if the kube-controller-manager that saw their deletion is still active.

    Otherwise returns warnings, which are empty if a restart is proven. `collectors` has the holders of the manager's
    lease during the deletion, and `accept` the refusal codes to override.
    """
    warnings = []
    for objects in owned:
        holder = objects["holder"]
        if holder != UNKNOWN and holder in (objects["source_holder"], *collectors):
            refusal = _not_restarted(objects, accept)
            if not refusal.is_accepted(accept):
                return refusal
            warnings.append(f"Accepted {refusal.code}: {refusal.message}.")
        elif not collectors or UNKNOWN in (holder, *collectors):
            warnings.append(
                f"{describe_key_count(objects['keys'])} may have owners, and it is unknown whether "
                "kube-controller-manager has restarted since the deletion. If it has not, its garbage collector may "
                "delete them again. In that case, restart it and run this again."
            )
    return warnings


def _not_restarted(owned: OwnedData, accept: t.Sequence[str]) -> Refusal:
    return Refusal(
        codes.WOULD_BE_GARBAGE_COLLECTED,
        f"{describe_key_count(owned['keys'])} may have owners, and kube-controller-manager has not restarted since "
        f"the deletion: {printable(owned['holder'].encode())} still holds its lease. Its garbage collector remembers "
        "deleted owners, and would delete their dependents again",
        in_order(
            f"{_RESTART} {_WAIT}",
            advise(
                "Only if it is stopped, or no owner was deleted, use {}.",
                terms.accept(",".join([*accept, codes.WOULD_BE_GARBAGE_COLLECTED])),
            ),
        ),
    )


def still_terminating(key: bytes, container: ObjectKey, is_selected: bool, accept: t.Sequence[str]) -> Refusal:
    """Returns the refusal to restore objects whose namespace or CRD, stored at `key`, stays marked for deletion."""
    selection = "" if is_selected else f"add {exact_pattern(key)} to etcd_cluster_restore_keys, and "
    return Refusal(
        codes.DELETION_IN_PROGRESS,
        f"the {container.label} is marked for deletion, so Kubernetes would delete its restored objects again",
        advise(
            "Wait until it is gone. If it is stuck on finalizers, leave those in place. Instead, {}use {}, which "
            "overwrites the marked objects and any other selected key that has changed.",
            selection,
            terms.accept(",".join(dict.fromkeys([*accept, codes.KEYS_DIFFER]))),
        ),
    )


def terminating_in_source(container: ObjectKey) -> Refusal:
    """Returns the refusal to restore a namespace or CRD that is already marked for deletion in the backup."""
    return Refusal(
        codes.DELETION_IN_PROGRESS,
        f"the source has the {container.label} as marked for deletion, so Kubernetes would delete it again",
        'Use the "Stop at" value of its deletion or an older backup, or leave it out of the selection.',
    )


def missing_namespace(container: ObjectKey) -> str:
    """Returns the warning for restoring objects into a namespace that does not exist."""
    return f"The {container.label} does not exist and is not selected. Restore it too, or its objects will not work."
