# Copyright (c) 2026, the quorum.etcd founders
# GNU General Public License v3.0 or later (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""What a run may do to the other etcd instances on its hosts."""

import copy

import pytest
from ansible_collections.quorum.etcd.plugins.module_utils._core.role.existing import neighbors
from ansible_collections.quorum.etcd.plugins.module_utils._core.role.run.cluster_checks import check_plan_scope
from ansible_collections.quorum.etcd.plugins.module_utils._core.role.run.requests import planned_hosts

from tests.support.accepted_codes import all_codes_but
from tests.support.next_steps import arguments_in, playbook_step

from ..instances import NO_SUPERVISOR, POD, instance
from ..runs import DEFAULTS, Run, move

CODE, BINARY = "would_affect_other_etcd", "/usr/bin/etcd"


def other(unit="events", **fields):
    return instance(unit, **{"binary_paths": [BINARY], "started_by": [], **fields})


def planned(entry_point, *others, **options):
    run = Run(entry_point, neighbors=others, **{"upgrade_to": "3.7.3", "downgrade_to": "3.5.34", **options})
    action = entry_point if entry_point.endswith("grade") else "restart"
    run.moves(move(action, 1))
    run.plan[action] = ["n1"]
    return run


def outcome(run):
    """The refusals, and the number of lines about the host in the plan."""
    return [one.code for one in check_plan_scope(run.context())], len(planned_hosts(run.context())[0]["notes"])


@pytest.mark.parametrize("fields", [{}, {"running": False}, {"managed": True}, {"binary_paths": []}])
@pytest.mark.parametrize("source", ["archive", "package"])
@pytest.mark.parametrize("entry_point", ["upgrade", "downgrade"])
def test_a_shared_binary_is_replaced_only_with_consent(entry_point, source, fields):
    run = planned(entry_point, other(**fields), install_from=source)
    assert outcome(run) == ([CODE], 1)
    assert outcome(planned(entry_point, other(**fields), install_from=source, accept=[CODE])) == ([], 1)
    arguments = arguments_in(playbook_step(next(check_plan_scope(run.context()))), entry_point)[1::2]
    advised = dict(one.removeprefix("etcd_cluster_").split("=") for one in arguments)
    moved = planned(entry_point, other(**fields), **{"install_from": source, **advised})
    moved.observed()["version"] = None
    assert outcome(moved) == ([], 0)


def test_no_other_code_gives_that_consent():
    assert outcome(planned("upgrade", other(), accept=all_codes_but(CODE))) == ([CODE], 1)


def test_a_proxy_shares_the_binary_too():
    assert outcome(planned("upgrade", proxies={"proxy": [BINARY], "gateway": ["/opt/etcd"]})) == ([CODE], 1)


@pytest.mark.parametrize(
    ("fields", "options"),
    [
        ({"binary_paths": ["/opt/etcd"]}, {}),
        ({"binary_paths": [], "image": "etcd"}, {}),
        ({"flags": {"data-dir": DEFAULTS["data_dir"]}}, {}),
        ({}, {"install_from": "present"}),
        ({}, {"upgrade_to": "3.6.16"}),
    ],
)
def test_an_upgrade_that_replaces_no_other_binary_passes(fields, options):
    assert outcome(planned("upgrade", other(**fields), **options)) == ([], 0)


def test_the_installation_of_a_missing_binary_names_its_other_users():
    run = planned("main", other())
    assert outcome(run) == ([], 0)
    run.observed()["version"] = None
    assert outcome(run) == ([], 1)


@pytest.mark.parametrize(
    ("unit", "path", "kept"),
    [("events", "/opt/etcd", False), ("events", BINARY, True), ("etcd", "/opt/etcd", True)],
)
def test_a_package_stays_if_another_cluster_has_its_binary_or_its_unit(unit, path, kept):
    run = Run("uninstall", service="own", neighbors=[other(unit, binary_paths=[path])])
    assert neighbors.must_keep(run.context(), BINARY) is kept


@pytest.mark.parametrize(
    ("entry_point", "fields", "starts"),
    [
        ("restart", {"started_by": ["etcd.service"]}, True),
        ("restart", {"started_by": ["app.service"]}, True),
        ("restart", {"started_by": ["multi-user.target"]}, False),
        ("reboot", {}, True),
        ("reboot", {"enabled": False}, False),
    ],
)
def test_a_stopped_etcd_that_would_start_is_named_and_refused_if_it_would_drop_members(entry_point, fields, starts):
    for flags, codes in (({}, []), ({"force-new-cluster": "true"}, [CODE] * starts)):
        run = planned(entry_point, other(running=False, flags=flags, **fields))
        run.observed()["service"]["dependents"] = ["app.service"]
        assert outcome(run) == (codes, 1 + starts)


def test_a_reboot_names_the_other_members_and_keeps_their_quorum():
    run = planned("reboot", other(), other(supervisor=POD), other(supervisor=NO_SUPERVISOR, enabled=False))
    assert (outcome(run), neighbors.running_units(run.context())) == (([], 3), ["events.service"])
    run.of["h3"]["options"]["neighbors"] = [other(running=False)]
    assert outcome(run) == ([CODE], 3)
    run.of["h2"]["options"]["neighbors"] = [other(running=False)]
    assert outcome(run) == ([], 3)


@pytest.mark.parametrize(("size", "running", "codes"), [(2, 2, []), (2, 1, []), (4, 4, []), (4, 3, [CODE]), (4, 2, [])])
def test_a_reboot_is_refused_only_if_it_takes_the_last_vote_of_a_fault_tolerant_cluster(size, running, codes):
    run = planned("reboot", other())
    run.of["h4"] = copy.deepcopy(run.of["h3"])
    hosts = ["h1", "h2", "h3", "h4"]
    run.variables.update(groups={"etcd": hosts}, ansible_play_hosts_all=hosts)
    for index, host in enumerate(hosts):
        run.of[host]["options"]["neighbors"] = [other(running=index < running)] if index < size else []
    assert [refusal.code for refusal in neighbors.check_neighbors(run.context())] == codes


def test_a_shared_private_directory_is_not_suggested_again():
    shared = "/opt/quorum-etcd/etcd/bin"
    run = planned("upgrade", other(binary_paths=[f"{shared}/etcd"]), install_from="archive", program_dir=shared)
    (refusal,) = neighbors.check_neighbors(run.context())
    arguments = arguments_in(playbook_step(refusal), "upgrade")
    assert "etcd_cluster_program_dir=/opt/quorum-etcd/etcd/3.7.3/bin" in arguments
