# Copyright (c) 2026, the quorum.etcd founders
# GNU General Public License v3.0 or later (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""The arguments with which members are started, stopped, restarted and awaited."""

import pytest
from ansible_collections.quorum.etcd.plugins.module_utils._core.role.data import disposal

from tests.support.recorder import RUN_ID
from tests.unit.plugins.module_utils._core.role.existing.test_expired import CA, LEAF
from tests.unit.plugins.module_utils._core.role.instances import POD, instance
from tests.unit.plugins.plugin_utils._steps.arguments.cluster import (
    ACCEPT,
    WAITING,
    arguments,
    change_of,
    cluster,
    commands,
    connection,
    data_of,
    foreign,
    record,
    service_of,
)
from tests.unit.plugins.plugin_utils._steps.states import at_move, planned_disposal

START = {**change_of("h2"), "listen_urls": ["https://h2.listen:2380"], "peer_urls": []}
STOP = {"manifest_copies": [], "kill": False, "disable": False}
RESTART = {
    **connection("h3"),
    **WAITING,
    "accept": [*ACCEPT, "ambiguous_name"],
    "name": "n3",
    "service": "kv-h3",
    "run_id": RUN_ID,
}


def gate(host, state, **more):
    return {**connection(host), "state": state, "accept": ["ambiguous_name"], "wait_timeout": 91, **more}


def first_start_settings(files, host):
    """Returns the variables in the only file, which must be the host's first-start file."""
    (file,) = files
    assert (file["path"], file["group"], file["mode"]) == (f"/{host}/etc/first_start.env", f"{host}-group", "0640")
    return [line for line in file["content"].splitlines() if not line.startswith("#")]


def test_bootstrap_uses_the_cluster_name_as_token():
    run = cluster()
    run.plan["initial_cluster"] = "n1=url"
    args = arguments(
        record("members.start", run.context("h2", move={"action": "bootstrap"})), "member_change start", "h2"
    )
    assert first_start_settings(args.pop("live_files"), "h2") == [
        'ETCD_INITIAL_CLUSTER="n1=url"',
        'ETCD_INITIAL_CLUSTER_STATE="new"',
        'ETCD_INITIAL_CLUSTER_TOKEN="orders"',
    ]
    assert args == {**START, "restart": "unless_ready"}


def test_join_uses_the_live_member_list():
    state = at_move(cluster(), "start", 2, joining={"environment": {"ETCD_INITIAL_CLUSTER": "live"}})
    args = arguments(record("members.join", state), "member_change start", "h2")
    assert first_start_settings(args.pop("live_files"), "h2") == ['ETCD_INITIAL_CLUSTER="live"']
    assert args == {**START, "restart": "always"}


@pytest.mark.parametrize(
    ("name", "action", "expected"),
    [
        ("members.start", "start_existing", {"restart": "if_changed", "peer_urls": ["https://registered:2380"]}),
        ("members.start", "start_all", {"restart": "unless_ready"}),
        ("members.restart_together", "", {"restart": "if_changed"}),
    ],
)
def test_member_with_data_starts_without_bootstrap_settings(name, action, expected):
    run = cluster()
    run.plan["start"] = ["n2"]
    run.plan["members"][1]["peer_urls"] = ["https://registered:2380"]
    run.certificates["restart_together"] = ["n2"]
    step = record(name, run.context("h2", move={"action": action}))
    assert arguments(step, "member_change start", "h2") == {**START, "live_files": [], **expected}


@pytest.mark.parametrize(
    ("name", "entry_point", "function", "more"),
    [
        ("members.start", "restore", "start", {}),
        ("members.stop", "replace", "stop", STOP),
        ("members.stop", "remove", "stop", {**STOP, "disable": True}),
        ("members.wipe", "remove", "stop", {**STOP, "disable": True}),
        ("removal.decommission", "remove", "stop", {**STOP, "disable": True}),
        ("restore.stop", "restore", "stop", {**STOP, "kill": True}),
        ("recover.stop_and_read", "recover", "stop", STOP),
    ],
)
def test_static_pod_is_controlled_through_its_manifest(name, entry_point, function, more):
    run = foreign(entry_point, {"member": "n2"}, supervisor=POD)
    run.plan["disposal"] = planned_disposal(disposal.REPLICA)
    step = record(
        name, run.context("h2", move={"action": "start_all", "host": "h2"}, staged_data={"was_in_place": False})
    )
    assert arguments(step, f"member_service {function}", "h2") == {**service_of("h2"), "manifest": POD["name"], **more}


def test_started_member_is_reached_at_its_peer_port():
    run = cluster()
    run.of["h3"]["started"] = {"staged": {}}
    args = arguments(record("members.check_reachable", at_move(run, "start", host="h2")), "probes await_port", "h1")
    assert "kv-h3" in args.pop("message")
    assert args == {"host": "10.0.0.3", "port": 2380, "timeout": 10}


@pytest.mark.parametrize(
    ("action", "expected"), [("bootstrap", gate("h1", "running")), ("start_existing", gate("h1", "started", name="n3"))]
)
def test_query_host_awaits_the_started_members(action, expected):
    run = cluster()
    run.plan["start"] = ["n3"]
    step = record("members.await_started", run.context("h1", move={"action": action}))
    assert arguments(step, "etcd_gate", "h1") == expected


def test_stop_asks_the_gate_about_its_own_member():
    step = record("members.stop", cluster().context("h3", move={"host": "h3"}))
    assert arguments(step, "etcd_gate", "h3") == gate("h3", "stoppable", name="n3")


@pytest.mark.parametrize(("has_new_peer_urls", "waits"), [(False, True), (True, False)])
def test_restart_awaits_the_member_unless_its_peer_urls_change(has_new_peer_urls, waits):
    state = at_move(cluster(), "restart")
    state.move["has_new_peer_urls"] = has_new_peer_urls
    args = arguments(record("members.restart", state), "etcd_restart", "h3")
    assert args == {**RESTART, "change_record": "/h3/etc/change.json", "wait_for_return": waits}


def test_restart_of_a_static_pod_names_its_manifest_and_data():
    args = record("members.restart", at_move(foreign("restart", supervisor=POD), "restart")).args("etcd_restart")
    assert (args["manifest"], args["data_dir"]) == (POD["name"], "/h3/data")


def test_restart_for_a_raft_snapshot_activates_no_change():
    run = cluster("upgrade", upgrade_to="3.7.3")
    run.plan["snapshots"] = [{"name": "n3", "entry": 7, "snapshot_count": 4}]
    found = {"host": {"raft_files": {"snapshot_index": 7}}}
    step = record("members.restart", at_move(run, "take_snapshot"), host_info=found)
    assert first_start_settings(step.args("host_files")["files"], "h3") == ['ETCD_SNAPSHOT_COUNT="4"']
    assert arguments(step, "etcd_restart", "h3") == {**RESTART, "wait_for_return": True}
    assert step.args("host_info") == {
        **data_of("h3"),
        "name": "n3",
        "peer_urls": ["https://10.0.0.3:2380"],
        "raft_files": True,
    }


def rebooting():
    run = cluster("reboot", neighbors=[instance("events")])
    run.observed("h3")["service"].update(enabled=False, dependents=["app.service"])
    return run.context("h3", move={"host": "h3"})


def test_reboot_asks_the_gate_and_records_the_dependents():
    step = record("reboot.before", rebooting())
    assert arguments(step, "etcd_gate", "h3") == gate("h3", "stoppable", name="n3", accept=[*ACCEPT, "ambiguous_name"])
    assert step.args("member_service record_dependents") == {"service": "kv-h3"}


@pytest.mark.parametrize("is_foreign", [False, True])
def test_disks_are_inspected_again_before_a_reboot(is_foreign):
    run = foreign("reboot", supervisor=POD) if is_foreign else cluster("reboot")
    state = run.context("h3", move={"host": "h3"})
    expected = arguments(record("hosts.inspect_briefly", state), "host_info", "h3")
    assert arguments(record("reboot.before", state), "host_info", "h3") == expected


def test_rebooted_host_starts_its_member_and_the_other_units():
    step = record("reboot.after", rebooting())
    assert step.args("member_service start") == service_of("h3")
    assert arguments(step, "etcd_gate", "h3") == gate("h3", "running", name="n3", stall_timeout=33)
    assert step.args("member_service start_dependents") == {"service": "kv-h3", "wait_timeout": 91}
    assert commands(step) == ["timeout 91 systemctl start events.service"]


@pytest.mark.parametrize(
    ("file", "function", "args", "expected"),
    [
        (LEAF, "start", service_of("h2"), []),
        (CA, "record_dependents", {"service": "kv-h2"}, ["systemctl restart --no-block kv-h2"]),
    ],
)
def test_member_is_restarted_only_if_its_ca_had_expired(file, function, args, expected):
    step = record("expired.start", foreign("adopt", expired=[file]).context("h2"))
    assert arguments(step, f"member_service {function}", "h2") == args
    assert commands(step) == expected


def test_every_member_is_awaited_after_the_renewal_of_expired_certificates():
    step = record("expired.await_members", foreign("adopt", expired=[LEAF]).context("h2"))
    assert [call.args for call in step.calls] == [gate("h1", "running", name=name) for name in ("n1", "n2", "n3")]


def test_rotation_awaits_all_members():
    run = cluster("rotate_certificates")
    run.plan["healthy"] = False
    assert arguments(record("transition.plan_rotation", run.context("h2")), "etcd_gate", "h1") == gate("h1", "running")
