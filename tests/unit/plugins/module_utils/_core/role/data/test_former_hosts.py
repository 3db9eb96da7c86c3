# Copyright (c) 2026, the quorum.etcd founders
# GNU General Public License v3.0 or later (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Which host leaves, which of its files are deleted, and when it may return with old certificates."""

import pytest
from ansible_collections.quorum.etcd.plugins.module_utils._core.role.data import former_hosts
from ansible_collections.quorum.etcd.plugins.module_utils._core.role.report.outcomes import summary_notes
from ansible_collections.quorum.etcd.plugins.module_utils._core.role.run.group import query_host

from tests.unit.plugins.module_utils._core.role.data.test_disposal import data
from tests.unit.plugins.module_utils._core.role.instances import instance, unknown
from tests.unit.plugins.module_utils._core.role.runs import HOSTS, PKI, Run, member, move

FLAGS = {
    "name": "n4",
    "data-dir": "/var/lib/etcd/data",
    "key-file": f"{PKI}/server.key",
    "initial-advertise-peer-urls": "https://10.0.0.4:2380",
}
OWN = instance(flags=FLAGS, managed=True, problem="")


def leaving(operation, name, *others, **options):
    run = Run(operation, member=name, **options)
    run.plan["members"].append(member(4))
    run.shared["status"] = run.plan
    run.variables["groups"]["all"] = [*HOSTS, *others]
    return run


@pytest.mark.parametrize(
    ("operation", "name", "other", "host"),
    [
        ("remove", "n3", "n3", "h3"),
        ("remove", "0xA3", "web", "h3"),
        ("remove", "n9", "n9", "n9"),
        ("replace", "n3", "n3", ""),
        ("replace", "n4", "web", ""),
        ("replace", "n4", "n4.example.org", "n4.example.org"),
        ("replace", "n4", "10.0.0.4", "10.0.0.4"),
    ],
)
def test_the_host_that_leaves(operation, name, other, host):
    state = leaving(operation, name, other).context()
    assert former_hosts.leaving_host(state) == host
    assert bool(former_hosts.plan_text(state)) == bool(host and operation == "replace")


def test_a_limit_excludes_hosts_outside_the_group():
    run = leaving("replace", "n4", "n4")
    run.variables["ansible_limit"] = "etcd"
    assert former_hosts.leaving_host(run.context()) == ""


@pytest.mark.parametrize(
    ("host", "flags", "cluster_id", "member_id", "expected"),
    [
        ("h3", {}, "c1", "a4", True),
        ("h3", {}, "c2", "a4", False),
        ("n4", {}, "c1", "a4", True),
        ("n4", {}, "c1", "a2", False),
        ("n4", {}, None, None, True),
        ("n4", {"initial-advertise-peer-urls": "https://10.0.1.4:2380"}, None, None, False),
        ("n4", {"data-dir": "/other"}, "c1", "a4", False),
        ("n4", {"key-file": "/other/server.key"}, "c1", "a4", False),
    ],
)
def test_only_the_removed_members_host_is_cleaned(host, flags, cluster_id, member_id, expected):
    own, found = instance(flags={**FLAGS, **flags}), data(cluster_id=cluster_id, member_id=member_id)
    assert former_hosts.belongs_to_removed_member(leaving("replace", "n4").context(), host, own, found) == expected


@pytest.mark.parametrize(
    ("instances", "options", "counts"),
    [
        ([OWN, instance("events", problem="")], {}, (8, 0)),
        ([OWN], {"certificates": "given"}, (8, 0)),
        ([OWN], {"certificates": "host"}, (0, 0)),
        ([instance(flags=FLAGS)], {}, (0, 0)),
        ([OWN, instance("events", FLAGS, problem="")], {}, (0, 8)),
        ([OWN, unknown("events")], {}, (0, 8)),
        ([OWN], {"clients": [{"name": "app", "hosts": ["h3"], "dest": PKI}]}, (5, 3)),
    ],
)
def test_tls_files_of_others_are_kept(instances, options, counts):
    state = leaving("remove", "n3", **options).context("h3")
    assert tuple(map(len, former_hosts.tls_files(state, "h3", {"instances": instances, "unknown": []}))) == counts


def test_only_the_roles_timers_are_removed():
    run, found = leaving("remove", "n3"), {"backup_units": ["/lib/systemd/system/etcd-backup.timer"]}
    run.observed("h3")["jobs"] = {"maintain": {"active": True}}
    names = [{job["name"] for job in former_hosts.own_jobs(run.context("h3"), host, found)} for host in ("h3", "n4")]
    assert names == [{"maintain"}, {"archive", "maintain", "metrics"}]


@pytest.mark.parametrize(
    ("retired", "word"),
    [({"host": "n4", "deleted": ["/a"], "remaining": ["/shared.key"]}, "/shared.key"), (None, "quorum.etcd.remove")],
)
def test_remaining_secrets_are_reported(retired, word):
    state = leaving("remove", "n4").context(retired=retired, removal={"changed": True, "members": []})
    assert any(word in text for _kind, text in summary_notes(state))


@pytest.mark.parametrize(
    ("operation", "refused", "expected"),
    [("main", ["n3"], True), ("main", ["n2", "n3"], False), ("restart", ["n3"], False)],
)
def test_certificates_count_as_outdated_only_if_the_running_members_trust_the_cas(operation, refused, expected):
    run = Run(operation)
    for host in HOSTS:
        run.observed(host)["contents"] = {f"{PKI}/ca.crt": "CA"}
    assert former_hosts.may_be_former(run.context(), refused) == expected
    assert former_hosts.without_certificates(run.observed())["contents"] == {}


@pytest.mark.parametrize(
    ("member_id", "healthy", "moves", "codes"),
    [("old", 2, [], []), ("old", 1, [], ["ca_lost"]), ("a1", 2, [], ["ca_lost"]), ("a1", 2, [move("remove", 1)], [])],
)
def test_the_cluster_must_confirm_that_the_host_is_no_member(member_id, healthy, moves, codes):
    run = Run()
    run.moves(*moves)
    run.certificates["former"] = {"n1": ["ca_lost", "message", "next step"]}
    run.host()["data_dir"]["member_id"], run.plan["quorum"]["healthy"] = member_id, healthy
    assert [one.code for one in former_hosts.check_former(run.context())] == codes
    assert query_host(run.context()) == "h2"


def test_half_of_the_running_members_confirm_the_cas():
    run = Run()
    run.host("h3")["running"] = False
    run.observed("h1")["contents"] = {f"{PKI}/ca.crt": "CA"}
    assert former_hosts.may_be_former(run.context(), ["n2"])


def test_a_host_outside_the_group_of_another_tools_cluster_is_left_alone():
    assert former_hosts.leaving_host(leaving("remove", "n4", "n4").discover(instance()).context()) == ""


def test_a_host_without_data_is_matched_by_its_member_name():
    run = leaving("remove", "0xa3")
    run.make_new("h3")
    assert former_hosts.hosts_in_group(run.context()) == ["h3"]
