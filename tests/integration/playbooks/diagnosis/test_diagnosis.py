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
from tests.integration.playbooks.deployment import NAMES
from tests.integration.playbooks.incidents import (
    BINARY,
    MEMBER,
    PKI,
    REMOVE_DROP_INS,
    START,
    STOP,
    assert_intact,
    cause_of,
    change_addresses,
    drop_in,
    fails_after,
    follow,
    set_clock,
    until,
    write_keys,
)
from tests.support.ansible_playbook import run
from tests.support.findings import cause_in, evidence_of, failures_in, findings_in
from tests.support.next_steps import arguments_in, step_of
from tests.support.site import codes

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
    assert_intact(shared)


def test_a_stopped_majority(site):
    site.on_all(STOP, ["n1", "n2"])
    assert follow(site, cause_of(site, "member_stopped", "n1", "n2")) == ["deploy"]


def test_a_masked_unit(site):
    site.shell("n2", f"{STOP}; rm /etc/systemd/system/etcd.service; systemctl mask etcd")
    assert follow(site, cause_of(site, "unit_masked", "n2")) == ["systemctl", "deploy"]


def test_too_little_memory(site):
    site.shell("n2", fails_after(drop_in("LimitAS=4G")))
    cause = cause_of(site, "out_of_memory", "n2")
    site.shell("n2", REMOVE_DROP_INS)
    assert follow(site, cause) == ["deploy"]


def test_a_frozen_process(site):
    site.shell("n1", "systemctl kill --signal=STOP etcd")
    assert follow(site, cause_of(site, "member_frozen", "n1")) == ["kill"]


@pytest.mark.parametrize("code", FAILED_STARTS)
def test_a_failed_start(site, code):
    fault, evidence, repair = FAILED_STARTS[code]
    site.shell("n1", fails_after(fault))
    cause = cause_of(site, code, "n1")
    assert evidence in evidence_of(cause)
    site.shell("n1", repair)
    assert follow(site, cause) == ["deploy"]


def test_a_locked_database(site):
    lock = f"systemd-run --unit=holder flock {MEMBER}/snap/db sleep 600"
    site.shell("n2", f"{STOP}; {lock}; {until(f'! flock --nonblock {MEMBER}/snap/db true')}; {START}")
    site.shell("n2", until("journalctl --unit etcd --lines 3 | grep flocked"))
    cause = cause_of(site, "data_in_use", "n2")
    site.shell("n2", "systemctl stop holder")
    assert follow(site, cause) == ["deploy"]


def test_a_host_clock_that_is_ahead(site):
    """Only Python's, because containers share the system clock."""
    path = "$(python3 -c 'import sitecustomize; print(sitecustomize.__file__)')"
    site.shell("n3", f"echo 'import time; time.time = lambda now=time.time: now() + 600' >> {path}")
    found = findings_in(site.run("status"))
    site.shell("n3", f"sed -i '$d' {path}")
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
    site.shell("n3", STOP)
    found = shown({"block": [role("check")], "rescue": [own]})
    found += shown(role("status"), own, {"block": [role("restart")], "rescue": [show("ansible_failed_result")]})
    site.shell("n3", START)
    assert found == ["member_stopped"] * 3


def test_a_binary_older_than_the_data(site):
    site.copy_release("3.5", "n2", "/root")
    site.shell("n2", fails_after(f"install /root/etcd {BINARY}"))
    cause = cause_of(site, "version_incompatible", "n2")
    site.shell("n2", f"install /usr/bin/etcd {BINARY}")
    assert follow(site, cause) == ["deploy"]


def test_a_database_that_cannot_be_opened(site):
    site.shell("n1", f"{STOP}; mv {MEMBER}/snap/db /root/db; mkdir {MEMBER}/snap/db")
    cause = cause_of(site, "inspection_failed", "n1")
    site.shell("n1", f"rmdir {MEMBER}/snap/db; mv /root/db {MEMBER}/snap/db; {START}")
    assert f"{MEMBER}/snap/db" in evidence_of(cause)
    assert follow(site, cause) == []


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
        assert {command for one in findings_in(tasks) for command in follow(site, one)} <= {"status"}


def test_data_that_was_put_back_after_a_failure(site):
    site.shell("n2", f"{STOP}; cp -a {MEMBER} /root/good")
    site.shell("n2", f"{fails_after(incidents.DAMAGE_WAL)}; {STOP}; rm -r {MEMBER}; mv /root/good {MEMBER}")
    assert follow(site, cause_of(site, "member_stopped", "n2")) == ["deploy"]


def test_a_playbook_that_would_refuse_is_not_offered(site):
    site.shell("n2", f"{STOP}; {drop_in('Environment=ETCD_MAX_WALS=9')}")
    assert follow(site, cause_of(site, "member_stopped", "n2")) == ["systemctl"]
    site.shell("n2", f"{REMOVE_DROP_INS}; systemctl restart etcd")


def test_a_damaged_wal(site):
    site.shell("n2", fails_after(incidents.DAMAGE_WAL))
    cause = cause_of(site, "data_damaged", "n2")
    for playbook in ("check", "deploy"):
        cause_in([task for task in site.run(playbook) if task.outcome == "failed"], "data_damaged", "n2")
    assert follow(site, cause) == ["replace"]
    assert site.failures("check") == []


def test_a_reverted_disk(site):
    site.shell("n1", f"{STOP}; cp -a {MEMBER} /root/old; systemctl start etcd")
    write_keys(site)
    site.shell("n1", fails_after(f"rm -r {MEMBER}; mv /root/old {MEMBER}"))
    assert follow(site, cause_of(site, "data_outdated", "n1")) == ["replace"]


def test_lost_data_and_a_failed_join(site):
    site.shell("n3", fails_after(f"rm -r {MEMBER}"))
    cause = cause_of(site, "data_lost", "n3")
    with site.firewall("n3", "OUTPUT -p tcp --dport 2380 -m owner --uid-owner etcd -j REJECT"):
        cause_in(site.run("replace", *arguments_in(cause["next_step"], "replace")), "join_failed", "n3")
    assert follow(site, cause) == ["replace"]


def test_a_removed_member(site):
    member_id = next(one["ID"] for one in site.cluster.member_list() if one["name"] == "n1")
    other = site.cluster.gateway_of(site.cluster.endpoints[1])
    waiting.for_answer("the removal", lambda: other.member_remove(member_id))
    site.shell("n1", until("! pgrep -x etcd"))
    assert follow(site, cause_of(site, "member_removed", "n1")) == ["deploy"]


def test_dropped_peer_traffic(site):
    with site.firewall("n3", "INPUT -i eth0 -p tcp --dport 2380 -j DROP"):
        cause = cause_of(site, "peer_unreachable", "n3")
        failed = [task for task in site.run("deploy", wait_timeout=10) if task.outcome == "failed"]
    assert [line.split()[0] for line in cause["evidence"] if f"{site.address('n3')}:2380" in line] == ["n1", "n2"]
    cause_in(failed, "peer_unreachable", "n3")
    assert not any("peer.crt" in task.result["msg"] for task in failed), failed


def test_a_wrong_clock(site):
    set_clock(site, "n2", 30)
    site.shell("n2", until("journalctl --unit etcd | grep -q 'clock drift'"))
    found = findings_in(site.run("status"))
    set_clock(site, "n2", 0)
    assert "clock_skew" in [one["code"] for one in found]


def test_a_new_address(site):
    ids = {one["ID"] for one in site.cluster.member_list()}
    change_addresses(site, ["n1"])
    assert follow(site, cause_of(site, "address_changed", "n1")) == ["deploy"]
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
    site.on_all(STOP)
    change_addresses(site, NAMES)
    site.on_all(START)
    recover(site, cause_of(site, "address_changed", *NAMES))


def test_two_damaged_databases(site):
    site.shell("n1", fails_after(incidents.ZERO_DATABASE))
    site.shell("n2", fails_after(incidents.ZERO_KEY_PAGES))
    site.shell("n3", f"{STOP}; {START}")
    assert recover(site, cause_of(site, "data_damaged", "n1", "n2")) == "n3"


def test_only_damaged_databases(site, tmp_path):
    assert site.failures("backup", backup_dir=str(tmp_path)) == []
    (backup,) = tmp_path.rglob("*.db")
    site.on_all(fails_after(incidents.ZERO_DATABASE))
    cause = cause_of(site, "data_damaged", *NAMES)
    arguments = [one.replace("FILE", str(backup)) for one in arguments_in(cause["next_step"], "restore")]
    (refused,) = site.failures("restore", *arguments)
    assert site.failures("restore", *arguments, *arguments_in(step_of(refused))) == []
    assert failures_in(site.run("check")) == []
