# Copyright (c) 2026, the quorum.etcd founders
# GNU General Public License v3.0 or later (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Steps that send unsafe requests directly to etcd, which a careful tool would avoid."""

from __future__ import annotations

import shutil
import subprocess
import time
from contextlib import suppress
from typing import TYPE_CHECKING, Any

from etcd_testbed import releases, waiting
from etcd_testbed.catalogue import numbers
from etcd_testbed.gateway import GatewayError
from tests.small_scope import etcd

from .actions import scripted_action
from .inspections import require_eventually, stored_members

if TYPE_CHECKING:
    from .model import Node
    from .run import Run

END_SECONDS = 2.0
"""The time within which a member applies a change that crashes it."""
ANSWER_SECONDS = 4.0
ALONE_SECONDS = 10.0
RESTORE_SECONDS = 30.0
SECONDS_BETWEEN_COMPARISONS = 1
COMPARISONS = 4
OTHER_KEYS = 10
"""The number of writes that put the foreign cluster ahead. The leader does not compare data older than its own."""


@scripted_action("judge by the newest rules")
def judge_by_the_newest_rules(run: Run, _number: int) -> None:
    """Expects the behavior of the newest etcd version for all further membership changes."""
    run.model.rules = etcd.RELEASES[-1].version


@scripted_action("update to no url")
def update_to_no_url(run: Run, _number: int) -> None:
    """Gives the newest member an empty list of peer URLs, which crashes affected etcd versions."""
    member_id = run.model.members()[0].member_id
    with suppress(OSError, GatewayError):
        run.leader.member.gateway.member_update(member_id, [], ANSWER_SECONDS)
    _wait_for_crash(run)


def _wait_for_crash(run: Run) -> None:
    """Waits up to END_SECONDS for any member to exit. The checks after the step report the crash."""
    deadline = time.monotonic() + END_SECONDS
    while time.monotonic() < deadline and all(node.member.is_running for node in run.model.members()):
        time.sleep(0.02)


@scripted_action("remove the only voter")
def remove_the_only_voter(run: Run, _number: int) -> None:
    """Requests the removal of the only voter, which etcd should refuse."""
    voter = run.leader
    with suppress(OSError, GatewayError):
        voter.member.gateway.member_remove(voter.member_id, ANSWER_SECONDS)
    _wait_for_crash(run)


@scripted_action("shrink to one and crash")
def shrink_to_one_and_crash(run: Run, _number: int) -> None:
    """Removes one of two members, then kills and restarts the other before any further write."""
    survivor = run.leader
    leaving = run.follower(survivor)
    survivor.member.gateway.member_remove(leaving.member_id, ANSWER_SECONDS)
    run.forget(leaving)
    survivor.member.kill()
    survivor.member.restart(wait=False)
    require_eventually(run, "P10", f"{survivor.name} to serve alone", survivor.member.not_ready_because, ALONE_SECONDS)


@scripted_action("update to a wrong url")
def update_to_a_wrong_url(run: Run, number: int) -> None:
    """Gives `number` followers peer URLs on which nothing listens, and restarts one. The cluster still looks fine."""
    leader = run.leader
    for port, node in enumerate([node for node in run.model.healthy_voters if node is not leader][:number], 1):
        url = f"http://127.0.0.1:{port}"
        leader.member.gateway.member_update(node.member_id, [url], ANSWER_SECONDS)
        node.peer_urls = [url]
    node.member.restart()


@scripted_action("promote through a follower")
def promote_through_a_follower(run: Run, _number: int) -> None:
    """Sends the promotion of the newest learner to a follower, and retries while the learner catches up."""
    node = run.model.learners[0]
    follower = run.follower(run.model.voters[0]).member

    def poll() -> str | None:
        try:
            follower.gateway.member_promote(node.member_id, ANSWER_SECONDS)
            return None
        except (OSError, GatewayError) as refusal:
            return str(refusal)

    require_eventually(run, "P9", f"{follower.name} to have {node.name} promoted", poll, ANSWER_SECONDS / 2)
    node.is_voter = True


@scripted_action("send to the learner")
def send_to_the_learner(run: Run, _number: int) -> None:
    """Points a dead voter's peer URL at the learner. Uses `localhost`, because etcd rejects duplicate URLs."""
    learner = run.model.learners[0]
    voter = next(node for node in run.model.voters if not node.is_up)
    url = learner.member.peer_url.replace("127.0.0.1", "localhost")
    run.leader.member.gateway.member_update(voter.member_id, [url], ANSWER_SECONDS)
    voter.peer_urls = [url]


@scripted_action("start as another cluster")
def start_as_another_cluster(run: Run, _number: int) -> None:
    """Bootstraps a separate cluster on the newest member's host, and checks that no corruption alarm is raised."""
    flags = _corruption_check_flags(SECONDS_BETWEEN_COMPARISONS, run.model.release)
    for voter in run.model.healthy_voters:
        voter.member.restart(**flags)
    node = run.model.members()[0]
    alone = {"ETCD_INITIAL_CLUSTER": f"{node.name}={node.member.peer_url}", "ETCD_INITIAL_CLUSTER_STATE": "new"}
    node.member.start({"ETCD_NAME": node.name, **alone}, wait=False)
    waiting.until(f"{node.name} to serve alone", node.member.not_ready_because, ALONE_SECONDS)
    for _ in range(OTHER_KEYS):
        node.member.gateway.put("other", "")
    for _ in range(COMPARISONS):
        time.sleep(SECONDS_BETWEEN_COMPARISONS)
        run.checks.there_is_no_alarm()
    run.remove(node)


def _corruption_check_flags(seconds: int, release: str) -> dict[str, Any]:
    name = "corrupt_check_time" if numbers(release) >= (3, 6) else "experimental_corrupt_check_time"
    return {name: f"{seconds}s"}


# -- new clusters by etcd's own tools ----------------------------------------------------------------------------------


@scripted_action("force anew")
def force_anew(run: Run, _number: int) -> None:
    """Kills all members and restarts the former leader alone with --force-new-cluster."""
    survivor = run.leader
    # The last log entry is lost, so make it one that no check depends on.
    survivor.member.gateway.put("last", "")
    _force_new_cluster(run, survivor)


@scripted_action("force anew at rest")
def force_anew_at_rest(run: Run, _number: int) -> None:
    """Restarts the leader alone with --force-new-cluster once all writes have reached its database."""
    survivor = run.leader
    stored_members(survivor, survivor.member.gateway.put("last", ""))
    _force_new_cluster(run, survivor)


@scripted_action("put and force anew")
def put_and_force_anew(run: Run, number: int) -> None:
    """Writes `number` keys, then immediately restarts the leader alone with --force-new-cluster."""
    survivor = run.leader
    run.clients.put(number)
    _force_new_cluster(run, survivor)


def _force_new_cluster(run: Run, survivor: Node) -> None:
    for node in sorted(run.model.members(), key=lambda node: node is not survivor):
        node.member.kill()
    for is_forced in (True, False):
        survivor.member.restart(force_new_cluster=is_forced)
        _require_single_member(run, survivor)
    for node in run.model.members():
        if node is not survivor:
            run.forget(node)


def _require_single_member(run: Run, survivor: Node) -> None:
    """Checks that the survivor accepts writes, and that its member list and database contain no other member."""
    gateway = survivor.member.gateway
    revisions: list[int] = []

    def poll() -> str | None:
        try:
            revisions.append(gateway.put("alone", "", ANSWER_SECONDS))
        except (OSError, GatewayError) as refusal:
            return f"{refusal}; it lists {[record['name'] for record in survivor.member.own_list()]}"
        return None

    require_eventually(run, "P29", f"{survivor.name} to write alone", poll, ALONE_SECONDS)
    listed = {record["ID"] for record in gateway.member_list()}
    stored = set(stored_members(survivor, revisions[-1]).present)
    names = {node.member_id: node.name for node in run.model.members()}
    for place, member_ids in (("lists", listed), ("has stored", stored)):
        others = [names.get(member_id, f"{member_id:x}") for member_id in member_ids - {survivor.member_id}]
        run.properties.always("P29", not others, f"{survivor.name} {place} {', '.join(sorted(others))} as well")


@scripted_action("restore one")
def restore_one(run: Run, _number: int) -> None:
    """Stops all members and restores the leader's database as a one-member cluster with etcd's own tool."""
    survivor = run.leader
    member = survivor.member
    members = run.model.members()
    for node in members:
        node.member.stop()
    saved = member.data_dir.with_name("saved")
    shutil.copy(member.data_dir / "member" / "snap" / "db", saved)
    member.wipe()
    # etcdutl where the release has it, else etcdctl.
    tool = releases.find(run.model.release).programs[-1]
    identity = {
        "name": member.name,
        "initial-cluster": f"{member.name}={member.peer_url}",
        "initial-advertise-peer-urls": member.peer_url,
        "data-dir": str(member.data_dir),
    }
    options = [f"--{name}={value}" for name, value in identity.items()]
    subprocess.run(
        [tool, "snapshot", "restore", saved, "--skip-hash-check", *options],
        env={"ETCDCTL_API": "3"}, check=True, capture_output=True, timeout=RESTORE_SECONDS,
    )  # fmt: skip
    for node in members:
        if node is not survivor:
            run.forget(node)
    member.restart()
    run.removed.clear()
    (record,) = (record for record in member.gateway.member_list() if record["name"] == member.name)
    survivor.member_id = record["ID"]
