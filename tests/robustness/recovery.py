# Copyright (c) 2026, the quorum.etcd founders
# GNU General Public License v3.0 or later (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Steps that change the whole cluster: upgrades, downgrades, authentication, and recovery from snapshots or disks."""

from __future__ import annotations

from pathlib import Path
from typing import TYPE_CHECKING, Any

from ansible_collections.quorum.etcd.plugins.module_utils._operations.data.offline import read_data_directory

from etcd_testbed import releases
from etcd_testbed.catalogue import minor, numbers
from etcd_testbed.cluster import PASSWORD
from etcd_testbed.gateway import Gateway
from tests.integration.modules.driver import run_main

from .actions import MOST_MEMBERS, StepSkipped, cluster_action, scripted_action
from .inspections import require_eventually
from .model import Model, Node
from .traffic.watching import ALL_KEYS

if TYPE_CHECKING:
    from .run import Run

VERSION_SECONDS = 15.0
"""The time allowed for the cluster version to change. The leader polls the members every four seconds."""
READY_SECONDS = 60.0
"""The time allowed for a restored cluster to start. With the corruption check, all members first query each other."""
USER = "writer"
FIRST_WITH_DOWNGRADE = (3, 6)


def _run_module(run: Run, module: str, **options: Any) -> dict[str, Any]:
    """Runs a module and returns its result. A failure is a violation."""
    result = run_main(module, options)
    run.properties.always("P9", result.ok, f"{module}: {result}")
    return result.json


def _all_are_up(model: Model) -> bool:
    """Returns whether all members are up and reachable, which etcd requires to change the cluster version."""
    return all(node.is_up for node in model.members()) and not model.has_broken_links


# -- releases ----------------------------------------------------------------------------------------------------------


@cluster_action("upgrade", 1, _all_are_up)
def upgrade(run: Run, _number: int) -> None:
    """Performs a rolling upgrade to the next version in `Setting.upgrades_to`."""
    newer = [release for release in run.setting.upgrades_to if numbers(release) > numbers(run.model.release)]
    if not newer:
        raise StepSkipped("the setting names no newer release")
    if minor(run.model.release) == "3.4" and _has_authentication(run):
        raise StepSkipped("from 3.4 nobody is upgraded with authentication on")
    # Without this write, 3.5 reapplies the membership changes that 3.4 has made since the last write.
    run.clients.put(1)
    _roll_out_release(run, newer[0])
    wanted = minor(newer[0])
    member = run.leader.member

    def poll() -> str | None:
        text = member.gateway.get("/version", VERSION_SECONDS)[1]
        return None if f'"etcdcluster":"{wanted}.' in text else text

    require_eventually(run, "P10", f"the cluster to be one of {wanted}", poll, VERSION_SECONDS)


@scripted_action("start with the next release")
def start_with_the_next_release(run: Run, _number: int) -> None:
    """Starts the newest member for the first time, on the upgrade's target version. The others keep their version."""
    node = run.model.members()[0]
    node.member.install(run.setting.upgrades_to[0])
    run.start(node)


@cluster_action("downgrade", 1, _all_are_up)
def downgrade(run: Run, _number: int) -> None:
    """Performs a rolling downgrade to the version before the last upgrade."""
    older = [
        release
        for release in (run.setting.release, *run.setting.upgrades_to)
        if numbers(release) < numbers(run.model.release)
    ]
    if not older or numbers(run.model.release) < FIRST_WITH_DOWNGRADE:
        raise StepSkipped("there is no way back")
    if run.model.learners:
        raise StepSkipped("with a learner, no downgrade ends")
    options = {**run.cluster.connection, "release": older[-1], "wait_timeout": VERSION_SECONDS}
    _run_module(run, "etcd_downgrade", state="enabled", **options)
    _roll_out_release(run, older[-1])
    _run_module(run, "etcd_downgrade", state="finished", **options)


def _roll_out_release(run: Run, release: str) -> None:
    """Installs the version on each host in turn. Creates the hosts of future members first, so they get it too."""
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


@cluster_action("enable authentication", 0.25, _all_are_up)
def enable_authentication(run: Run, _number: int) -> None:
    if _has_authentication(run):
        raise StepSkipped("it is on")
    run.clients.judge()
    run.cluster.enable_auth()
    run.clients.begin()


@scripted_action("add user")
def add_user(run: Run, _number: int) -> None:
    """Adds a non-root user who may write all keys. etcd looks up permissions only for non-root users."""
    gateway = run.leader.member.gateway
    gateway.call("/auth/role/add", {"name": USER})
    gateway.call("/auth/role/grant", {"name": USER, "perm": {"permType": "READWRITE", **ALL_KEYS}})
    gateway.call("/auth/user/add", {"name": USER, "password": PASSWORD})
    gateway.call("/auth/user/grant", {"user": USER, "role": USER})


@scripted_action("put as the user")
def put_as_the_user(run: Run, number: int) -> None:
    """Writes `number` keys through the leader as the non-root user."""
    member = run.leader.member
    token = member.gateway.authenticate(USER, PASSWORD)
    gateway = Gateway(member.client_url, run.cluster.minor, login=lambda _refused: token)
    for key in range(number):
        gateway.put(f"user/{key}", "")


def _has_authentication(run: Run) -> bool:
    return "username" in run.cluster.connection


# -- snapshots and new clusters ----------------------------------------------------------------------------------------


@cluster_action("snapshot", 0.5)
def snapshot(run: Run, _number: int) -> None:
    """Saves a snapshot and checks that it contains the last acknowledged revision."""
    _save_snapshot(run)


def _save_snapshot(run: Run) -> Path:
    path = _path_of_snapshot(run.leader)
    acknowledged = run.cluster.revision()
    saved = _run_module(run, "etcd_snapshot", **run.cluster.connection, dest=str(path), force=True)["snapshot"]
    is_whole = saved["revision"] >= acknowledged
    run.properties.always("P1", is_whole, f"revision {acknowledged} is not in the snapshot: {saved}")
    return path


def _path_of_snapshot(node: Node) -> Path:
    return node.member.data_dir.with_name("snapshot.db")


@cluster_action("restore", 0.25, _all_are_up)
def restore(run: Run, _number: int) -> None:
    """Saves a snapshot, kills all members, and restores the snapshot as a new cluster."""
    run.clients.judge()
    _restore_cluster(run, _save_snapshot(run))
    run.clients.begin()


@cluster_action("recover", 0.25, _all_are_up)
def recover(run: Run, _number: int) -> None:
    """Kills all members and creates a new cluster from the data directory with the most recent log."""
    run.clients.judge()
    hosts = run.model.members(lambda node: node.is_started)
    for node in hosts:
        node.member.kill()
    survivor = max(hosts, key=_last_term_and_index)
    path = _path_of_snapshot(survivor)
    data = {"data_dir": str(survivor.member.data_dir), "program": str(releases.find(run.model.release).etcd)}
    _run_module(run, "etcd_data_dir_snapshot", **data, dest=str(path), force=True)
    _restore_cluster(run, path)
    run.clients.begin()


def _last_term_and_index(node: Node) -> tuple[int, int]:
    directory = read_data_directory(str(node.member.data_dir))
    return directory.last_term or 0, directory.last_index or 0


def _restore_cluster(run: Run, saved: Path) -> None:
    """Restores the snapshot as a new cluster in which every previously started member is a voter."""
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
        _run_module(run, "etcd_snapshot_restore", **place, snapshot=str(saved), replace=True, min_lease_ttl=120)
        node.member.restart(wait=False)
        # The old cluster's auth tokens are not valid in the new one.
        node.member.gateway = run.cluster.gateway_of(node.member.client_url)
    run.cluster.wait_healthy(READY_SECONDS)
    run.removed.clear()
    ids = {record["peerURLs"][0]: record["ID"] for record in run.cluster.member_list()}
    for node in hosts:
        node.member_id, node.peer_urls = ids[node.member.peer_url], initial_cluster[node.name]
        node.is_voter, node.is_up, node.is_paused, node.is_cut_off = True, True, False, False
