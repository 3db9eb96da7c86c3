# Copyright (c) 2026, the quorum.etcd founders
# GNU General Public License v3.0 or later (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Steps after which the cluster is another one, as an operator takes them through the collection: other releases,
authentication, and new clusters that are made of a snapshot or of what is left on the disks.
"""

from __future__ import annotations

from pathlib import Path
from typing import TYPE_CHECKING, Any

from ansible_collections.quorum.etcd.plugins.module_utils._operations.data.offline import read_data_directory

from etcd_testbed import releases
from etcd_testbed.catalogue import minor, numbers
from etcd_testbed.cluster import PASSWORD
from etcd_testbed.gateway import Gateway
from tests.integration.modules.driver import run_main

from .actions import MOST_MEMBERS, NotNow, about_the_cluster, special
from .inspections import has_to_come
from .model import Model, Node
from .traffic.watching import ALL_KEYS

if TYPE_CHECKING:
    from .run import Run

VERSION_SECONDS = 15.0
"""The leader raises the cluster's version at the next of its looks, which are four seconds apart."""
READY_SECONDS = 60.0
"""With its check for corruption on, each member asks the others before it serves, and they ask it."""
USER = "writer"
FIRST_THAT_GOES_DOWN = (3, 6)


def _operate(run: Run, module: str, **options: Any) -> dict[str, Any]:
    """What the module returns. It has to succeed."""
    done = run_main(module, options)
    run.properties.always("P9", done.ok, f"{module}: {done}")
    return done.json


def _all_are_up(model: Model) -> bool:
    """Etcd changes the cluster's version only once every member has told its own to the leader."""
    return all(node.is_up for node in model.members()) and not model.has_broken_links


# -- releases ----------------------------------------------------------------------------------------------------------


@about_the_cluster("upgrade", 1, _all_are_up)
def upgrade(run: Run, _number: int) -> None:
    """Each member in turn runs the next release that the setting names."""
    newer = [release for release in run.setting.upgrades_to if numbers(release) > numbers(run.model.release)]
    if not newer:
        raise NotNow("the setting names no newer release")
    if minor(run.model.release) == "3.4" and _has_authentication(run):
        raise NotNow("from 3.4 nobody is upgraded with authentication on")
    # Without it, 3.5 repeats the changes of membership that 3.4 has made since the last write.
    run.clients.put(1)
    _roll(run, newer[0])
    wanted = minor(newer[0])
    member = run.leader.member

    def look() -> str | None:
        text = member.gateway.get("/version", VERSION_SECONDS)[1]
        return None if f'"etcdcluster":"{wanted}.' in text else text

    has_to_come(run, "P10", f"the cluster to be one of {wanted}", look, VERSION_SECONDS)


@special("start with the next release")
def start_with_the_next_release(run: Run, _number: int) -> None:
    """The newest member, for the first time, while the others run the release that they have."""
    node = run.model.members()[0]
    node.member.install(run.setting.upgrades_to[0])
    run.start(node)


@about_the_cluster("downgrade", 1, _all_are_up)
def downgrade(run: Run, _number: int) -> None:
    """Each member in turn runs the release again from which it was upgraded."""
    older = [
        release
        for release in (run.setting.release, *run.setting.upgrades_to)
        if numbers(release) < numbers(run.model.release)
    ]
    if not older or numbers(run.model.release) < FIRST_THAT_GOES_DOWN:
        raise NotNow("there is no way back")
    if run.model.learners:
        raise NotNow("with a learner, no downgrade ends")
    options = {**run.cluster.connection, "release": older[-1], "wait_timeout": VERSION_SECONDS}
    _operate(run, "etcd_downgrade", state="enabled", **options)
    _roll(run, older[-1])
    _operate(run, "etcd_downgrade", state="finished", **options)


def _roll(run: Run, release: str) -> None:
    """The hosts of later members are made now, since they get the release of the others as well."""
    while len(run.model.nodes) < MOST_MEMBERS:
        run.model.nodes.append(Node(run.cluster.spare()))
    for node in run.model.nodes:
        if node.is_up:
            node.member.stop()
        node.member.install(release)
        if node.is_up:
            node.member.restart()
    run.model.release = release


# -- authentication ----------------------------------------------------------------------------------------------------


@about_the_cluster("enable authentication", 0.25, _all_are_up)
def enable_authentication(run: Run, _number: int) -> None:
    if _has_authentication(run):
        raise NotNow("it is on")
    run.clients.judge()
    run.cluster.enable_auth()
    run.clients.begin()


@special("add user")
def add_user(run: Run, _number: int) -> None:
    """Who may write all keys, and is no root: only of such ones etcd looks up what they may."""
    gateway = run.leader.member.gateway
    gateway.call("/auth/role/add", {"name": USER})
    gateway.call("/auth/role/grant", {"name": USER, "perm": {"permType": "READWRITE", **ALL_KEYS}})
    gateway.call("/auth/user/add", {"name": USER, "password": PASSWORD})
    gateway.call("/auth/user/grant", {"user": USER, "role": USER})


@special("put as the user")
def put_as_the_user(run: Run, number: int) -> None:
    """New keys, through the leader."""
    member = run.leader.member
    token = member.gateway.authenticate(USER, PASSWORD)
    gateway = Gateway(member.client_url, run.cluster.minor, login=lambda _refused: token)
    for key in range(number):
        gateway.put(f"user/{key}", "")


def _has_authentication(run: Run) -> bool:
    return "username" in run.cluster.connection


# -- snapshots and new clusters ----------------------------------------------------------------------------------------


@about_the_cluster("snapshot", 0.5)
def snapshot(run: Run, _number: int) -> None:
    """It holds what was acknowledged before."""
    _save(run)


def _save(run: Run) -> Path:
    path = _path_of_snapshot(run.leader)
    acknowledged = run.cluster.revision()
    saved = _operate(run, "etcd_snapshot", **run.cluster.connection, dest=str(path), force=True)["snapshot"]
    is_whole = saved["revision"] >= acknowledged
    run.properties.always("P1", is_whole, f"revision {acknowledged} is not in the snapshot: {saved}")
    return path


def _path_of_snapshot(node: Node) -> Path:
    return node.member.data_dir.with_name("snapshot.db")


@about_the_cluster("restore", 0.25, _all_are_up)
def restore(run: Run, _number: int) -> None:
    """All members end, and a snapshot that was just taken becomes a new cluster."""
    run.clients.judge()
    _begin_anew(run, _save(run))
    run.clients.begin()


@about_the_cluster("recover", 0.25, _all_are_up)
def recover(run: Run, _number: int) -> None:
    """All members are killed, and what the longest log holds becomes a new cluster."""
    run.clients.judge()
    hosts = run.model.members(lambda node: node.is_started)
    for node in hosts:
        node.member.kill()
    survivor = max(hosts, key=_end_of_the_log)
    path = _path_of_snapshot(survivor)
    data = {"data_dir": str(survivor.member.data_dir), "program": str(releases.find(run.model.release).etcd)}
    _operate(run, "etcd_data_dir_snapshot", **data, dest=str(path), force=True)
    _begin_anew(run, path)
    run.clients.begin()


def _end_of_the_log(node: Node) -> tuple[int, int]:
    found = read_data_directory(str(node.member.data_dir))
    return found.last_term or 0, found.last_index or 0


def _begin_anew(run: Run, saved: Path) -> None:
    """Every host whose member ever started has a voter of the new cluster."""
    for node in run.model.members(lambda node: not node.is_started):
        run.forget(node)
    hosts = run.model.members()
    initial_cluster = {node.name: [node.member.peer_url] for node in hosts}
    for node in hosts:
        node.member.kill()
        if node.is_cut_off:
            run.cluster.heal(node.member)
    for node in hosts:
        place = {"data_dir": str(node.member.data_dir), "name": node.name, "initial_cluster": initial_cluster}
        _operate(run, "etcd_snapshot_restore", **place, snapshot=str(saved), replace=True)
        node.member.restart(wait=False)
        # The new cluster knows no token of the old one.
        node.member.gateway = run.cluster.gateway_of(node.member.client_url)
    run.cluster.wait_healthy(READY_SECONDS)
    run.removed.clear()
    ids = {record["peerURLs"][0]: record["ID"] for record in run.cluster.member_list()}
    for node in hosts:
        node.member_id, node.peer_urls = ids[node.member.peer_url], initial_cluster[node.name]
        node.is_voter, node.is_up, node.is_paused, node.is_cut_off = True, True, False, False
