# Copyright (c) 2026, the quorum.etcd founders
# GNU General Public License v3.0 or later (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Each test causes a module's refusal or error, does what its next step says, and ends with a healthy cluster."""

from __future__ import annotations

import gzip
import json
import shutil
import subprocess

import pytest

from etcd_testbed import releases
from etcd_testbed.filling import fill, fragment
from tests.integration.modules.restoring import save
from tests.support.next_steps import options_in, step_of

from .driver import ensure, join, listed, run_main, voters, wait_listening, writable
from .test_maintenance import QUOTA, defrag, disarm, leader, raise_alarm, raise_corrupt, run, small_quota
from .test_member_promote import write

follows = pytest.mark.follows


def step(failed, code):
    assert (failed.refusal or failed.error) == code, failed
    assert "etcd_cluster_" not in step_of(failed.json).replace("etcd_cluster_info", "")
    return step_of(failed.json)


def remove_as_advised(cluster, advice):
    assert ensure(cluster, **options_in(advice, "state: absent")).changed


def assert_healthy(cluster, *members):
    assert listed(cluster) == voters(*(members or cluster.members))
    assert writable(cluster)


# Membership


@follows("would_lose_quorum")
@pytest.mark.expensive
@pytest.mark.etcd(size=3, dead=1)
def test_dead_member_is_removed_before_a_join(cluster):
    live, new = cluster.live, cluster.spare()
    remove_as_advised(cluster, step(ensure(cluster, new), "would_lose_quorum"))
    assert_healthy(cluster, *live, join(cluster, new))


@follows("remove_unhealthy_first")
@pytest.mark.expensive
@pytest.mark.etcd(size=4, dead=1, version="3.5.16")
def test_old_etcd_adds_a_member_once_the_dead_one_is_removed(etcd_cluster):
    live, new = etcd_cluster.live, etcd_cluster.spare()
    remove_as_advised(etcd_cluster, step(ensure(etcd_cluster, new), "remove_unhealthy_first"))
    assert_healthy(etcd_cluster, *live, join(etcd_cluster, new))


@follows("another_learner", "member_unstarted")
@pytest.mark.parametrize(
    "code",
    [
        pytest.param("another_learner", marks=pytest.mark.etcd(size=1, unstarted_learners=1)),
        pytest.param("member_unstarted", marks=[pytest.mark.etcd(size=3, unstarted=1), pytest.mark.expensive]),
    ],
)
def test_abandoned_join_is_removed_by_its_id(cluster, code):
    live, new = cluster.live, cluster.spare()
    remove_as_advised(cluster, step(ensure(cluster, new, wait_timeout=0), code))
    assert_healthy(cluster, *live, join(cluster, new))


@follows("member_not_found", "learner_not_started", "learner_not_live", "not_a_voter")
@pytest.mark.expensive
@pytest.mark.etcd(size=1)
def test_steps_of_a_join_in_the_wrong_order(cluster):
    new = cluster.spare()
    promotion = {"state": "promoted", "wait_timeout": 0}
    added = ensure(cluster, new, **options_in(step(ensure(cluster, new, **promotion), "member_not_found")))
    assert "environment" in step(ensure(cluster, new, **promotion), "learner_not_started")
    new.start(environment=added["environment"])
    new.kill()
    assert "restart" in step(ensure(cluster, new, **promotion), "learner_not_live")
    new.restart()
    advice = step(leader(cluster, member=new.name), "not_a_voter")
    assert ensure(cluster, new, **options_in(advice)).changed
    assert leader(cluster, member=new.name).changed
    assert_healthy(cluster)


@follows("last_member", "below_min_fault_tolerance", "invalid_peer_url", "peer_url_in_use")
@pytest.mark.expensive
@pytest.mark.etcd(size=1)
def test_only_member_is_replaced(cluster):
    old, new = cluster.members[0], cluster.spare()
    assert "state: present" in step(ensure(cluster, old, state="absent"), "last_member")
    assert "peer_urls" in step(ensure(cluster, new, peer_urls=[new.peer_url + "/raft"]), "invalid_peer_url")
    join(cluster, new)
    assert "peer_urls" in step(
        ensure(cluster, new, peer_urls=[old.peer_url], name=None, member_id=hex(new.member_id)), "peer_url_in_use"
    )
    advice = step(ensure(cluster, old, state="absent", min_fault_tolerance=1), "below_min_fault_tolerance")
    assert "lower min_fault_tolerance" in advice
    assert ensure(cluster, old, state="absent", min_fault_tolerance=0).changed
    assert_healthy(cluster, new)


@follows("peer_url_unreachable")
@pytest.mark.expensive
@pytest.mark.etcd(size=3, dead=1)
def test_replaced_host_joins_after_its_old_member_is_removed(cluster):
    live, dead, new = cluster.live, cluster.members[-1], cluster.spare()
    remove_as_advised(cluster, step(ensure(cluster, new, name=dead.name), "peer_url_unreachable"))
    assert_healthy(cluster, *live, join(cluster, new))


@follows("no_quorum", "member_unhealthy", "connection_refused", "cluster_unsettled")
@pytest.mark.expensive
@pytest.mark.etcd(size=3)
def test_stopped_members_are_started(cluster):
    first, second, third = cluster.members
    fragment(cluster)
    for member in cluster.members:
        member.stop()
    assert "systemctl start" in step(defrag(cluster), "connection_refused")
    first.restart(wait=False)
    second.restart()
    second.stop()
    assert "systemctl start" in step(defrag(cluster), "no_quorum")
    second.restart()
    assert "systemctl start" in step(defrag(cluster, wait_timeout=1), "member_unhealthy")
    waiting = run("etcd_gate", cluster, state="running", name=third.name, wait_timeout=0)
    assert "log" in step(waiting, "cluster_unsettled")
    third.restart()
    assert run("etcd_gate", cluster, state="running", name=third.name).ok
    assert defrag(cluster).changed
    assert_healthy(cluster)


@follows("masked_result")
@pytest.mark.expensive
@pytest.mark.etcd(size=1)
def test_password_that_is_part_of_a_name_is_changed(cluster):
    new = cluster.spare()
    assert "password" in step(ensure(cluster, new, username="root", password="tcd"), "masked_result")
    assert_healthy(cluster, cluster.members[0], join(cluster, new, username="root", password="Sesame, open"))


# Maintenance


@follows("space_not_freed")
@pytest.mark.expensive
@small_quota
def test_key_history_is_discarded(cluster):
    fill(cluster.leader.gateway, overwrite=True)
    assert disarm(cluster, **options_in(step(disarm(cluster, compact=False), "space_not_freed"))).changed
    assert_healthy(cluster)


@follows("space_not_freed")
@pytest.mark.etcd(size=1, learners=1, flags={"quota_backend_bytes": QUOTA})
def test_full_learner_is_promoted_and_defragmented(cluster):
    (learner,) = cluster.learners
    fill(cluster.leader.gateway, overwrite=True)
    # Which members raise the alarm depends on the timing of their commits.
    cluster.etcdctl("alarm", "disarm")
    raise_alarm(cluster, cluster.leader, "NOSPACE")
    first_choice = options_in(step(disarm(cluster, compact=True), "space_not_freed"))
    assert ensure(cluster, learner, **first_choice).done == ["promote"]
    assert disarm(cluster, compact=True).changed
    assert_healthy(cluster)


@follows("space_not_freed")
@pytest.mark.expensive
@pytest.mark.etcd(size=1, learners=1, flags={"quota_backend_bytes": QUOTA})
def test_learner_that_has_raised_nospace_is_removed(cluster):
    voter, (learner,) = cluster.leader, cluster.learners
    fill(voter.gateway, overwrite=True)
    raise_alarm(cluster, learner, "NOSPACE")
    first_choice = options_in(step(disarm(cluster, compact=True), "space_not_freed"))
    assert ensure(cluster, **first_choice).done == ["remove"]
    assert disarm(cluster, compact=True).changed
    assert_healthy(cluster, voter)


@follows("corruption_passed")
@pytest.mark.expensive
@small_quota
def test_full_cluster_with_a_corrupt_alarm_is_disarmed(cluster):
    fill(cluster.leader.gateway, overwrite=True)
    raise_corrupt(cluster, cluster.followers[0])
    consent = options_in(step(disarm(cluster, compact=True), "corruption_passed"))
    assert disarm(cluster, compact=True, **consent).done[:2] == ["disarm_corrupt", "compact"]
    assert_healthy(cluster)


@follows("would_stop_writes")
@pytest.mark.etcd(size=1)
def test_interruption_is_accepted(cluster):
    fragment(cluster)
    assert defrag(cluster, **options_in(step(defrag(cluster), "would_stop_writes"), "accept")).changed
    assert_healthy(cluster)


@follows("corruption_undecided", "member_corrupt", "corruption_passed")
@pytest.mark.expensive
@pytest.mark.etcd(size=3)
@pytest.mark.parametrize("is_alarm_on_another", [False, True])
def test_corrupt_member_is_rebuilt(cluster, is_alarm_on_another):
    cluster.put("key", "as it was written")
    wrong = cluster.followers[0]
    assert wrong.gateway.range("key")[1]
    wrong.stop()
    database = wrong.data_dir / "member" / "snap" / "db"
    database.write_bytes(database.read_bytes().replace(b"as it was written", b"as it was altered"))
    raise_corrupt(cluster, cluster.leader if is_alarm_on_another else wrong)
    assert "back" in step(disarm(cluster), "corruption_undecided")
    wrong.restart(wait=False)
    assert run("etcd_gate", cluster, state="started", name=wrong.name).refusal in (None, "cluster_unsettled")
    remove_as_advised(cluster, step(disarm(cluster), "member_corrupt"))
    assert disarm(cluster, **options_in(step(disarm(cluster), "corruption_passed"))).changed
    wrong.kill()
    wrong.wipe()
    join(cluster, wrong)
    assert wrong.gateway.range("key")[1]["key"][0] == "as it was written"
    assert_healthy(cluster)


# Connections and users


@follows("tls_error", "auth_required", "auth_failed", "permission_denied", "user_not_found", "role_not_found")
@pytest.mark.expensive
@pytest.mark.etcd(size=1, tls=True, auth=True)
def test_connection_is_completed_option_by_option(cluster):
    right, given = cluster.connection, {"endpoints": cluster.endpoints}

    def list_alarms():
        return run_main("etcd_alarm_info", given)

    for code in ("tls_error", "tls_error", "auth_required"):
        advice = step(list_alarms(), code)
        given.update({name: value for name, value in right.items() if name in advice})
    assert list_alarms().ok
    given["password"] = "a wrong one"
    assert "password" in step(list_alarms(), "auth_failed")

    user = {**right, "name": "sys:a", "roles": ["reader"]}
    assert "user_password" in step(run_main("etcd_user", user), "user_not_found")
    user["user_password"] = "the user's own"
    assert "etcd_role" in step(run_main("etcd_user", user), "role_not_found")
    assert run_main("etcd_role", {**right, "name": "reader"}).changed
    assert run_main("etcd_user", user).changed
    given.update(username="sys:a", password=user["user_password"])
    assert "root" in step(run_main("etcd_role", {**given, "name": "other"}), "permission_denied")
    assert run_main("etcd_user", {**user, "roles": ["root"]}).changed
    assert run_main("etcd_role", {**given, "name": "other"}).changed
    assert_healthy(cluster)


@pytest.mark.etcd(size=1, auth=True)
def test_user_name_with_a_colon_logs_in_as_with_etcdctl(cluster, monkeypatch, log_of_the_host):
    user = {"name": "sys:admin", "user_password": "the user's own", "roles": ["root"]}
    assert run_main("etcd_user", {**cluster.connection, **user}).changed
    log_of_the_host.clear()
    variables = {"ETCDCTL_USER": user["name"], "ETCDCTL_PASSWORD": user["user_password"]}
    command = [releases.find(cluster.version).etcdctl, "--endpoints", cluster.endpoints[0], "user", "list"]
    subprocess.run(command, env=variables, check=True)
    for name, value in variables.items():
        monkeypatch.setenv(name, value)
    assert run_main("etcd_role", {"endpoints": cluster.endpoints, "name": "other"}).changed
    assert "admin" not in "".join(log_of_the_host)


@follows("not_etcd", "timeout", "transport_unavailable")
@pytest.mark.expensive
@pytest.mark.etcd(size=1)
def test_endpoint_and_transport_are_corrected(cluster):
    (member,) = cluster.members
    member.restart(wait=False, enable_grpc_gateway=False)
    wait_listening(member.client_url)
    assert "endpoints" in step(run_main("etcd_alarm_info", {"endpoints": ["ftp://localhost"]}), "not_etcd")
    given = {"endpoints": [member.client_url], "transport": "gateway", "request_timeout": 1}
    assert "transport auto" in step(run_main("etcd_alarm_info", given), "transport_unavailable")
    given["transport"] = "auto"
    member.pause()
    assert "request_timeout" in step(run_main("etcd_alarm_info", given), "timeout")
    member.resume()
    assert run_main("etcd_cluster_info", {**given, "request_timeout": 15})["healthy"]


@follows("root_password_unknown", "would_lock_out_clients")
@pytest.mark.etcd(size=1)
def test_authentication_is_enabled_with_consent(cluster):
    cluster.put("a", "client")
    cluster.leader.gateway.call("/auth/user/add", {"name": "root", "password": "another"})
    given = {**cluster.connection, "root_password": "Sesame, open", "accept": []}
    for _refusal in range(2):
        given["accept"] += options_in(step_of(run_main("etcd_authentication", given).json))["accept"]
    assert sorted(given["accept"]) == ["root_password_unknown", "would_lock_out_clients"]
    assert run_main("etcd_authentication", given).changed
    login = {"username": "root", "password": given["root_password"]}
    assert run_main("etcd_cluster_info", {**cluster.connection, **login})["healthy"]


# Snapshots


@follows("snapshot_missing", "path_unusable", "not_a_snapshot", "snapshot_damaged", "format_too_new")
@pytest.mark.etcd(size=1)
def test_snapshot_is_taken_again(cluster, tmp_path):
    dest = tmp_path / "backups" / "etcd.db"

    def snapshot(**options):
        return run_main("etcd_snapshot", {**cluster.connection, "dest": str(dest), **options})

    assert "take a snapshot" in step(snapshot(state="verified"), "snapshot_missing")
    step(snapshot(), "path_unusable")
    dest.parent.mkdir()
    dest.write_text("notes")
    assert snapshot(**options_in(step(snapshot(), "not_a_snapshot"))).changed
    dest.write_bytes(dest.read_bytes()[:-1] + b"?!")
    assert snapshot(**options_in(step(snapshot(), "snapshot_damaged"))).changed
    record = dest.with_name("etcd.db.json")
    record.write_text(json.dumps({**json.loads(record.read_text()), "format_version": 99}))
    assert "another path" in step(snapshot(force=True), "format_too_new")
    dest = dest.with_name("other.db")
    assert snapshot().changed
    assert snapshot(state="verified").ok


@follows("data_in_use", "stale_data", "snapshot_too_large", "revision_too_large", "rehearsal_failed", "too_little_room")
@pytest.mark.expensive
@pytest.mark.etcd(size=1)
def test_restore_is_corrected_option_by_option(cluster, tmp_path, monkeypatch):
    (member,) = cluster.members
    cluster.put("key", "saved")
    cluster.etcdctl("put", "lock", "held", "--lease", cluster.etcdctl("lease", "grant", "600").split()[1])
    archive = tmp_path / "etcd.db.gz"
    archive.write_bytes(gzip.compress(save(cluster, tmp_path / "etcd.db").read_bytes()))
    cluster.put("key", "later")
    given = {
        "snapshot": str(archive),
        "data_dir": str(member.data_dir),
        "name": member.name,
        "initial_cluster": {member.name: [member.peer_url]},
        "initial_cluster_token": "restored",
        "max_size": 4096,
        "bump_revision": 2**63,
        "rehearse_with": "/bin/false",
    }
    usage = shutil.disk_usage(tmp_path)
    monkeypatch.setattr(shutil, "disk_usage", lambda _path: usage._replace(free=0))
    remedies = {
        "too_little_room": ("Free disk space", monkeypatch.undo),
        "snapshot_too_large": ("raise max_size", lambda: given.update(max_size="1GiB")),
        "revision_too_large": ("smaller bump_revision", lambda: given.update(bump_revision=1000)),
        "stale_data": ("replace", lambda: given.update(replace=True)),
        "data_in_use": ("Stop", member.stop),
        "rehearsal_failed": ("binary", lambda: given.update(rehearse_with=str(releases.find(cluster.version).etcd))),
    }
    while not (restored := run_main("etcd_snapshot_restore", given)).ok:
        assert restored.refusal in remedies, restored
        words, remedy = remedies.pop(restored.refusal)
        assert words in step_of(restored.json)
        remedy()
    assert remedies == {}
    member.restart()
    assert (cluster.get("key"), cluster.get("lock")) == ("saved", None)


@follows("learner_not_ready", "server_error")
@pytest.mark.expensive
@pytest.mark.etcd(size=1, learners=1, partitionable=True, timing="default")
def test_promotion_waits_longer_and_uses_a_voter(cluster):
    (learner,) = cluster.learners
    assert "voting member" in step(ensure(cluster, learner, endpoints=[learner.client_url]), "server_error")
    learner.cut_off()
    write(cluster, 1500)
    assert "wait_timeout" in step(ensure(cluster, learner, state="promoted", wait_timeout=0), "learner_not_ready")
    learner.heal()
    assert ensure(cluster, learner, state="promoted").changed
    assert_healthy(cluster)
