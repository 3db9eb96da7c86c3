# Copyright (c) 2026, the quorum.etcd founders
# GNU General Public License v3.0 or later (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""One cluster under changes and faults: each changes the model as well, and is held against it."""

from __future__ import annotations

from collections.abc import Callable, Iterator
from contextlib import suppress
from random import Random
from typing import Any

from ansible_collections.quorum.etcd.plugins.module_utils._core.member.plan import ABSENT, PRESENT, PROMOTED

from etcd_testbed import Cluster, Member, waiting
from etcd_testbed.gateway import GatewayError
from tests.small_scope import etcd
from tests.small_scope.etcd import TurnedDown

from . import inspections, refusals, tolerance
from .actions import NotNow
from .checks import REQUEST_SECONDS, SETTLE_SECONDS, Checks
from .clients import Clients
from .model import CLIENT_PORT, EVERYBODY, LINKS, Model, Node
from .operator import Answer, operator_of
from .plan import Setting
from .properties import Properties

FIRST_START_SECONDS = 30.0
"""A joiner without which there is no quorum tells its name in vain at first, and again after six seconds."""
STOP_SECONDS_WHERE_OTHERS_HANG = 2.0
"""A leader asks them for their versions, and does not end before they answer (found by seed 4 on 3.5.30; etcd
server/etcdserver/cluster_util.go getVersion has no timeout).
"""
NEW_MEMBER = 0xFFFFFFFFFFFFFFFF


class Run:
    """One cluster and its history."""

    def __init__(self, cluster: Cluster, setting: Setting, rng: Random) -> None:
        self.cluster = cluster
        self.setting = setting
        self.properties = Properties(frozenset(setting.ignored))
        self.model = Model(
            setting.release, setting.strict, setting.partitionable, setting.rules, can_break_links=setting.breaks_links
        )
        self.operator = operator_of(setting.through, cluster, setting.strict, self.properties)
        self._rng = rng
        self.clients = Clients(cluster, self.model, setting.drivers, self.properties, rng)
        self.checks = Checks(cluster, self.model, self.properties)
        self.removed: set[int] = set()
        """Ids that members of this cluster had; the lists of others may still have them."""
        self.outcome = ""
        self.fault_tolerance: int | None = None
        """What the collection reported for the last change that it accepted in this step."""
        records = {url: record for record in cluster.member_list() for url in record["peerURLs"]}
        # In the order of their names, as etcd's own is by ids, and so another one each time.
        for member in cluster.members:
            record = records[member.peer_url]
            self.model.nodes.append(Node(member, record["ID"], True, True, True, peer_urls=record["peerURLs"]))

    # -- who ---------------------------------------------------------------------------------------------------------

    @property
    def leader(self) -> Node:
        """Raises NotNow where nobody leads."""
        try:
            return self._node_of(self.cluster.leader)
        except waiting.NotInTime as nobody:
            raise NotNow(str(nobody)) from None

    def follower(self, near: Node) -> Node:
        """This voter if it follows, else the newest one that does. Raises NotNow where there is none."""
        leader = self.leader
        for node in (near, *self.model.healthy_voters):
            if node is not leader:
                return node
        raise NotNow("nobody follows")

    def _node_of(self, member: Member) -> Node:
        return next(node for node in self.model.nodes if node.member is member)

    # -- membership --------------------------------------------------------------------------------------------------

    def add(self, learner: bool, wrong_url: str = "") -> Node | None:
        """A host that is no member joins, one that was a member before others; None where that is refused.

        See `Node.wrong_url`.
        """
        node = next((node for node in self.model.nodes if not node.member_id), None) or self._new_host()
        if not node.is_clean:
            node.member.wipe()
            node.is_clean = True
        url = node.member.peer_url
        if wrong_url:
            url = node.member.client_url if wrong_url == CLIENT_PORT else self.closed_url()
        # An earlier step may have added it already.
        others = self.removed | {record["ID"] for record in self.checks.member_list() if url not in record["peerURLs"]}

        def is_made(cluster: etcd.Cluster) -> etcd.Cluster:
            return etcd.add(cluster, learner, NEW_MEMBER)

        if not self._change(node, PRESENT, is_made, lambda: self.operator.add(node, url, learner)):
            return None
        record = self._registered(node, others)
        node.member_id, node.peer_urls = record["ID"], record["peerURLs"]
        node.is_voter, node.is_started, node.is_up = not learner, False, False
        node.wrong_url = wrong_url
        return node

    def closed_url(self) -> str:
        """A new peer URL on which nothing listens: that of a host that never starts."""
        return self.cluster.spare().peer_url

    def _registered(self, node: Node, others: set[int]) -> dict[str, Any]:
        """Its new record in any member's own list: with a voter that has to start there may be no quorum now."""
        found: list[dict[str, Any]] = []

        def look() -> str | None:
            for voter in self.model.healthy_voters:
                with suppress(OSError, GatewayError):
                    records = voter.member.gateway.member_list(linearizable=False, timeout=REQUEST_SECONDS)
                    found.extend(record for record in records if record["ID"] not in others)
            return None if found else "lists without it"

        try:
            waiting.until(f"{node.name} to be listed", look, REQUEST_SECONDS)
        except waiting.NotInTime as absent:
            self.properties.always("P2", False, str(absent))
        return found[0]

    def _new_host(self) -> Node:
        node = Node(self.cluster.spare())
        self.model.nodes.append(node)
        for lonely in self.model.members(lambda node: node.is_cut_off):
            self.cluster.cut_off(lonely.member)
        return node

    def promote(self, node: Node) -> None:
        """A learner gets its vote."""

        def is_made(cluster: etcd.Cluster) -> etcd.Cluster:
            return etcd.promote(cluster, node.member_id)

        # Whether a dead learner gets its vote depends on what the leader has seen of it.
        if self._change(node, PROMOTED, is_made, lambda: self.operator.promote(node), is_certain=node.is_up):
            self.properties.always("P8", node.is_started, f"{node.name} never started and was promoted")
            node.is_voter = True
            self.properties.sometimes("S2")

    def remove(self, node: Node) -> None:
        """A member leaves; its process is ended afterwards, as one does with a host that is given back."""
        if self.setting.through == "etcd" and self.model.voters == [node]:
            raise NotNow("etcd removes the only voter, and panics")
        leads = node.is_up and node.is_voter and self.leader is node

        def is_made(cluster: etcd.Cluster) -> etcd.Cluster:
            return etcd.remove(cluster, node.member_id)

        if self._change(node, ABSENT, is_made, lambda: self.operator.remove(node)):
            self.forget(node)
            if self.setting.through == "etcd" and len(self.model.voters) == 1:
                # Without it, a crash of the member that is left ends the cluster (shrink-to-one of the track record).
                self.clients.put(1)
            if leads:
                self.properties.sometimes("S3")

    def forget(self, node: Node) -> None:
        """Its host runs no member any more."""
        self.removed.add(node.member_id)
        node.member.kill()
        if node.is_cut_off:
            self.cluster.heal(node.member)
        self.unblock(node)
        node.wrong_url = ""
        node.member_id, node.is_voter, node.is_up, node.is_paused, node.is_cut_off = 0, False, False, False, False
        node.is_clean = not node.is_started
        node.is_started = False

    def update(self, node: Node) -> None:
        """The member gets another URL, by which it is reached as well. This corrects a wrong one."""
        (url,) = node.peer_urls
        other = url.replace("127.0.0.1", "localhost") if url == node.member.peer_url else node.member.peer_url

        def is_made(cluster: etcd.Cluster) -> etcd.Cluster:
            return etcd.update(cluster, node.member_id, is_reachable=True)

        if self._change(node, PRESENT, is_made, lambda: self.operator.update(node, [other])):
            self._has_moved(node, other)

    def _has_moved(self, node: Node, url: str) -> None:
        """A member that has not caught up may accept connections on its client port and never respond. The requests of
        its peers to that port have no timeout, and block further ones until it restarts.
        """
        holds_requests = node.wrong_url == CLIENT_PORT and node.is_up and not node.is_in_sync
        node.peer_urls, node.wrong_url = [url], ""
        if holds_requests:
            self.kill(node)
            self.start_again(node)

    def replace(self, node: Node) -> None:
        """A dead voter is removed, and another host takes its place."""
        self.remove(node)
        if not node.member_id:
            self.join()

    def join(self) -> None:
        """A host takes the place of a voter that was removed."""
        newcomer = self.add(learner=True)
        if newcomer is not None:
            self.start(newcomer)
            self.promote(newcomer)
            self.properties.sometimes("S4", newcomer.is_voter)

    def _change(
        self,
        node: Node,
        state: str,
        rule: Callable[[etcd.Cluster], etcd.Cluster],
        ask: Callable[[], Answer],
        is_certain: bool = True,
    ) -> bool:
        """Asks for a change that gives the node this state, and holds the answer against what has to come of it, if
        that is certain.
        """
        if self.setting.through == "collection" and is_certain:
            ask = refusals.justified(self, node, state, ask)
        before = self.cluster.member_list()
        refusal, ends_writing = _verdict(rule, self.model.as_etcd_has_it())
        spare, has_dead_voter = self.model.spare, len(self.model.healthy_voters) < len(self.model.voters)
        answer = ask()
        self.outcome = answer.words
        if answer.fault_tolerance is not None:
            self.fault_tolerance = answer.fault_tolerance
            self.properties.sometimes("S7", self.model.has_broken_links)
        if not answer.is_known:
            # It was made, or it was not: the list tells, if anybody can lead after it.
            answer = Answer(ends_writing or self.checks.member_list() != before, answer.words)
        if self.setting.through == "collection":
            self.properties.always("P10", not (answer.is_done and ends_writing), "the change left nobody who can lead")
        # To the strict check, who hangs is connected for some seconds more.
        elif is_certain and not (self.setting.strict and self.model.members(lambda node: node.is_paused)):
            self.properties.always("P9", answer.is_done == (refusal is None), f"{answer.words}; expected: {refusal}")
        if not answer.is_done:
            self.properties.sometimes("S1")
            self.properties.always("P3", self.checks.member_list() == before, f"{answer.words}, but the list changed")
        elif has_dead_voter and spare >= 0:
            self.properties.sometimes("S5")
        return answer.is_done

    def verify_tolerance(self) -> None:
        """Verifies what the collection has reported in this step, if anything."""
        if self.fault_tolerance is not None and self.setting.checks_tolerance:
            tolerance.verify(self, self.fault_tolerance, self._rng)

    # -- hosts -------------------------------------------------------------------------------------------------------

    def start(self, node: Node) -> None:
        """The first start of a registered member. It asks the others who they are, and waits for those that hang."""
        if self.model.hanging:
            raise NotNow("another one hangs")
        if (not self.model.has_quorum and not node.is_voter) or not self.model.healthy_voters:
            raise NotNow("nobody leads who could tell it the members")
        asked = self.model.members(lambda other: other.is_up and node.can_connect_to(other))
        if not asked or not set(asked) <= set(self.model.serving):
            raise NotNow("it would get no member list, or an outdated one")
        environment = self.operator.environment(node, self.model)
        node.member.start(environment, wait=not self.model.has_broken_links, timeout=FIRST_START_SECONDS)
        node.is_started, node.is_clean = True, False
        self._is_starting(node)

    def start_again(self, node: Node) -> None:
        """A learner is ready once it follows a leader; nobody waits for that where there can be none."""
        if self.setting.checks_corruption and self.model.hanging:
            raise NotNow("before it serves, it asks all others for their hashes, and one hangs")
        node.member.restart(wait=not self.model.has_broken_links and (node.is_voter or self.model.has_quorum))
        self._is_starting(node)

    def _is_starting(self, node: Node) -> None:
        """With broken links it may never be ready. It has loaded or created its data once its peer port responds."""
        node.is_up, node.is_in_sync = True, None
        if self.model.has_broken_links:
            peer_port = self.cluster.gateway_of(node.member.peer_url)

            def ask() -> None:
                self.checks.require_running(node, "at its start")
                peer_port.get("/version", REQUEST_SECONDS)

            waiting.for_answer(f"{node.name} to respond on its peer port", ask, FIRST_START_SECONDS)
            self.checks.observe_replication()

    def stop(self, node: Node) -> None:
        """As a service manager does it: killed if it does not end by itself."""
        others_hang = bool(self.model.hanging)
        try:
            node.member.stop(STOP_SECONDS_WHERE_OTHERS_HANG if others_hang else SETTLE_SECONDS)
        except waiting.NotInTime:
            if not others_hang:
                raise
            node.member.kill()
        node.is_up = False

    def kill(self, node: Node) -> None:
        node.member.kill()
        node.is_up = node.is_paused = False

    def pause(self, node: Node) -> None:
        node.member.pause()
        node.is_up, node.is_paused = False, True
        self.clients.has_stood_still = True

    def resume(self, node: Node) -> None:
        node.member.resume()
        node.is_up, node.is_paused = True, False

    def cut_off(self, node: Node) -> None:
        """Its peers and it do not reach each other; its clients do."""
        self.cluster.cut_off(node.member)
        node.is_up, node.is_cut_off = False, True

    def heal(self, node: Node) -> None:
        self.cluster.heal(node.member)
        for other in self.model.members(lambda other: other.is_cut_off and other is not node):
            self.cluster.cut_off(other.member)
        self.degrade_links(self.model.links)
        node.is_up, node.is_cut_off = True, False

    def block(self, node: Node, caller: Node | None = None) -> None:
        """The caller, or every member, cannot connect to its peer port. Its own connections work."""
        node.member.block_peer_port(caller.member if caller else None)
        node.blocked_callers.add(caller.name if caller else EVERYBODY)

    def unblock(self, node: Node) -> None:
        if node.blocked_callers:
            node.member.unblock_peer_port()
            node.blocked_callers.clear()

    def degrade_links(self, how: str) -> None:
        """Of all members; who is cut off stays so."""
        if self.model.is_partitionable:
            self.cluster.degrade_links(LINKS[how])
            self.model.links = how

    def ask(self, node: Node, path: str, **body: Any) -> None:
        """One more request of etcd's, of which no answer is expected but that it was done."""
        try:
            node.member.gateway.call(path, body, REQUEST_SECONDS)
        except (OSError, GatewayError) as problem:
            self.outcome = str(problem)

    def compact(self) -> None:
        self.ask(self._rng.choice(self.model.healthy_voters), "/kv/compaction", revision=str(self.cluster.revision()))

    # -- the end -----------------------------------------------------------------------------------------------------

    def finish(self) -> None:
        """All faults end; then the cluster has to be whole, and every acknowledged write in every voter.

        Voters that never started may be all that is missing for a quorum.
        """
        self.degrade_links("steady")
        for node in self.model.members():
            self.unblock(node)
        for node in self.model.members(lambda node: node.is_paused):
            self.resume(node)
        for node in self.model.members(lambda node: node.is_cut_off):
            self.heal(node)
        for node in self.model.members(lambda node: node.is_started and not node.is_up):
            node.member.restart(wait=False)
            node.is_up = True
        for node in self.model.members(lambda node: bool(node.wrong_url)):
            self._undo_wrong_url(node)
        while not self.model.has_quorum:
            self.start(self.model.members(lambda node: node.is_voter and not node.is_started)[0])
        self.checks.after_a_step()
        for node in self.model.healthy_voters:
            waiting.until(f"{node.name} to be ready", node.member.not_ready_because, SETTLE_SECONDS)
            self.clients.require_all_at(node.member)
        self.checks.there_is_no_alarm()
        if self.setting.compares_stored:
            inspections.compare_all_that_is_stored(self)
        self.clients.judge()

    def _undo_wrong_url(self, node: Node) -> None:
        """Through etcd's API. A learner is removed, because an update makes it a voter on older releases."""

        def request() -> None:
            if node.member_id not in {record["ID"] for record in self.cluster.member_list()}:
                return
            gateway = self.cluster.leader.gateway
            if node.is_voter:
                gateway.member_update(node.member_id, [node.member.peer_url], REQUEST_SECONDS)
            else:
                gateway.member_remove(node.member_id, REQUEST_SECONDS)

        waiting.for_answer(f"the peer URL of {node.name} to be corrected", request)
        if node.is_voter:
            self._has_moved(node, node.member.peer_url)
        else:
            self.forget(node)

    # -- for the record ----------------------------------------------------------------------------------------------

    def members(self) -> Iterator[tuple[str, dict[str, Any]]]:
        """Each host with its role and state."""
        for node in self.model.nodes:
            clock = {"clock": "ahead"} if node.is_clock_ahead else {}
            peer = {"peer": node.peer_fault} if node.peer_fault else {}
            yield node.name, {"role": node.role, "state": node.condition, **clock, **peer}

    @property
    def leader_name(self) -> str | None:
        """Who led when the members were last asked."""
        return next((node.name for node in self.model.members() if node.member_id == self.checks.leader_id), None)


def _verdict(rule: Callable[[etcd.Cluster], etcd.Cluster], cluster: etcd.Cluster) -> tuple[str | None, bool]:
    """Why etcd refuses, None where it does not; and whether nobody can lead after the change."""
    try:
        return None, not rule(cluster).leader_id
    except TurnedDown as words:
        return str(words), False
