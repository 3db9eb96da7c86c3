# Copyright (c) 2026, the quorum.etcd founders
# GNU General Public License v3.0 or later (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Steps that only look, where the checks after each step do not: what members have stored, tell and still do."""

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

from .actions import about_the_cluster, special

if TYPE_CHECKING:
    from .model import Node
    from .run import Run

Record = dict[str, Any]
"""A member in etcd's list."""
COMMIT_SECONDS = 15.0
"""Etcd writes to its database ten times a second, but on a busy machine."""
METRIC_SECONDS = 3.0
STORAGE_VERSION_SECONDS = 10.0
"""It follows the cluster's version at the next look, which are four seconds apart."""
WRITE_SECONDS = 3.0
"""Ten elections."""
METRIC = "etcd_server_is_learner"


def has_to_come(run: Run, code: str, what: str, look: Callable[[], str | None], seconds: float) -> None:
    """The property is violated where it does not come in this time."""
    try:
        waiting.until(what, look, seconds)
    except waiting.NotInTime as absent:
        run.properties.always(code, False, str(absent))
    run.properties.always(code, True)


def stored_members(node: Node, revision: int) -> Members:
    """Of its database, once this revision is in it, and so all that came before."""
    found: list[Members] = []

    def look() -> str | None:
        content = read_database(str(node.member.data_dir))
        if content is None or content.known_members is None:
            return "no members that can be read"
        found.append(content.known_members)
        return None if (content.revision or 0) >= revision else f"revision {content.revision}"

    waiting.until(f"{node.name} to have stored revision {revision}", look, COMMIT_SECONDS)
    return found[-1]


def _compare_stored(
    run: Run,
    _number: int,
    told: Callable[[Record], Any],
    stored: Callable[[StoredMember], Any],
    only_at_the_newest: bool = False,
) -> None:
    """Each member that is listed with what the database of each one that runs has of it, and each that has left."""
    revision = run.cluster.put("compared", "")
    listed = {record["ID"]: told(record) for record in run.cluster.member_list()}
    asked = run.model.members(lambda node: node.is_up)
    for node in asked[:1] if only_at_the_newest else asked:
        members = stored_members(node, revision)
        found = {member_id: stored(member) for member_id, member in members.present.items()}
        details = f"{node.name} has stored {_by_hex(found)}, and the list has {_by_hex(listed)}"
        run.properties.always("P26", found == listed, details)
        forgotten = [f"{member_id:x}" for member_id in run.removed - members.removed]
        run.properties.always("P26", not forgotten, f"{node.name} does not know that {forgotten} have left")


def compare_all_that_is_stored(run: Run) -> None:
    """Names, roles and URLs at once."""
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
"""By what `compare stored …` looks at: of a record of the list, and of a stored member."""
for _what, (_told, _stored) in COMPARED.items():
    _compare = partial(_compare_stored, told=_told, stored=_stored)
    about_the_cluster(f"compare stored {_what}", 0)(_compare)
    about_the_cluster(f"compare stored {_what} at the newest", 0)(partial(_compare, only_at_the_newest=True))


@special("compare storage versions")
def compare_storage_versions(run: Run, _number: int) -> None:
    """Each member has to note in its database that it was upgraded: nobody goes to the next minor without."""
    wanted = f'"storage":"{minor(run.model.release)}.'
    for node in run.model.members(lambda node: node.is_up):

        def look(gateway: Gateway = node.member.gateway) -> str | None:
            text = gateway.get("/version", WRITE_SECONDS)[1]
            return None if wanted in text else text

        has_to_come(run, "P39", f"{node.name} to note the upgrade", look, STORAGE_VERSION_SECONDS)


@special("compare metrics")
def compare_metrics(run: Run, _number: int) -> None:
    """Each member tells in its metrics whether it is a learner."""
    for node in run.model.members(lambda node: node.is_up):
        wanted = f"{METRIC} {0 if node.is_voter else 1}"

        def look(gateway: Gateway = node.member.gateway, wanted: str = wanted) -> str | None:
            lines = gateway.get("/metrics", WRITE_SECONDS)[1].splitlines()
            return None if wanted in lines else str([line for line in lines if line.startswith(METRIC)])

        has_to_come(run, "P5", f"{node.name} to tell {wanted}", look, METRIC_SECONDS)


@special("write")
def write(run: Run, _number: int) -> None:
    """Some voter that runs acknowledges a new key."""

    def look() -> str | None:
        problem = "no voter runs"
        for node in run.model.healthy_voters:
            try:
                node.member.gateway.put("written", "", WRITE_SECONDS / 3)
                return None
            except (OSError, GatewayError) as refusal:
                problem = f"{node.name}: {refusal}"
        return problem

    has_to_come(run, "P10", "a write to be acknowledged", look, WRITE_SECONDS)


@special("write without the leader")
def write_without_the_leader(run: Run, number: int) -> None:
    """It is killed, and the others go on."""
    run.kill(run.leader)
    write(run, number)


@special("log in")
def log_in(run: Run, _number: int) -> None:
    """At the newest member, which then serves with the token that it gave."""
    member = run.model.members()[0].member
    token = member.gateway.authenticate("root", PASSWORD)
    with_token = Gateway(member.client_url, run.cluster.minor, login=lambda _refused: token)

    def look() -> str | None:
        try:
            with_token.range("k/")
        except GatewayError as refusal:
            return str(refusal)
        return None

    has_to_come(run, "P23", f"{member.name} to serve with its own token", look, 0)
