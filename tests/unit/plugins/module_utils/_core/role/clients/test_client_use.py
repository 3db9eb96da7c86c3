# Copyright (c) 2026, the quorum.etcd founders
# GNU General Public License v3.0 or later (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""No run closes the last endpoint of a client's process, and `check` reports a process that lacks its files."""

from __future__ import annotations

import pytest
from ansible_collections.quorum.etcd.plugins.module_utils._core.role.clients import client_checks, clients
from ansible_collections.quorum.etcd.plugins.module_utils._core.role.clients.endpoints import client_endpoints
from ansible_collections.quorum.etcd.plugins.module_utils._core.role.run.cluster_checks import check_plan_scope

from tests.unit.plugins.module_utils._core.role.clients.test_clients import (
    ACCEPT,
    CURRENT,
    UNREACHABLE,
    codes,
    request,
    urls,
    with_clients,
)
from tests.unit.plugins.module_utils._core.role.runs import HOSTS, member, move

HTTPS = urls(1, 2, 3)
HTTP = [url.replace("https", "http") for url in HTTPS]
HANDOVER = {"handover": True}
FIRST = ["10.0.0.1:2379"]


def running(endpoints, kind="generic", changed_paths=(), **fields):
    """The state of a client with https files and one process."""
    process = {"pid": 7, "program": "app", "unit": "", "type": kind, "endpoints": endpoints, "connected": []}
    process.update({"has_own_endpoints": False, "has_old_ca": False, **fields})
    return {**CURRENT, "changed_paths": list(changed_paths), "endpoints": HTTPS, "processes": [process]}


def closing_http(*states, entry_point="main", serves=("http", "https"), hosts=HOSTS, **options):
    """The members on `hosts` advertise http, and the plan restarts them."""
    run = with_clients(entry_point, *states, **options)
    for number in (HOSTS.index(host) + 1 for host in hosts):
        listeners = ",".join(f"{scheme}://10.0.0.{number}:2379" for scheme in serves)
        run.host(f"h{number}")["changes"] = {"listen-client-urls": [listeners, "new"]}
        run.plan["members"][number - 1]["client_urls"] = [HTTP[number - 1]]
    run.moves(move("restart", 3))
    return run


def removing(*states, healthy=True):
    run = with_clients("replace", *states)
    run.plan["members"].append(member(9, healthy=healthy))
    run.moves(move("remove", 9))
    return run


def preflight(run):
    return codes(client_checks.client_preflight(run.context()))


def verified(run, **private):
    return codes(client_checks.check_clients_keep_endpoint(run.context(**private)))


def handed_over(run):
    return [(one["host"], one["force"]) for one in clients.client_updates(run.context(**HANDOVER))]


@pytest.mark.parametrize(
    ("state", "refused"),
    [
        (CURRENT, []),
        (running(HTTPS, "patroni"), []),
        (running(HTTP, "patroni", connected=FIRST), ACCEPT),
        (running([], "patroni"), ACCEPT),
        (running(HTTP, connected=FIRST), ACCEPT),
        (running([], connected=FIRST), ACCEPT),
        ({**CURRENT, "tls_problem": "no certificate"}, ACCEPT),
        (UNREACHABLE, ACCEPT),
    ],
)
def test_plaintext_closes_only_after_a_verified_handover(state, refused):
    run = closing_http(state)
    assert clients.needs_handover(run.context())
    assert preflight(run) == (ACCEPT if state is UNREACHABLE else [])
    assert verified(run, **HANDOVER) == refused
    assert verified(closing_http(state, accept=ACCEPT), **HANDOVER) == []


def test_a_handover_delivers_to_all_reloads_the_endangered_and_tests_the_handshake():
    run = closing_http(running(HTTP), running(HTTPS), {**CURRENT, "changed_paths": ["/p/etcd3.yml"]})
    assert handed_over(run) == [("cp1", True), ("pg", False)]
    run.shared.update(HANDOVER)
    assert request(run, 0)["certificate"]["accepted_by"] == HTTPS
    assert [bool(request(run, 0, type=kind)["processes"]["seconds"]) for kind in ("generic", "patroni")] == [
        True,
        False,
    ]


@pytest.mark.parametrize(("kind", "refused"), [("generic", []), ("patroni", ACCEPT)])
def test_an_interrupted_deploy_protects_the_last_plaintext_member(kind, refused):
    assert verified(closing_http(running(HTTP, kind, connected=FIRST), hosts=["h3"]), **HANDOVER) == refused
    assert preflight(closing_http(UNREACHABLE, hosts=["h3"])) == ACCEPT


@pytest.mark.parametrize(
    ("states", "refused"),
    [
        ([running(HTTPS)], []),
        ([running(HTTP)], ACCEPT),
        ([running(HTTP, changed_paths=["/k/client.env"])], []),
        ([running(HTTP, "patroni", ["/k/etcd3.yml"])], ACCEPT),
        ([CURRENT, CURRENT, running(HTTP, changed_paths=["/p/client.env"])], ACCEPT),
    ],
)
def test_check_mode_predicts_the_refusal(states, refused):
    run = closing_http(*states, check_mode=True)
    assert preflight(run) == refused
    assert not clients.needs_handover(run.context())


@pytest.mark.parametrize(("state", "refused"), [(running(HTTP), ACCEPT), (CURRENT, [])])
def test_endpoints_that_do_not_work_yet_are_not_handed_over(state, refused):
    run = closing_http(state, serves=["http"])
    assert (preflight(run), clients.needs_handover(run.context())) == (refused, False)


def test_the_last_original_member_is_not_removed():
    run = removing(running(urls(1, 9), changed_paths=["/k/client.env"]), UNREACHABLE, running(urls(8, 9), "patroni"))
    assert (preflight(run), handed_over(run), verified(run, **HANDOVER)) == ([], [("pg", True)], ACCEPT)
    assert client_endpoints(run.context(**HANDOVER)) == HTTPS
    assert not clients.needs_handover(removing(running(urls(1, 9)), UNREACHABLE).context())


@pytest.mark.parametrize(("endpoints", "refused"), [(urls(9), ACCEPT), ([], [])])
def test_a_repair_is_not_blocked_but_fails_afterwards_if_a_client_is_cut_off(endpoints, refused):
    run = removing(running(endpoints, "patroni"), healthy=False)
    assert (preflight(run), clients.needs_handover(run.context()), verified(run)) == ([], False, refused)


def test_remove_during_a_migration_leaves_plaintext_open():
    members = {"members": [member(1, client_urls=HTTP[:1])]}
    run = with_clients("remove", running(HTTP, "patroni"))
    assert verified(run, draining=True, status=members, removal=members) == []


@pytest.mark.parametrize(("entry_point", "refused"), [("upgrade", ACCEPT), ("restart", [])])
def test_an_upgrade_does_not_close_plaintext(entry_point, refused):
    assert codes(check_plan_scope(closing_http(entry_point=entry_point, upgrade_to="3.7.3").context())) == refused


@pytest.mark.parametrize(("kind", "refused"), [("kube_apiserver", ACCEPT), ("generic", ACCEPT), ("patroni", [])])
def test_a_rotation_waits_for_a_process_that_is_older_than_the_new_ca(kind, refused):
    run = with_clients("rotate_certificates", running(HTTPS, kind, has_old_ca=True), rotate_ca=True)
    run.ca["stage"] = "new_ca_trusted"
    assert codes(client_checks.check_clients_ready_for_rotation(run.context())) == refused


@pytest.mark.parametrize(
    ("state", "is_reported"),
    [
        (running(urls(1, 8, 9), "patroni"), False),
        (running(urls(8, 9), "patroni", connected=FIRST), True),
        (running(HTTP, "patroni"), True),
        (running([], "patroni"), True),
        (running(urls(8, 9), connected=FIRST), False),
        (running([], connected=FIRST, has_old_ca=True), False),
        (running(urls(1, 2), has_own_endpoints=True), True),
        (running(HTTPS, "kube_apiserver", has_own_endpoints=True), False),
        (running(HTTPS, "kube_apiserver", has_old_ca=True), True),
    ],
)
def test_a_process_without_its_files_is_reported(state, is_reported):
    findings = client_checks.client_findings(with_clients("check", state).context())
    assert ["api on cp1" in finding.message for finding in findings] == [True] * is_reported
    deploy = with_clients("main", state).context()
    assert bool(clients.client_phase(deploy)) is bool(client_checks.client_notes(deploy)) is is_reported


@pytest.mark.parametrize(
    ("first", "second", "count"),
    [(running(HTTP), running(HTTPS), 0), (running(HTTPS), running(HTTP, "patroni"), 1)],
)
def test_a_process_on_a_shared_host_is_judged_as_its_own_client(first, second, count):
    run = with_clients("check", first, CURRENT, second)
    run.variables["groups"]["pg"] = ["cp1"]
    assert len(client_checks.client_findings(run.context())) == count


def test_an_upgrade_that_closes_no_url_needs_no_consent():
    run = closing_http(entry_point="upgrade", upgrade_to="3.7.3", hosts=[])
    assert codes(client_checks.check_client_urls_stay_open(run.context())) == []


def test_a_restart_is_not_advised_while_the_files_are_outdated():
    run = with_clients("check", running(HTTP, changed_paths=["/k/client.env"]))
    (finding,) = client_checks.client_findings(run.context())
    assert "/k/client.env" in finding.message
