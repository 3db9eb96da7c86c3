# Copyright (c) 2026, the quorum.etcd founders
# GNU General Public License v3.0 or later (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Divides the deletions of Kubernetes objects into commands, each with what the controllers deleted because of it.

Users do not matter here, because the requests of one command pass through several API servers.
"""

from __future__ import annotations

import typing as t
from collections import defaultdict

from .. import bursts, commands
from ..bursts import NEAR, SERIES, Burst
from ..coverage import Target, covering_targets, target_of
from ..groups import UNREMARKABLE, Group, summarize
from ..patterns import printable
from ..writes import Deletion, Mark
from .clock import SECOND
from .layout import CLAIMS, NAMESPACES, Layout, ObjectKey

_MAX_PAUSE = 10 * SECOND
# Finalizers and grace periods delay a cascade. After this time, a deletion is more likely another command.
_MAX_FINALIZATION = 120 * SECOND
# For each resource, the other resources or namespaces in which deleting one of its objects causes further deletions.
_CONSEQUENCES = {
    CLAIMS: (b"persistentvolumes/", b"volumeattachments/"),
    b"services/specs/": (b"ipaddresses/",),
    b"minions/": (b"kube-node-lease",),
}


class _Cascade:
    """The Kubernetes objects that one command has deleted, and where and until when that may cause more deletions.

    A place is a namespace, or a cluster-scoped resource. `is_derived` means that controllers manage all the objects.
    """

    def __init__(self, burst: Burst, layout: Layout) -> None:
        self.burst = burst
        self.deadline = max(map(_finalization_end, burst.deletions)) + NEAR
        objects = [layout.parts(deletion.key) for deletion in burst.deletions]
        self.is_derived = all(parts.is_derived for parts in objects)
        self._places = {parts.namespace or parts.resource for parts in objects}
        self._affected = {place for parts in objects for place in _affected_places(parts)}

    def explains(self, cascade: _Cascade) -> bool:
        """Returns whether the deletions in `cascade` appear to be Kubernetes' reaction to this command."""
        if not cascade._places <= self._affected:
            return False
        if cascade.burst.end > self.deadline + len(cascade.burst.deletions) * SECOND:
            # The garbage collector is faster than that.
            return False
        if cascade.is_derived and cascade.burst.begun > self.burst.begun:
            # Controllers replace such objects until their owners are gone too. The replacements need not return.
            return True
        return self.burst.coexisted_with(cascade.burst)

    def absorb(self, cascade: _Cascade) -> None:
        """Adds the deletions that this command has caused. Unless controllers manage them, they may cause more."""
        self.burst.absorb(cascade.burst)
        if not cascade.is_derived:
            self.deadline = max(self.deadline, cascade.deadline)
            self._affected |= cascade._affected


class Cascades:
    """The rules that group deleted Kubernetes objects by the command that has caused their deletion."""

    def __init__(self, layout: Layout) -> None:
        self._layout = layout

    def divide(self, deletions: list[Deletion]) -> list[Burst]:
        """Divides the deletions into bursts: the routine ones, and one for each command with all its consequences."""
        routine = []
        derived = []
        primary = []
        for burst in self._bursts(deletions):
            if burst.is_routine:
                routine.append(burst)
            elif self._is_derived(burst):
                derived.append(burst)
            else:
                primary.append(burst)
        cascades = _join_consequences([_Cascade(burst, self._layout) for burst in commands.join(primary) + derived])
        unexplained = commands.join([cascade.burst for cascade in cascades if cascade.is_derived])
        return routine + unexplained + [cascade.burst for cascade in cascades if not cascade.is_derived]

    def summarize(self, burst: Burst) -> Group:
        """Summarizes a command's deletions. A deleted container (a namespace or CRD) stands for all its objects."""
        group = summarize(burst)
        causes = filter(None, map(_certain_cause, burst.deletions))
        containers = {cause.key: self._layout.parts(cause.key) for cause in causes}
        objects = [self._layout.parts(deletion.key) for deletion in burst.deletions]
        targets: list[Target] = []
        for key, container in containers.items():
            extensions = {parts.extension for parts in objects if parts.extension and key in parts.containers}
            if group.pending["count"]:
                # The deletion may not have reached every prefix yet.
                extensions |= self._layout.extensions_of(container.root)
            targets += map(Target, self._layout.patterns(container, extensions))
        namespaces = set()
        for deletion, parts in zip(burst.deletions, objects):
            if parts.namespace and not parts.is_derived:
                namespaces.add(parts.namespace)
            if containers.keys().isdisjoint(parts.containers):
                targets.append(target_of(deletion))

        score = group.score
        if containers:
            # A deleted container is notable even if it was almost empty.
            score = group.key_count + SERIES
        elif self._is_derived(burst):
            score *= UNREMARKABLE
        deleted_namespaces = [parts.name for parts in containers.values() if parts.resource == NAMESPACES]
        return group._replace(
            targets=covering_targets(targets),
            score=score,
            labels=tuple(parts.label for parts in containers.values()),
            namespaces=frozenset(map(printable, namespaces)),
            deleted_namespaces=frozenset(map(printable, deleted_namespaces)),
        )

    def _bursts(self, deletions: list[Deletion]) -> t.Iterator[Burst]:
        """Yields one burst for each deleted namespace or CRD, then the other deletions by resource and namespace."""
        by_cause = defaultdict(list)
        by_prefix = defaultdict(list)
        for deletion in deletions:
            cause = _certain_cause(deletion)
            if cause is None:
                by_prefix[deletion.prefixes[0]].append(deletion)
            elif self._layout.parts(deletion.key).is_derived:
                # An earlier part of the same command may have caused the object's creation.
                by_cause[cause].append(deletion._replace(created=0, written=0).begun_by(cause))
            else:
                by_cause[cause].append(deletion.begun_by(cause))
        yield from map(Burst, by_cause.values())
        for similar in by_prefix.values():
            yield from bursts.divide(similar, _MAX_PAUSE)

    def _is_derived(self, burst: Burst) -> bool:
        """Returns whether the burst has deleted only objects that controllers usually manage, such as Pods."""
        return all(self._layout.parts(deletion.key).is_derived for deletion in burst.deletions)


def _join_consequences(cascades: list[_Cascade]) -> list[_Cascade]:
    """Merges each set of deletions into the latest command that can have caused it, and returns the unmerged sets."""
    remaining = []
    running: list[_Cascade] = []
    for cascade in sorted(cascades, key=_start_order):
        start = cascade.burst.start
        # `_start_order` delays some cascades by NEAR.
        running = [earlier for earlier in running if start <= earlier.deadline + NEAR]
        causes = [earlier for earlier in running if start <= earlier.deadline and earlier.explains(cascade)]
        if causes:
            causes[-1].absorb(cascade)
            continue
        remaining.append(cascade)
        if not cascade.is_derived:
            running.append(cascade)
    return remaining


def _start_order(cascade: _Cascade) -> tuple[float, bool]:
    """Returns a key that sorts sets of deletions by their start, but puts controller-managed objects a little later."""
    if cascade.is_derived:
        # Their command may seem to begin just after them: `kubectl delete all` deletes Pods first.
        return cascade.burst.start + NEAR, True
    return cascade.burst.start, False


def _certain_cause(deletion: Deletion) -> Mark | None:
    """Returns the put that marked the deleted object's namespace or CRD for deletion, or None if none is certain."""
    if deletion.cause and deletion.cause.is_certain:
        return deletion.cause
    return None


def _finalization_end(deletion: Deletion) -> float:
    """Returns when an object's finalizers ended, up to a limit. If they have not ended, returns when they began."""
    if deletion.is_pending:
        return deletion.time
    return min(deletion.removal_time, deletion.time + _MAX_FINALIZATION)


def _affected_places(parts: ObjectKey) -> tuple[bytes, ...]:
    """Returns the namespaces and cluster-scoped resources in which deleting this object may cause more deletions."""
    return (parts.namespace, *_CONSEQUENCES.get(parts.resource, ()))
