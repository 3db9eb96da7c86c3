# Copyright (c) 2026, the quorum.etcd founders
# GNU General Public License v3.0 or later (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Steps that check more than the checks after each step do: stored members, metrics, writes and logins."""

from __future__ import annotations

from collections.abc import Callable
from functools import partial
from typing import TYPE_CHECKING, Any

from ansible_collections.quorum.etcd.plugins.module_utils._formats.raft.stored_members import Members, StoredMember
from ansible_collections.quorum.etcd.plugins.module_utils._operations.data.database_file import read_database

from etcd_testbed import waiting
from etcd_testbed.catalogue import minor
from etcd_testbed.cluster import PASSWORD
from etcd_testbed.gateway import Gateway, GatewayError

from .actions import cluster_action, scripted_action

if TYPE_CHECKING:
    from .model import Node
    from .run import Run

Record = dict[str, Any]
"""A member in etcd's list."""
COMMIT_SECONDS = 15.0
"""The time allowed for a database commit on a busy machine. etcd normally commits ten times a second."""
METRIC_SECONDS = 3.0
STORAGE_VERSION_SECONDS = 10.0
"""The time allowed for the storage version to follow the cluster version, which etcd polls every four seconds."""
WRITE_SECONDS = 3.0
"""The time allowed for a write, enough for ten elections."""
METRIC = "etcd_server_is_learner"


def require_eventually(run: Run, code: str, what: str, poll: Callable[[], str | None], seconds: float) -> None:
    """Polls until `poll` returns None. Reports a violation of property `code` if that takes longer than `seconds`."""
    try:
        waiting.until(what, poll, seconds)
    except waiting.NotInTime as error:
        run.properties.always(code, False, str(error))
    run.properties.always(code, True)


def stored_members(node: Node, revision: int) -> Members:
    """Waits until the member's database contains `revision`, and returns the membership stored in it."""
    readings: list[Members] = []

    def poll() -> str | None:
        content = read_database(str(node.member.data_dir))
        if content is None or content.known_members is None:
            return "no members that can be read"
        readings.append(content.known_members)
        return None if (content.revision or 0) >= revision else f"revision {content.revision}"

    waiting.until(f"{node.name} to have stored revision {revision}", poll, COMMIT_SECONDS)
    return readings[-1]


def _compare_stored(
    run: Run,
    _number: int,
    listed_value: Callable[[Record], Any],
    stored_value: Callable[[StoredMember], Any],
    only_at_the_newest: bool = False,
) -> None:
    """Checks that the database of each running member matches the member list and records all removed members.

    `listed_value` and `stored_value` extract the value to compare from a list entry and from a stored member.
    """
    revision = run.cluster.put("compared", "")
    listed = {record["ID"]: listed_value(record) for record in run.cluster.member_list()}
    running = run.model.members(lambda node: node.is_up)
    for node in running[:1] if only_at_the_newest else running:
        members = stored_members(node, revision)
        in_database = {member_id: stored_value(member) for member_id, member in members.present.items()}
        details = f"{node.name} has stored {_by_hex(in_database)}, and the list has {_by_hex(listed)}"
        run.properties.always("P26", in_database == listed, details)
        forgotten = [f"{member_id:x}" for member_id in run.removed - members.removed]
        run.properties.always("P26", not forgotten, f"{node.name} does not know that {forgotten} have left")


def compare_all_that_is_stored(run: Run) -> None:
    """Checks that the names, roles and peer URLs in each running member's database match the member list."""
    _compare_stored(
        run,
        1,
        lambda record: (record["name"], record["isLearner"], record["peerURLs"]),
        lambda member: (member.name, member.is_learner, list(member.peer_urls)),
    )


def _by_hex(values: dict[int, Any]) -> dict[str, Any]:
    return {f"{member_id:x}": value for member_id, value in values.items()}


COMPARED: dict[str, tuple[Callable[[Record], Any], Callable[[StoredMember], Any]]] = {
    "members": (lambda _record: "a member", lambda _member: "a member"),
    "roles": (lambda record: record["isLearner"], lambda member: member.is_learner),
    "names": (lambda record: record["name"], lambda member: member.name),
    "urls": (lambda record: record["peerURLs"], lambda member: list(member.peer_urls)),
}
"""The functions that extract the value for each `compare stored` step from a list entry and from a stored member."""
for _what, (_listed, _stored) in COMPARED.items():
    _compare = partial(_compare_stored, listed_value=_listed, stored_value=_stored)
    cluster_action(f"compare stored {_what}", 0)(_compare)
    cluster_action(f"compare stored {_what} at the newest", 0)(partial(_compare, only_at_the_newest=True))


@scripted_action("compare storage versions")
def compare_storage_versions(run: Run, _number: int) -> None:
    """Checks that each member records the upgrade in its database, which the next minor upgrade requires."""
    wanted = f'"storage":"{minor(run.model.release)}.'
    for node in run.model.members(lambda node: node.is_up):

        def poll(gateway: Gateway = node.member.gateway) -> str | None:
            text = gateway.get("/version", WRITE_SECONDS)[1]
            return None if wanted in text else text

        require_eventually(run, "P39", f"{node.name} to note the upgrade", poll, STORAGE_VERSION_SECONDS)


@scripted_action("compare metrics")
def compare_metrics(run: Run, _number: int) -> None:
    """Checks that the learner metric of each running member matches its role."""
    for node in run.model.members(lambda node: node.is_up):
        wanted = f"{METRIC} {0 if node.is_voter else 1}"

        def poll(gateway: Gateway = node.member.gateway, wanted: str = wanted) -> str | None:
            lines = gateway.get("/metrics", WRITE_SECONDS)[1].splitlines()
            return None if wanted in lines else str([line for line in lines if line.startswith(METRIC)])

        require_eventually(run, "P5", f"{node.name} to tell {wanted}", poll, METRIC_SECONDS)


@scripted_action("write")
def write(run: Run, _number: int) -> None:
    """Checks that at least one running voter acknowledges a write."""

    def poll() -> str | None:
        problem = "no voter runs"
        for node in run.model.healthy_voters:
            try:
                node.member.gateway.put("written", "", WRITE_SECONDS / 3)
                return None
            except (OSError, GatewayError) as refusal:
                problem = f"{node.name}: {refusal}"
        return problem

    require_eventually(run, "P10", "a write to be acknowledged", poll, WRITE_SECONDS)


@scripted_action("write without the leader")
def write_without_the_leader(run: Run, number: int) -> None:
    """Kills the leader and checks that the remaining voters accept a write."""
    run.kill(run.leader)
    write(run, number)


@scripted_action("log in")
def log_in(run: Run, _number: int) -> None:
    """Logs in at the newest member and checks that it accepts the token that it issued."""
    member = run.model.members()[0].member
    token = member.gateway.authenticate("root", PASSWORD)
    with_token = Gateway(member.client_url, run.cluster.minor, login=lambda _refused: token)

    def poll() -> str | None:
        try:
            with_token.range("k/")
        except GatewayError as refusal:
            return str(refusal)
        return None

    require_eventually(run, "P23", f"{member.name} to serve with its own token", poll, 0)
