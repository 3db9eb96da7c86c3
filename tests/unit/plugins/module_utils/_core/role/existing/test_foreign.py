# Copyright (c) 2026, the quorum.etcd founders
# GNU General Public License v3.0 or later (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""The role's rules for a cluster that another tool manages, and for its adoption."""

from __future__ import annotations

import pytest
from ansible_collections.quorum.etcd.plugins.module_utils._core.options.entry_points import foreign_scope
from ansible_collections.quorum.etcd.plugins.module_utils._core.role.existing import adoption
from ansible_collections.quorum.etcd.plugins.module_utils._core.role.install import files
from ansible_collections.quorum.etcd.plugins.module_utils._core.role.install.job_configs import backup_config
from ansible_collections.quorum.etcd.plugins.module_utils._core.role.run import (
    cluster_checks,
    group,
    host_prerequisites,
    pending,
    requests,
)
from ansible_collections.quorum.etcd.plugins.module_utils._core.role.tls.certificates import (
    handshake_checks,
    required_certificates,
)

from tests.support.accepted_codes import all_codes_but
from tests.unit.plugins.module_utils._core.role.instances import POD, cas, instance, pem
from tests.unit.plugins.module_utils._core.role.runs import HOSTS, Run, move, summarized

NO_CLIENT = {"client": {"ca_cert": "/ssl/ca.pem", "client_cert": "", "client_key": ""}}
STATIC_POD = instance(supervisor=POD, image="example.org/etcd:3.6", binary="", files=[])


def codes(problems):
    return [getattr(problem, "code", "message") for problem in problems]


@pytest.mark.parametrize("entry_point", ["restart", "restore", "recover"])
def test_nothing_is_installed_or_staged(entry_point):
    run = Run(entry_point).discover(instance())
    run.observed()["version"] = None
    run.plan["restart"] = ["n1"]
    context = run.context()
    assert not any(rule(context) for rule in (pending.needs_staging, pending.needs_enabling, pending.changed_parts))
    assert not any(pending.installation(context))
    assert (context.desired["managed_jobs"], files.process_marks(context), required_certificates(context)) == (
        [],
        {},
        [],
    )


def test_discovered_values_are_not_validated():
    assert "etcd_cluster_data_dir" in foreign_scope("remove", ()).checked
    assert "etcd_cluster_data_dir" not in foreign_scope("remove", ["etcd_cluster_data_dir"]).checked
    assert "etcd_cluster_ca_dir" not in foreign_scope("restore", ()).checked


def test_paths_are_those_of_the_instance_unless_a_variable_is_set():
    found = instance(flags={"wal-dir": "/disk/log"}, binary="/opt/etcd-3.5")
    desired = Run("restore").discover(found).context().desired
    assert (desired["custom_wal_dir"], desired["binary"]) == ("/disk/log", "/opt/etcd-3.5")
    desired = Run("restore").discover(found, wal_dir="/w", program_dir="/p").context().desired
    assert (desired["custom_wal_dir"], desired["binary"]) == ("/w/wal", "/p/etcd")


def test_the_binary_of_a_pod_is_copied_unless_the_host_has_one():
    desired = Run("restore").discover(STATIC_POD).context().desired
    assert (desired["image"], desired["manifest"], desired["unit"]) == (STATIC_POD["image"], POD["name"], "")
    assert desired["binary"] == "/var/lib/quorum-etcd/example.org_etcd_3.6/etcd"
    assert Run("restore").discover(STATIC_POD, program_dir="/p").context().desired["image"] == ""


def test_a_query_uses_the_certificate_of_the_host_that_sends_it():
    run = Run("restart").discover(instance(), "h1", "h3").discover(instance(), "h2", host_client_cert="/h2.pem")
    run.host("h1")["running"] = False
    assert group.connection(run.context(), group.query_host(run.context()))["client_cert"] == "/h2.pem"
    assert group.connection(run.context(), "h1")["client_cert"] == "/ssl/admin.pem"


def test_the_password_stays_on_the_host_unless_it_is_given():
    run = Run("backup").discover(instance(password_file="/etc/etcd/etcd.pass"))
    assert backup_config(run.context())["connection"]["root_password_file"] == "/etc/etcd/etcd.pass"
    given = backup_config(run.context(root_password="secret"))["connection"]
    assert (given["password"], given["client_key"], "root_password_file" in given) == (
        "secret",
        "/ssl/admin-key.pem",
        False,
    )


def test_a_missing_client_certificate_matters_where_it_is_needed():
    run = Run("restart").discover(instance()).discover(instance(**NO_CLIENT), "h1")
    assert (group.query_host(run.context()), list(cluster_checks.check_reachable_hosts(run.context()))) == ("h2", [])
    assert [len(list(host_prerequisites.host_preflight(run.context(host)))) for host in HOSTS] == [1, 0, 0]
    assert [one["certificate"] for one in handshake_checks(run.context())] == ["/ssl/member.cert"]
    assert list(cluster_checks.check_reachable_hosts(run.discover(instance(**NO_CLIENT)).context()))


def test_a_member_needs_its_binary_and_valid_certificates():
    run = Run("restore").discover(instance())
    run.observed().update(version=None, expiring=[{"path": "/c", "days": days, "ca": False} for days in (-1, 3)])
    assert len(list(host_prerequisites.host_preflight(run.context()))) == 2


def test_a_partly_adopted_group_is_not_restarted():
    assert list(cluster_checks.cluster_preflight(Run("restart").discover(instance()).context())) == []
    assert len(list(cluster_checks.cluster_preflight(Run("restart").discover(instance(), "h2").context()))) == 1


@pytest.mark.parametrize("entry_point", ["restart", "adopt"])
def test_stopped_members_are_started_but_none_joins(entry_point):
    run = Run(entry_point).discover(instance())
    run.plan.update(plan=[move("start", 1), move("restart", 2)], sequence=[move("restart", 2)])
    assert list(cluster_checks.check_plan_scope(run.context())) == []
    run.moves(move("start", 1), move("promote", 1))
    assert len(list(cluster_checks.check_plan_scope(run.context()))) == 1


def test_a_restart_lists_what_was_edited_since_the_last_start():
    edited = instance(next_settings={**instance()["settings"], "log-level": "warn"})
    assert requests.planned_hosts(Run("restart").discover(edited).context())[0]["changes"] == {
        "log-level": [None, "warn"]
    }


@pytest.mark.parametrize(("entry_point", "is_listed"), [("main", True), ("upgrade", True), ("restart", False)])
def test_settings_are_listed_only_if_the_run_applies_them(entry_point, is_listed):
    run = Run(entry_point, upgrade_to="3.6.16")
    run.host()["changes"] = {"log-level": [None, "warn"]}
    assert bool(requests.planned_hosts(run.context())[0]["changes"]) is is_listed


@pytest.mark.parametrize(("found", "names_manifest"), [(instance(), False), (STATIC_POD, True)])
def test_a_removal_says_where_the_manifest_is(found, names_manifest):
    text = str(summarized(Run("remove", member="n3").discover(found).context(removal={"members": [], "changed": True})))
    assert ("/manifests/.etcd.yaml.stopped" in text) is names_manifest


@pytest.mark.parametrize(
    ("accept", "expected"),
    [([], ["unclaimed_data"]), (all_codes_but("unclaimed_data"), ["unclaimed_data"]), (["unclaimed_data"], [])],
)
def test_no_cluster_is_created_beside_other_data(accept, expected):
    run = Run(accept=accept)
    run.plan["bootstrap"] = ["n1", "n2", "n3"]
    assert list(cluster_checks.check_plan_scope(run.context())) == []
    run.of["h2"]["options"]["other_data"] = ["/var/lib/etcd"]
    assert codes(cluster_checks.check_plan_scope(run.context())) == expected


@pytest.mark.parametrize(
    ("old", "new", "expected"),
    [
        (pem("A"), pem("B", "A"), set()),
        ("", pem("B"), set()),
        (pem("A"), pem("B"), {"ca_lost"}),
        (pem("A"), "", {"ca_lost"}),
        (pem("A", "B"), pem("A"), {"would_drop_settings"}),
    ],
)
def test_a_member_that_is_taken_over_keeps_its_cas(old, new, expected):
    run = Run().discover(instance(cas=cas(text=old)))
    run.ca["bundles"] = {"ca": new, "peer-ca": new}
    assert set(codes(host_prerequisites.host_preflight(run.context()))) == expected


def without_cas(found):
    run = Run("adopt").discover(found)
    run.ca.update(exists=False, keys={})
    return run


def test_a_ca_key_comes_from_any_host_that_has_it():
    run = without_cas(instance(cas=cas(key=""))).discover(instance(), "h2")
    assert [(one["host"], one["key"]) for one in adoption.ca_imports(run.context())] == [("h2", "/ssl/ca-key.pem")] * 2
    assert [*adoption.adoptable_group(run.context()), *adoption.check_trusted_cas(run.context())] == []
    run.ca["exists"] = True
    assert adoption.ca_imports(run.context()) == []


def test_a_missing_ca_key_must_be_put_into_the_ca_directory():
    run = without_cas(instance(cas=cas(key="")))
    assert codes(adoption.adoptable_group(run.context())) == ["not_adoptable"]
    run.ca["keys"] = {"ca": "plain", "peer-ca": "vault"}
    assert list(adoption.adoptable_group(run.context())) == []


def test_every_host_needs_a_member_to_adopt():
    run = Run("adopt").discover(instance(), "h1")
    assert list(adoption.adoptable_group(run.context())) == []
    run.of["h3"]["options"]["is_deployed"] = False
    assert codes(adoption.adoptable_group(run.context())) == ["not_adoptable"]


def saved(hosts, **values):
    """The variables of the group and of each host. The value None is the role's default."""
    run = Run("adopt")
    run.variables["groups"]["etcd"] = list(hosts)
    for index, host in enumerate(hosts):
        adopted = {name: {"value": each[index], "is_default": each[index] is None} for name, each in values.items()}
        run.of[host]["options"]["adopted"] = adopted
    found = adoption.saved_variables(run.context())
    scopes = (found["groups"]["etcd"], *found["hosts"].values())
    return [{name.removeprefix("etcd_cluster_"): value for name, value in scope.items()} for scope in scopes]


def test_shared_values_are_saved_for_the_group_and_the_rest_for_each_host():
    values = {"data_dir": "ddd", "member_name": ["a", None, "c"], "settings": [1, None, 1], "tls": [None] * 3}
    assert saved(HOSTS, **values) == [
        {"data_dir": "d", "settings": 1},
        {"member_name": "a"},
        {"settings": None},
        {"member_name": "c"},
    ]


def test_the_identity_of_a_single_member_is_not_saved_for_the_group():
    assert saved(["h1"], data_dir="d", address="a") == [{"data_dir": "d"}, {"address": "a"}]


def test_the_summary_of_an_adoption_names_what_to_keep():
    text = str(summarized(Run("adopt").context(saved={"files": ["/inventory/group_vars/etcd.yml"]}))["back_up"])
    assert ["/inventory/group_vars/etcd.yml" in text, "/ca" in text] == [True, True]
    assert "/" not in str(summarized(Run("adopt", tls=False).context())["back_up"])
