# Copyright (c) 2026, the quorum.etcd founders
# GNU General Public License v3.0 or later (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Each cause gets its code, and its next step repairs the cluster. The tests share one cluster."""

from __future__ import annotations

import json
import re

import pytest

from etcd_testbed import waiting
from tests.integration.playbooks import incidents
from tests.integration.playbooks.deployment import NAMES, codes
from tests.integration.playbooks.incidents import (
    BINARY,
    MEMBER,
    PKI,
    REMOVE_DROP_INS,
    START,
    STOP,
    drop_in,
    fails_after,
    until,
)
from tests.support.ansible_playbook import run
from tests.support.findings import cause_in, evidence_of, failures_in, findings_in
from tests.support.next_steps import arguments_in, step_of

pytestmark = [pytest.mark.slow, pytest.mark.expensive, pytest.mark.timeout(900)]

SETTINGS = "/etc/etcd/etcd.env"
SQUAT = "systemd-run --unit=squatter --socket-property=ListenStream=2380 sleep 600"
# The fault, a part of its evidence, and the repair that the next step describes in words.
FAILED_STARTS = {
    "port_in_use": (SQUAT, ":2380", "systemctl stop squatter.socket squatter.service"),
    "invalid_settings": (f"echo ETCD_MAX_WALS=many >> {SETTINGS}", "ETCD_MAX_WALS", f"sed -i /=many/d {SETTINGS}"),
    "certificate_unusable": (f"cp {PKI}/server.key {PKI}/peer.key", f"{PKI}/peer.crt", "true"),
    "cause_unknown": (
        f"printf '#!/bin/sh\\necho panic: a new bug; sleep 0.2; exit 2' > {BINARY}",
        "panic: a new bug",
        f"install /usr/bin/etcd {BINARY}",
    ),
}


@pytest.fixture(scope="module")
def shared(tmp_path_factory):
    with incidents.site_with_keys(tmp_path_factory.mktemp("diagnosis")) as made:
        yield made


@pytest.fixture
def site(shared):
    yield shared
    shared.assert_intact()


def test_a_stopped_majority(site):
    site.shell(STOP, ["n1", "n2"])
    assert site.follow(site.cause("member_stopped", "n1", "n2")) == ["deploy"]


def test_a_masked_unit(site):
    site.shell(f"{STOP}; rm /etc/systemd/system/etcd.service; systemctl mask etcd", ["n2"])
    assert site.follow(site.cause("unit_masked", "n2")) == ["systemctl", "deploy"]


def test_too_little_memory(site):
    site.shell(fails_after(drop_in("LimitAS=4G")), ["n2"])
    cause = site.cause("out_of_memory", "n2")
    site.shell(REMOVE_DROP_INS, ["n2"])
    assert site.follow(cause) == ["deploy"]


def test_a_frozen_process(site):
    site.shell("systemctl kill --signal=STOP etcd", ["n1"])
    assert site.follow(site.cause("member_frozen", "n1")) == ["kill"]


@pytest.mark.parametrize("code", FAILED_STARTS)
def test_a_failed_start(site, code):
    fault, evidence, repair = FAILED_STARTS[code]
    site.shell(fails_after(fault), ["n1"])
    cause = site.cause(code, "n1")
    assert evidence in evidence_of(cause)
    site.shell(repair, ["n1"])
    assert site.follow(cause) == ["deploy"]


def test_a_locked_database(site):
    lock = f"systemd-run --unit=holder flock {MEMBER}/snap/db sleep 600"
    site.shell(f"{STOP}; {lock}; {until(f'! flock --nonblock {MEMBER}/snap/db true')}; {START}", ["n2"])
    site.shell(until("journalctl --unit etcd --lines 3 | grep flocked"), ["n2"])
    cause = site.cause("data_in_use", "n2")
    site.shell("systemctl stop holder", ["n2"])
    assert site.follow(cause) == ["deploy"]


def test_a_host_clock_that_is_ahead(site):
    """Only Python's, because containers share the system clock."""
    path = "$(python3 -c 'import sitecustomize; print(sitecustomize.__file__)')"
    site.shell(f"echo 'import time; time.time = lambda now=time.time: now() + 600' >> {path}", ["n3"])
    found = findings_in(site.run("status"))
    site.shell(f"sed -i '$d' {path}", ["n3"])
    assert [one["member"] for one in found if one["code"] == "clock_skew"] == ["n3"]


def test_a_play_gets_the_findings(site):
    def role(entry_point):
        return {"include_role": {"name": "quorum.etcd.etcd_cluster", "tasks_from": entry_point}}

    def show(variable):
        return {"name": "Code", "debug": {"msg": f"{{{{ {variable}.findings[0].code }}}}"}}

    def shown(*tasks):
        play = site.folder / "play.yml"
        play.write_text(json.dumps([{"hosts": "etcd", "become": True, "gather_facts": False, "tasks": tasks}]))
        ended = run(["-i", str(site.folder / "hosts.yml"), str(play)], site.folder)
        return [task.result["msg"] for task in ended if task.name == "Code" and task.host == "n1"]

    own = show("etcd_cluster_diagnosis")
    site.shell(STOP, ["n3"])
    found = shown({"block": [role("check")], "rescue": [own]})
    found += shown(role("status"), own, {"block": [role("restart")], "rescue": [show("ansible_failed_result")]})
    site.shell(START, ["n3"])
    assert found == ["member_stopped"] * 3


def test_a_binary_older_than_the_data(site):
    site.copy_release("3.5", "n2", "/root")
    site.shell(fails_after(f"install /root/etcd {BINARY}"), ["n2"])
    cause = site.cause("version_incompatible", "n2")
    site.shell(f"install /usr/bin/etcd {BINARY}", ["n2"])
    assert site.follow(cause) == ["deploy"]


def test_a_database_that_cannot_be_opened(site):
    site.shell(f"{STOP}; mv {MEMBER}/snap/db /root/db; mkdir {MEMBER}/snap/db", ["n1"])
    cause = site.cause("inspection_failed", "n1")
    site.shell(f"rmdir {MEMBER}/snap/db; mv /root/db {MEMBER}/snap/db; {START}", ["n1"])
    assert f"{MEMBER}/snap/db" in evidence_of(cause)
    assert site.follow(cause) == []


def test_a_changed_inventory_or_a_limit_is_no_damage(site):
    ports = {"client_port": 3379, "peer_port": 3380}
    runs = {
        "host_not_inspected": site.run("check", "--limit", "n2"),
        "wal_dir_changed": site.run("status", wal_dir="/var/lib/etcd-wal"),
        "data_dir_changed": site.run("status", data_dir="/srv/etcd", config_dir="/etc/other"),
        "peer_urls_differ": site.run("check", **ports),
    }
    assert failures_in(runs["host_not_inspected"]) == []
    for code, tasks in runs.items():
        assert findings_in(tasks)[0]["code"] == code
        assert {command for one in findings_in(tasks) for command in site.follow(one)} <= {"status"}


def test_data_that_was_put_back_after_a_failure(site):
    site.shell(f"{STOP}; cp -a {MEMBER} /root/good", ["n2"])
    site.shell(f"{fails_after(incidents.DAMAGE_WAL)}; {STOP}; rm -r {MEMBER}; mv /root/good {MEMBER}", ["n2"])
    assert site.follow(site.cause("member_stopped", "n2")) == ["deploy"]


def test_a_playbook_that_would_refuse_is_not_offered(site):
    site.shell(f"{STOP}; {drop_in('Environment=ETCD_MAX_WALS=9')}", ["n2"])
    assert site.follow(site.cause("member_stopped", "n2")) == ["systemctl"]
    site.shell(f"{REMOVE_DROP_INS}; systemctl restart etcd", ["n2"])


def test_a_damaged_wal(site):
    site.shell(fails_after(incidents.DAMAGE_WAL), ["n2"])
    cause = site.cause("data_damaged", "n2")
    for playbook in ("check", "deploy"):
        cause_in([task for task in site.run(playbook) if task.outcome == "failed"], "data_damaged", "n2")
    assert site.follow(cause) == ["replace"]
    assert site.failures("check") == []


def test_a_reverted_disk(site):
    site.shell(f"{STOP}; cp -a {MEMBER} /root/old; systemctl start etcd", ["n1"])
    site.write_keys()
    site.shell(fails_after(f"rm -r {MEMBER}; mv /root/old {MEMBER}"), ["n1"])
    assert site.follow(site.cause("data_outdated", "n1")) == ["replace"]


def test_lost_data_and_a_failed_join(site):
    site.shell(fails_after(f"rm -r {MEMBER}"), ["n3"])
    cause = site.cause("data_lost", "n3")
    with site.firewall("n3", "OUTPUT -p tcp --dport 2380 -m owner --uid-owner etcd -j REJECT"):
        cause_in(site.run("replace", *arguments_in(cause["next_step"], "replace")), "join_failed", "n3")
    assert site.follow(cause) == ["replace"]


def test_a_removed_member(site):
    member_id = next(one["ID"] for one in site.cluster.member_list() if one["name"] == "n1")
    other = site.cluster.gateway_of(site.cluster.endpoints[1])
    waiting.for_answer("the removal", lambda: other.member_remove(member_id))
    site.shell(until("! pgrep -x etcd"), ["n1"])
    assert site.follow(site.cause("member_removed", "n1")) == ["deploy"]


def test_dropped_peer_traffic(site):
    with site.firewall("n3", "INPUT -i eth0 -p tcp --dport 2380 -j DROP"):
        cause = site.cause("peer_unreachable", "n3")
        failed = [task for task in site.run("deploy", wait_timeout=10) if task.outcome == "failed"]
    assert [line.split()[0] for line in cause["evidence"] if f"{site.address('n3')}:2380" in line] == ["n1", "n2"]
    cause_in(failed, "peer_unreachable", "n3")
    assert not any("peer.crt" in task.result["msg"] for task in failed), failed


def test_a_wrong_clock(site):
    site.set_clock("n2", 30)
    site.shell(until("journalctl --unit etcd | grep -q 'clock drift'"), ["n2"])
    found = findings_in(site.run("status"))
    site.set_clock("n2", 0)
    assert "clock_skew" in [one["code"] for one in found]


def test_a_new_address(site):
    ids = {one["ID"] for one in site.cluster.member_list()}
    site.change_addresses(["n1"])
    assert site.follow(site.cause("address_changed", "n1")) == ["deploy"]
    assert {one["ID"] for one in site.cluster.member_list()} == ids


def recover(site, cause):
    """The first run names the survivor. Returns its name."""
    arguments = arguments_in(cause["next_step"], "recover")
    refused = site.failures("recover", *arguments)
    assert codes(refused) == {"recovery_unconfirmed"}, refused
    confirmation = re.search(r"etcd_cluster_recover_from=(\w+)", step_of(refused[0]))
    assert site.failures("recover", *arguments, "-e", confirmation[0]) == []
    return confirmation[1]


def test_new_addresses_on_all_hosts(site):
    site.shell(STOP)
    site.change_addresses(NAMES)
    site.shell(START)
    recover(site, site.cause("address_changed", *NAMES))


def test_two_damaged_databases(site):
    site.shell(fails_after(incidents.ZERO_DATABASE), ["n1"])
    site.shell(fails_after(incidents.ZERO_KEY_PAGES), ["n2"])
    site.shell(f"{STOP}; {START}", ["n3"])
    assert recover(site, site.cause("data_damaged", "n1", "n2")) == "n3"


def test_only_damaged_databases(site, tmp_path):
    assert site.failures("backup", backup_dir=str(tmp_path)) == []
    (backup,) = tmp_path.rglob("*.db")
    site.shell(fails_after(incidents.ZERO_DATABASE))
    cause = site.cause("data_damaged", *NAMES)
    arguments = [one.replace("FILE", str(backup)) for one in arguments_in(cause["next_step"], "restore")]
    (refused,) = site.failures("restore", *arguments)
    assert site.failures("restore", *arguments, *arguments_in(step_of(refused))) == []
    assert failures_in(site.run("check")) == []
