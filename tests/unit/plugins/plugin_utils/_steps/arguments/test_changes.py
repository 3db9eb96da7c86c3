# Copyright (c) 2026, the quorum.etcd founders
# GNU General Public License v3.0 or later (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""The arguments with which a host's files are staged, verified and committed."""

import json

import pytest

from tests.unit.plugins.module_utils._core.role.runs import change, move
from tests.unit.plugins.plugin_utils._steps.arguments.cluster import (
    arguments,
    change_of,
    cluster,
    data_of,
    record,
)
from tests.unit.plugins.plugin_utils._steps.states import renewing
from tests.unit.plugins.plugin_utils._steps.test_plan import ON_HOSTS

PKI = "/h2/etc/pki"
PEERS = ["https://10.0.0.1:2380", "https://10.0.0.2:2380", "https://10.0.0.3:2380"]
OWN_URL = ["https://10.0.0.2:2379"]
HISTORY = "/var/lib/quorum-etcd/kv-h2.history.json"


def key_pair(kind, ca):
    return {"certificate": f"{PKI}/{kind}.crt", "key": f"{PKI}/{kind}.key", "ca_cert": f"{PKI}/{ca}.crt"}


def test_staged_change_has_private_keys_and_is_tested():
    step = record("change.stage", renewing(cluster()).context("h2", environment={"ETCD_NAME": "n2"}))
    args = arguments(step, "member_change stage", "h2")
    assert {"/var/lib/quorum-etcd/kv-h2.wiped", f"{PKI}/new"} <= set(args.pop("obsolete"))
    assert args == {
        **change_of("h2"),
        "program": "/h2/bin/etcd",
        "settings_file": "/h2/etc/etcd.env",
        "data_dir": "/h2/data",
        "directories": [
            {"path": "/h2/etc", "group": "h2-group"},
            {"path": "/h2/data", "group": "h2-group", "owner": "h2-user", "mode": "0700"},
            {"path": "/h2/log", "group": "h2-group", "owner": "h2-user", "mode": "0700"},
            {"path": PKI, "group": "h2-group"},
        ],
        "files": [
            {"path": f"{PKI}/server.key", "owner": "h2-user", "mode": "0600"},
            {"path": f"{PKI}/server.crt", "owner": "h2-user", "content": "SERVER"},
            {"path": f"{PKI}/peer.key", "owner": "h2-user", "mode": "0600"},
            {"path": f"{PKI}/peer.crt", "owner": "h2-user", "content": "PEER"},
            {"path": f"{PKI}/client.key", "mode": "0600"},
            {"path": f"{PKI}/client.crt", "content": "CLIENT"},
            {"path": "/h2/etc/etcd.env", "group": "h2-group", "mode": "0640", "content": "settings"},
            {"path": "/etc/systemd/system/kv-h2.service", "content": "unit"},
        ],
        "secrets": {f"{PKI}/server.key": "KEY1", f"{PKI}/peer.key": "KEY2", f"{PKI}/client.key": "KEY3"},
        "renames": [],
        "certificates": [
            {**key_pair("server", "ca"), "names": ["10.0.0.2"]},
            {**key_pair("peer", "peer-ca"), "names": ["10.0.0.2"]},
            {**key_pair("client", "ca"), "usages": ["clientAuth"], "anonymous": True},
        ],
        "preflight": {
            "program": "/h2/bin/etcd",
            "user": "h2-user",
            "group": "h2-group",
            "settings_file": "/h2/etc/etcd.env",
            "service": "kv-h2",
            "wait_timeout": 91,
            "client_cert": f"{PKI}/client.crt",
            "client_key": f"{PKI}/client.key",
            "environment": {"ETCD_NAME": "n2"},
            "unit": "unit",
        },
        "always_test": False,
    }


def test_files_that_changed_since_the_start_are_tested_before_a_restart():
    run = cluster("restart")
    run.plan["restart"] = ["n2"]
    run.observed("h2")["service"]["unchanged_since_start"] = False
    assert record("change.stage", run.context("h2")).args("member_change")["always_test"] is True


def test_member_with_an_expired_ca_keeps_its_live_settings():
    state = renewing(cluster(), unusable=["n2"], restart_together=["n2"]).context("h2", certificates_only=True)
    assert arguments(record("change.stage_usable_certificates", state), "probes read_file", "h2") == {
        "path": "/h2/etc/etcd.env"
    }


def test_only_the_ca_bundles_are_activated_early():
    run = cluster()
    run.certificates["hosts"][1]["installs_ca"] = True
    args = arguments(record("change.activate_tls", run.context("h2")), "member_change commit", "h2")
    assert args == {**change_of("h2"), "only": [f"{PKI}/ca.crt", f"{PKI}/peer-ca.crt"]}


def test_renewed_certificates_must_be_accepted_before_and_served_after_activation():
    activation, commit = record("change.renew_certificates", cluster().context("h2", move={"host": "h2"})).calls
    assert (activation.label, commit.label) == ("member_change activate", "member_change commit")
    before = activation.args.pop("handshakes")["certificates"]
    after = commit.args.pop("handshakes")["certificates"]
    assert [certificate["accepted_by"] for certificate in before] == [OWN_URL, PEERS, OWN_URL]
    assert after[0] == {**key_pair("server", "ca"), "served_at": OWN_URL}
    leaves = [f"{PKI}/{kind}.{part}" for kind in ("server", "peer", "client") for part in ("key", "crt")]
    assert activation.args == {**change_of("h2"), "only": leaves}
    assert commit.args == {**change_of("h2"), "only": []}


@pytest.mark.parametrize(
    ("name", "entry_point", "function"),
    [
        ("change.commit_certificates", "main", "commit"),
        ("hosts.resume", "main", "resolve"),
        ("uninstall.begin", "uninstall", "resolve"),
    ],
)
def test_pending_change_is_ended_under_the_lease(name, entry_point, function):
    run = cluster(entry_point)
    run.observed("h2")["files"]["/h2/etc/change.json"] = "checksum"
    step = record(name, run.context("h2", change=change("/file")))
    assert arguments(step, f"member_change {function}", "h2") == change_of("h2")


def test_commit_writes_the_script_and_the_history_and_enables_the_unit():
    run = cluster(scripts={"kv-h2": "/h2/etcdctl.sh"})
    run.plan.update(has_moves=False, needs_completion=False)
    run.observed("h2")["history"]["record"] = None
    run.observed("h2")["service"]["enabled"] = False
    step = record("change.finish", run.context("h2", change=change("/file")))
    args = arguments(step, "member_change commit", "h2")
    assert [file["path"] for file in args.pop("live_files")] == ["/h2/etcdctl.sh"]
    assert args["history"].pop("record")["name"] == "orders"
    assert args == {**change_of("h2"), "history": {**data_of("h2"), "path": HISTORY}}
    assert step.args("member_service enable") == {"service": "kv-h2"}


def test_history_is_written_without_a_change():
    run = cluster()
    run.observed("h2")["history"]["record"] = None
    args = arguments(record("change.commit", run.context("h2")), "host_files", "h2")
    assert json.loads(args["files"][0].pop("content"))["cluster_id"] == "c1"
    assert args == {"directories": [{"path": "/var/lib/quorum-etcd"}], "files": [{"path": HISTORY}]}


def test_tls_is_verified_as_a_client_and_as_a_peer():
    assert arguments(record("change.verify_tls", cluster().context("h2")), "served_certificate", "h2") == {
        "certificates": [
            {**key_pair("client", "ca"), "accepted_by": OWN_URL},
            {**key_pair("peer", "peer-ca"), "accepted_by": PEERS},
        ],
        "listen_urls": ["https://h2.listen:2380"],
        "request_timeout": 7,
    }


def test_all_certificates_on_the_host_are_checked_before_a_move():
    run = cluster(**ON_HOSTS)
    run.moves(move("restart", 2))
    args = arguments(record("plan.check_host_certificates", run.context("h2")), "etcd_certificate_check", "h2")
    assert [files["key"] for files in args["certificates"]] == ["/ssl/server.key", "/ssl/peer.key", "/ssl/client.key"]
