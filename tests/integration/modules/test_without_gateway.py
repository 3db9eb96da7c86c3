# Copyright (c) 2026, the quorum.etcd founders
# GNU General Public License v3.0 or later (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""`transport: auto` where only gRPC works, on a host without etcd3 and grpcio."""

from __future__ import annotations

import base64
import contextlib
import json
import subprocess
import sys
from collections.abc import Callable, Iterator
from pathlib import Path
from typing import Any

import pytest
import trustme
from ansible_collections.quorum.etcd.plugins.module_utils._functions.served_certificate import (
    verify_served_certificates,
)
from ansible_collections.quorum.etcd.plugins.module_utils._operations.service import supervisor
from ansible_collections.quorum.etcd.plugins.plugin_utils._bundle import job_program

from etcd_testbed import waiting
from etcd_testbed.filling import fragment
from etcd_testbed.releases import numbers
from tests.integration.inventory_plugin.listing import InventoryFile
from tests.support.next_steps import options_in, step_of
from tests.support.tested_releases import ETCD_3_5

from .driver import PATIENCE, UNHURRIED, Run, call_function, run_main
from .grpc_layouts import LAYOUTS, Site, site_of

Start = Callable[..., Site]
DEFRAGMENT_ALL = {"threshold": 0, "min_size": 0, "accept": ["would_stop_writes", "version_bug"]}


def layouts(*in_every_run: str, among: Any = LAYOUTS) -> pytest.MarkDecorator:
    cases = [pytest.param(name, marks=() if name in in_every_run else pytest.mark.expensive) for name in among]
    return pytest.mark.parametrize("layout", cases)


@pytest.fixture(autouse=True)
def _only_the_standard_library(monkeypatch: pytest.MonkeyPatch) -> None:
    for package in ("etcd3", "grpc"):
        monkeypatch.setitem(sys.modules, package, None)


@pytest.fixture
def start(layout: str, version: str, tmp_path: Path) -> Iterator[Start]:
    """`prepare` gets the cluster while it still serves the gateway."""
    if LAYOUTS[layout].grpc_only and numbers(version) < (3, 5, 8):
        pytest.skip(f"etcd {version} has no --listen-client-http-urls")
    with contextlib.ExitStack() as stack:

        def up(size: int = 1, prepare: Callable[..., object] = lambda _cluster: None, **flags: object) -> Site:
            site = stack.enter_context(site_of(layout, version, tmp_path, size))
            prepare(site.cluster)
            site.convert(**flags)
            return site

        yield up


def run(site: Site, module: str, **options: Any) -> Run:
    return run_main(module, {**site.connection, **UNHURRIED, **options})


def succeeds(site: Site, module: str, **options: Any) -> Run:
    result = run(site, module, **options)
    assert result.ok, result
    return result


def members(site: Site) -> dict[str, list[str]]:
    return {one.get("name", ""): one["peerURLs"] for one in site.etcdctl("member", "list")["members"]}


@layouts("grpc_only_tls", "grpc_only", "gateway_off", "common_name", "common_name_and_password")
def test_status_backup_and_maintenance(start: Start, tmp_path: Path):
    def raise_alarm(cluster):
        for _revision in range(4):
            revision = cluster.put("key", "x" * 2**16)
        cluster.leader.gateway.call("/kv/compaction", {"revision": revision, "physical": True})
        request = {"action": "ACTIVATE", "memberID": cluster.leader.member_id, "alarm": "NOSPACE"}
        cluster.leader.gateway.call("/maintenance/alarm", request)

    site = start(prepare=raise_alarm)
    assert [alarm["kind"] for alarm in succeeds(site, "etcd_alarm_info")["alarms"]] == ["NOSPACE"]
    assert succeeds(site, "etcd_alarm", state="absent", accept=["quota_unknown"]).changed
    revision = site.etcdctl("put", "key", "d")["header"]["revision"]
    assert succeeds(site, "etcd_defrag", **DEFRAGMENT_ALL).done == ["defragment"]

    info = succeeds(site, "etcd_cluster_info", hash=True)
    assert (info["healthy"], len(info["hash"]["hashes"]), info["hash"]["errors"]) == (True, 1, {})
    assert {concern["code"] for concern in info["concerns"]} <= {"no_fault_tolerance"}
    assert succeeds(site, "etcd_snapshot", dest=str(tmp_path / "etcd.db"))["snapshot"]["revision"] == revision

    archive, settings, directory = tmp_path / "backup.pyz", tmp_path / "backup.conf", tmp_path / "backups"
    archive.write_bytes(base64.b64decode(job_program()))
    directory.mkdir()
    connection = {**site.connection, **UNHURRIED}
    settings.write_text(json.dumps({"directory": str(directory), "keep": 1, "keep_days": 0, "connection": connection}))
    subprocess.run([sys.executable, "-I", "-S", archive, settings], check=True, env={})
    assert json.loads((directory / "last_run.json").read_text())["newest"]["revision"] == revision


@layouts("grpc_only_tls")
def test_membership_leadership_and_restart(start: Start, monkeypatch: pytest.MonkeyPatch):
    site = start(size=2)
    first, second = site.cluster.members
    third = site.cluster.spare()
    identity = {"name": third.name, "peer_urls": [third.peer_url], **PATIENCE}
    third.start(succeeds(site, "etcd_member", **identity)["environment"], wait=False, **site.flags(third))
    assert succeeds(site, "etcd_member", state="promoted", **identity).done == ["promote"]
    assert members(site) == {one.name: [one.peer_url] for one in (first, second, third)}
    info = succeeds(site, "etcd_cluster_info")
    assert (info["healthy"], info["concerns"]) == (True, [])

    succeeds(site, "etcd_leader", member=second.name)
    assert succeeds(site, "etcd_gate", state="stoppable", name=first.name, **PATIENCE).ok
    monkeypatch.setattr(supervisor, "restart_unit", lambda *_unit: site.restart(second))
    assert succeeds(site, "etcd_restart", name=second.name, **PATIENCE).done == ["move_leader", "restart"]

    moved = third.peer_url.replace("127.0.0.1", "localhost")
    assert succeeds(site, "etcd_member", **{**identity, "peer_urls": [third.peer_url, moved]}).done == [
        "update_peer_urls"
    ]
    assert sorted(members(site)[third.name]) == [third.peer_url, moved]
    assert succeeds(site, "etcd_member", name=third.name, state="absent", **PATIENCE).done[-1] == "remove"
    assert set(members(site)) == {first.name, second.name}


@layouts(among=["grpc_only_tls", "nginx"])
def test_the_inventory_lists_the_members(start: Start, tmp_path: Path):
    site = start()
    for package in ("etcd3", "grpc"):
        (tmp_path / f"{package}.py").write_text("raise ImportError")
    inventory = InventoryFile(tmp_path)
    inventory.write(site.connection)
    assert inventory.list(environment={"PYTHONPATH": str(tmp_path)}).hosts == {"etcd1"}


@layouts(among=["grpc_only_tls", "gateway_off", "nginx"])
def test_authentication_is_enabled(start: Start):
    site = start(prepare=fragment)
    assert succeeds(site, "etcd_authentication", root_password="only-a-test", accept=["would_lock_out_clients"]).changed
    assert run(site, "etcd_defrag", **DEFRAGMENT_ALL).error == "auth_required"
    assert run(site, "etcd_cluster_info", username="root", password="incorrect").error == "auth_failed"
    site.connection.update(username="root", password="only-a-test")
    assert site.etcdctl("user", "list")["users"] == ["root"]


@layouts(among=["grpc_only_tls", "common_name", "nginx"])
def test_a_full_database_is_compacted(start: Start, version: str):
    if numbers(version) < (3, 6):
        pytest.skip("before etcd 3.6, only /metrics reports the quota")

    def fill(cluster):
        for _revision in range(8):
            cluster.put("key", "x" * 2**18)

    site = start(prepare=fill, quota_backend_bytes=2**21)
    raised = site.run_etcdctl("put", "key", "x")
    assert raised.returncode, raised
    disarmed = succeeds(site, "etcd_alarm", state="absent", compact=True, accept=DEFRAGMENT_ALL["accept"])
    assert (disarmed.done[:2], disarmed["alarms"]) == (["compact", "defragment"], [])
    assert site.etcdctl("put", "key", "x")["header"]["revision"] > 8


@layouts(among=["grpc_only_tls", "common_name", "nginx"])
def test_a_downgrade_is_enabled_and_cancelled(start: Start, version: str):
    major, minor = numbers(version)[:2]
    if minor < 6:
        pytest.skip("downgrades start from etcd 3.6")
    site = start()
    assert succeeds(site, "etcd_downgrade", release=f"{major}.{minor - 1}").changed
    assert site.etcdctl("endpoint", "status")[0]["Status"]["downgradeInfo"]["enabled"]
    assert succeeds(site, "etcd_downgrade", state="cancelled").changed


@layouts("grpc_only_tls", among=["grpc_only_tls", "common_name"])
def test_only_a_bad_certificate_is_blamed(start: Start, tmp_path: Path):
    site = start()
    member, foreign = site.cluster.members[0], str(tmp_path / "foreign.pem")
    trustme.CA().issue_cert("client@elsewhere.example").private_key_and_cert_chain_pem.write_to_path(foreign)

    def verify(certificate: str, key: str, **urls: list[str]) -> Run:
        check = {"certificate": certificate, "key": key, "ca_cert": site.connection["ca_cert"], **urls}
        return call_function(verify_served_certificates, certificates=[check], wait_timeout=0, **UNHURRIED)

    own = member.environment["ETCD_CERT_FILE"], member.environment["ETCD_KEY_FILE"]
    assert verify(*own, served_at=[member.client_url], accepted_by=[member.peer_url]).ok
    for url in (member.client_url, member.peer_url):
        assert verify(foreign, foreign, accepted_by=[url]).error == "tls_error"
    assert run(site, "etcd_cluster_info", client_cert=foreign, client_key=foreign).error == "tls_error"


@layouts(among=["grpc_only_password", "nginx_tls_password"])
def test_without_quorum_a_running_member_is_reported_as_responding(start: Start):
    site = start(size=2)
    survivor, lost = site.cluster.members
    lost.kill()

    def look() -> str | None:
        info = run(site, "etcd_cluster_info", request_timeout=2)
        if info.ok:  # older versions list the members without a login
            return "it has quorum" if info["has_quorum"] else None
        found = {one["endpoint"]: (one["answers"], bool(one["reason"])) for one in info.json.get("endpoints", ())}
        expected = {site.urls[survivor.name]: (True, True), site.urls[lost.name]: (False, True)}
        return None if (info.refusal, found) == ("no_quorum", expected) else repr(info.json)

    waiting.until("the loss of quorum to be reported", look)


@pytest.mark.follows("quota_unknown")
@pytest.mark.expensive
@pytest.mark.parametrize(("layout", "version"), [("grpc_only", ETCD_3_5)])
def test_unknown_quota_is_accepted(start: Start):
    def raise_alarm(cluster):
        request = {"action": "ACTIVATE", "memberID": cluster.leader.member_id, "alarm": "NOSPACE"}
        cluster.leader.gateway.call("/maintenance/alarm", request)

    site = start(prepare=raise_alarm)
    refused = run(site, "etcd_alarm", state="absent")
    assert refused.refusal == "quota_unknown", refused
    assert succeeds(site, "etcd_alarm", state="absent", **options_in(step_of(refused.json))).changed
    assert site.etcdctl("put", "key", "value")
