# Copyright (c) 2026, the quorum.etcd founders
# GNU General Public License v3.0 or later (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Applies changes and faults to a cluster and to its model, and checks the results against the model."""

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
from .actions import StepSkipped
from .checks import REQUEST_SECONDS, SETTLE_SECONDS, Checks
from .clients import Clients
from .model import CLIENT_PORT, EVERYBODY, LINKS, Model, Node
from .operator import Answer, operator_of
from .plan import Setting
from .properties import Properties

FIRST_START_SECONDS = 30.0
"""The timeout for a first start. A joiner that the quorum needs fails to publish its name, and retries after 6 s."""
STOP_SECONDS_WHERE_OTHERS_HANG = 2.0
"""The time after which a stopping member is killed if other members hang.

A leader requests their versions and does not exit until they respond (seed 4 on 3.5.30; getVersion in etcd's
server/etcdserver/cluster_util.go has no timeout).
"""
NEW_MEMBER = 0xFFFFFFFFFFFFFFFF


class Run:
    """A cluster under test, with its model, clients and checks."""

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
        """The IDs of removed members, which may still appear in the local member lists of others."""
        self.outcome = ""
        self.fault_tolerance: int | None = None
        """What the collection reported for the last change that it accepted in this step."""
        records = {url: record for record in cluster.member_list() for url in record["peerURLs"]}
        # Order by name. etcd orders by ID, which differs between runs.
        for member in cluster.members:
            record = records[member.peer_url]
            self.model.nodes.append(Node(member, record["ID"], True, True, True, peer_urls=record["peerURLs"]))

    # -- member selection --------------------------------------------------------------------------------------------

    @property
    def leader(self) -> Node:
        """The current leader. Skips the step if there is none."""
        try:
            return self._node_of(self.cluster.leader)
        except waiting.NotInTime as error:
            raise StepSkipped(str(error)) from None

    def follower(self, preferred: Node) -> Node:
        """Returns `preferred` unless it leads, otherwise the newest follower. Skips the step if there is none."""
        leader = self.leader
        for node in (preferred, *self.model.healthy_voters):
            if node is not leader:
                return node
        raise StepSkipped("nobody follows")

    def _node_of(self, member: Member) -> Node:
        return next(node for node in self.model.nodes if node.member is member)

    # -- membership --------------------------------------------------------------------------------------------------

    def add(self, learner: bool, wrong_url: str = "") -> Node | None:
        """Adds a member, reusing a free host if possible. Returns its node, or None if the change is refused.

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
        known_ids = self.removed | {
            record["ID"] for record in self.checks.member_list() if url not in record["peerURLs"]
        }

        def predict(cluster: etcd.Cluster) -> etcd.Cluster:
            return etcd.add(cluster, learner, NEW_MEMBER)

        if not self._change(node, PRESENT, predict, lambda: self.operator.add(node, url, learner)):
            return None
        record = self._wait_until_listed(node, known_ids)
        node.member_id, node.peer_urls = record["ID"], record["peerURLs"]
        node.is_voter, node.is_started, node.is_up = not learner, False, False
        node.wrong_url = wrong_url
        return node

    def closed_url(self) -> str:
        """Returns a new peer URL on which nothing listens, taken from a host that never starts."""
        return self.cluster.spare().peer_url

    def _wait_until_listed(self, node: Node, known_ids: set[int]) -> dict[str, Any]:
        """Returns the new member's entry from any voter's local list. An unstarted voter may have cost the quorum."""
        new_records: list[dict[str, Any]] = []

        def poll() -> str | None:
            for voter in self.model.healthy_voters:
                with suppress(OSError, GatewayError):
                    records = voter.member.gateway.member_list(linearizable=False, timeout=REQUEST_SECONDS)
                    new_records.extend(record for record in records if record["ID"] not in known_ids)
            return None if new_records else "lists without it"

        try:
            waiting.until(f"{node.name} to be listed", poll, REQUEST_SECONDS)
        except waiting.NotInTime as error:
            self.properties.always("P2", False, str(error))
        return new_records[0]

    def _new_host(self) -> Node:
        node = Node(self.cluster.spare())
        self.model.nodes.append(node)
        for isolated in self.model.members(lambda node: node.is_cut_off):
            self.cluster.cut_off(isolated.member)
        return node

    def promote(self, node: Node) -> None:
        """Requests the promotion of a learner, and updates the model if it succeeds."""

        def predict(cluster: etcd.Cluster) -> etcd.Cluster:
            return etcd.promote(cluster, node.member_id)

        # Whether a dead learner is promoted depends on the progress that the leader last saw.
        if self._change(node, PROMOTED, predict, lambda: self.operator.promote(node), is_certain=node.is_up):
            self.properties.always("P8", node.is_started, f"{node.name} never started and was promoted")
            node.is_voter = True
            self.properties.sometimes("S2")

    def remove(self, node: Node) -> None:
        """Requests the removal of a member and, if it succeeds, kills the process as when decommissioning a host."""
        if self.setting.through == "etcd" and self.model.voters == [node]:
            raise StepSkipped("etcd removes the only voter, and panics")
        leads = node.is_up and node.is_voter and self.leader is node

        def predict(cluster: etcd.Cluster) -> etcd.Cluster:
            return etcd.remove(cluster, node.member_id)

        if self._change(node, ABSENT, predict, lambda: self.operator.remove(node)):
            self.forget(node)
            if self.setting.through == "etcd" and len(self.model.voters) == 1:
                # Without a write, a crash of the last member destroys the cluster (shrink-to-one in track_record.toml).
                self.clients.put(1)
            if leads:
                self.properties.sometimes("S3")

    def forget(self, node: Node) -> None:
        """Kills a removed member, clears its faults, and marks its host as free in the model."""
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
        """Changes the member's peer URL to another working URL. This also corrects a wrong URL."""
        (url,) = node.peer_urls
        new_url = url.replace("127.0.0.1", "localhost") if url == node.member.peer_url else node.member.peer_url

        def predict(cluster: etcd.Cluster) -> etcd.Cluster:
            return etcd.update(cluster, node.member_id, is_reachable=True)

        if self._change(node, PRESENT, predict, lambda: self.operator.update(node, [new_url])):
            self._record_peer_url(node, new_url)

    def _record_peer_url(self, node: Node, url: str) -> None:
        """Records a new peer URL in the model, and restarts the member if peers may be stuck on its client port.

        A member that has not caught up may accept connections on that port and never respond. Its peers' requests have
        no timeout, and block further ones until it restarts.
        """
        holds_requests = node.wrong_url == CLIENT_PORT and node.is_up and not node.is_in_sync
        node.peer_urls, node.wrong_url = [url], ""
        if holds_requests:
            self.kill(node)
            self.start_again(node)

    def replace(self, node: Node) -> None:
        """Removes a dead voter and, if that succeeds, joins a new member."""
        self.remove(node)
        if not node.member_id:
            self.join()

    def join(self) -> None:
        """Adds, starts and promotes a learner to replace a removed voter."""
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
        """Requests a membership change with `ask`, checks the result, and returns whether the change was applied.

        `state` is the member's target state, and `rule` predicts etcd's behavior. If `is_certain` is False, both
        acceptance and refusal are allowed.
        """
        if self.setting.through == "collection" and is_certain:
            ask = refusals.with_refusal_checks(self, node, state, ask)
        before = self.cluster.member_list()
        refusal, loses_quorum = _expected_outcome(rule, self.model.as_etcd_has_it())
        spare, has_dead_voter = self.model.spare, len(self.model.healthy_voters) < len(self.model.voters)
        answer = ask()
        self.outcome = answer.words
        if answer.fault_tolerance is not None:
            self.fault_tolerance = answer.fault_tolerance
            self.properties.sometimes("S7", self.model.has_broken_links)
        if not answer.is_known:
            # The member list shows whether the change was applied, provided that a quorum remains.
            answer = Answer(loses_quorum or self.checks.member_list() != before, answer.words)
        if self.setting.through == "collection":
            self.properties.always("P10", not (answer.is_done and loses_quorum), "the change left nobody who can lead")
        # etcd's strict check counts a paused member as connected for a few more seconds.
        elif is_certain and not (self.setting.strict and self.model.members(lambda node: node.is_paused)):
            self.properties.always("P9", answer.is_done == (refusal is None), f"{answer.words}; expected: {refusal}")
        if not answer.is_done:
            self.properties.sometimes("S1")
            self.properties.always("P3", self.checks.member_list() == before, f"{answer.words}, but the list changed")
        elif has_dead_voter and spare >= 0:
            self.properties.sometimes("S5")
        return answer.is_done

    def verify_tolerance(self) -> None:
        """Verifies the fault tolerance that the collection reported in this step, if any."""
        if self.fault_tolerance is not None and self.setting.checks_tolerance:
            tolerance.verify(self, self.fault_tolerance, self._rng)

    # -- hosts -------------------------------------------------------------------------------------------------------

    def start(self, node: Node) -> None:
        """Starts an added member for the first time. Skips the step if it could not get a current member list.

        A joining member queries its peers for the list, and would wait for those that hang.
        """
        if self.model.hanging:
            raise StepSkipped("another one hangs")
        if (not self.model.has_quorum and not node.is_voter) or not self.model.healthy_voters:
            raise StepSkipped("nobody leads who could tell it the members")
        reachable = self.model.members(lambda peer: peer.is_up and node.can_connect_to(peer))
        if not reachable or not set(reachable) <= set(self.model.serving):
            raise StepSkipped("it would get no member list, or an outdated one")
        environment = self.operator.environment(node, self.model)
        node.member.start(environment, wait=not self.model.has_broken_links, timeout=FIRST_START_SECONDS)
        node.is_started, node.is_clean = True, False
        self._mark_up(node)

    def start_again(self, node: Node) -> None:
        """Restarts a stopped member. Without a quorum, does not wait for a learner, which cannot become ready."""
        if self.setting.checks_corruption and self.model.hanging:
            raise StepSkipped("before it serves, it asks all others for their hashes, and one hangs")
        node.member.restart(wait=not self.model.has_broken_links and (node.is_voter or self.model.has_quorum))
        self._mark_up(node)

    def _mark_up(self, node: Node) -> None:
        """Marks a starting member as up. With broken links, also waits for its peer port to respond.

        Such a member may never become ready, but a response shows that it has loaded or created its data.
        """
        node.is_up, node.is_in_sync = True, None
        if self.model.has_broken_links:
            peer_port = self.cluster.gateway_of(node.member.peer_url)

            def ask() -> None:
                self.checks.require_running(node, "at its start")
                peer_port.get("/version", REQUEST_SECONDS)

            waiting.for_answer(f"{node.name} to respond on its peer port", ask, FIRST_START_SECONDS)
            self.checks.observe_replication()

    def stop(self, node: Node) -> None:
        """Stops the member. If hanging peers block the shutdown, kills it as a service manager would."""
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
        """Partitions the member from its peers. Clients can still reach it."""
        self.cluster.cut_off(node.member)
        node.is_up, node.is_cut_off = False, True

    def heal(self, node: Node) -> None:
        self.cluster.heal(node.member)
        for peer in self.model.members(lambda peer: peer.is_cut_off and peer is not node):
            self.cluster.cut_off(peer.member)
        self.degrade_links(self.model.links)
        node.is_up, node.is_cut_off = True, False

    def block(self, node: Node, caller: Node | None = None) -> None:
        """Blocks connections from `caller`, or from all members, to the member's peer port. Outgoing ones work."""
        node.member.block_peer_port(caller.member if caller else None)
        node.blocked_callers.add(caller.name if caller else EVERYBODY)

    def unblock(self, node: Node) -> None:
        if node.blocked_callers:
            node.member.unblock_peer_port()
            node.blocked_callers.clear()

    def degrade_links(self, how: str) -> None:
        """Applies the conditions `LINKS[how]` to all peer links. Members that are cut off stay cut off."""
        if self.model.is_partitionable:
            self.cluster.degrade_links(LINKS[how])
            self.model.links = how

    def ask(self, node: Node, path: str, **body: Any) -> None:
        """Sends an API request to the member and ignores the response. An error becomes the step's outcome."""
        try:
            node.member.gateway.call(path, body, REQUEST_SECONDS)
        except (OSError, GatewayError) as problem:
            self.outcome = str(problem)

    def compact(self) -> None:
        self.ask(self._rng.choice(self.model.healthy_voters), "/kv/compaction", revision=str(self.cluster.revision()))

    # -- the end -----------------------------------------------------------------------------------------------------

    def finish(self) -> None:
        """Ends all faults, then checks that the cluster is intact and that every voter has every acknowledged write.

        Voters that never started are started if the quorum needs them.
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
        """Corrects a voter's peer URL through etcd's API. Removes a learner, which older versions promote on update."""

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
            self._record_peer_url(node, node.member.peer_url)
        else:
            self.forget(node)

    # -- for the record ----------------------------------------------------------------------------------------------

    def members(self) -> Iterator[tuple[str, dict[str, Any]]]:
        """Yields the name of each host with its role and state, in the format of the record."""
        for node in self.model.nodes:
            clock = {"clock": "ahead"} if node.is_clock_ahead else {}
            peer = {"peer": node.peer_fault} if node.peer_fault else {}
            yield node.name, {"role": node.role, "state": node.condition, **clock, **peer}

    @property
    def leader_name(self) -> str | None:
        """The name of the leader at the last status check, or None if no current member was the leader."""
        return next((node.name for node in self.model.members() if node.member_id == self.checks.leader_id), None)


def _expected_outcome(rule: Callable[[etcd.Cluster], etcd.Cluster], cluster: etcd.Cluster) -> tuple[str | None, bool]:
    """Returns etcd's expected refusal (None if it accepts), and whether the change leaves no possible leader."""
    try:
        return None, not rule(cluster).leader_id
    except TurnedDown as words:
        return str(words), False
