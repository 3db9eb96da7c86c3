# Copyright (c) 2026, the quorum.etcd founders
# GNU General Public License v3.0 or later (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""What `uninstall` refuses, deletes and reports."""

import pytest
from ansible_collections.quorum.etcd.plugins.module_utils._core.role.data import uninstall
from ansible_collections.quorum.etcd.plugins.module_utils._core.role.data.disposal import NOTHING, SET_ASIDE
from ansible_collections.quorum.etcd.plugins.module_utils._core.role.existing.ownership import check_ownership
from ansible_collections.quorum.etcd.plugins.module_utils._core.role.report.summary import summary_text
from ansible_collections.quorum.etcd.plugins.module_utils._core.role.report.uninstall_summary import removal_lines
from ansible_collections.quorum.etcd.plugins.module_utils._core.role.run.requests import plan_request

from ..instances import POD, instance, packaged
from ..runs import HOSTS, Run, member, summarized

DATA = "/var/lib/etcd/data"
MEMBERS = [member(number) for number in (1, 2, 3)]


def stopped(listed=MEMBERS, **options):
    run = Run("uninstall", **{"forget": "etcd", **options})
    for host in HOSTS:
        run.host(host)["past"] = {"unfinished": False, "data_dir": DATA, "wal_dir": f"{DATA}/member/wal"}
        run.of[host]["data_dir"] = {"directory": {"members": listed, "last_index": 9}}
    return run


def codes(run, **results):
    context = run.context(**results)
    return [one.code for one in (*uninstall.check_request(context), *uninstall.check_cluster(context))]


def test_a_running_cluster_needs_consent_its_directories_and_all_hosts():
    status = {"has_quorum": True, "members": MEMBERS}
    assert codes(stopped(), status=status) == []
    assert codes(stopped(forget="other"), status=status) == ["uninstall_unconfirmed"]
    assert set(codes(stopped(wal_dir="/wal"), status=status)) == {"data_dir_changed"}
    assert codes(stopped(), status={**status, "members": [*MEMBERS, member(4, name="")]}) == ["needs_all_hosts"]


def test_the_newest_data_has_the_members_of_a_stopped_cluster():
    run = stopped([*MEMBERS, member(4)], backup_before_change=False)
    assert codes(run) == ["needs_all_hosts"]
    run.of["h2"]["data_dir"] = {"directory": {"members": MEMBERS, "last_index": 10}}
    assert codes(run) == []
    assert codes(stopped(None, backup_before_change=False)) == ["data_damaged"]


def test_only_a_resumed_run_does_without_a_backup():
    run = stopped()
    for host in HOSTS:
        assert codes(run) == ["no_quorum"]
        run.observed(host)["files"]["/var/lib/quorum-etcd/etcd.uninstalled"] = "checksum"
    assert (codes(run), uninstall.takes_backup(run.context())) == ([], False)
    assert uninstall.takes_backup(run.context(status={"has_quorum": True}))


@pytest.mark.parametrize(
    ("options", "owns"),
    [
        ({"proxies": {"proxy": ["/opt/etcd"]}}, True),
        ({"proxies": {"proxy": ["/usr/bin/etcd"]}}, False),
        ({"install_from": "present"}, False),
        ({"unit_binary": "/usr/local/bin/etcd"}, False),
        ({"is_deployed": False}, False),
    ],
)
def test_binaries_are_kept_unless_they_are_only_this_members(options, owns):
    assert uninstall.owns_binaries(stopped(**options).context()) == owns


def test_no_directory_with_other_content_and_no_certificate_of_the_host_is_deleted():
    context = stopped(certificates="host", server_cert="/etc/etcd/pki/server.crt").context()
    paths = {
        *uninstall.file_removal(context)["paths"],
        *uninstall.data_removal(context)["paths"],
        *uninstall.binaries_to_delete(context),
    }
    assert {f"{DATA}/member", "/usr/bin/etcdutl", "/etc/systemd/system/etcd.service"} <= paths
    assert not {DATA, "/etc/etcd", "/etc/etcd/pki", "/etc/etcd/pki/server.crt", "/usr/bin"} & paths


@pytest.mark.parametrize(
    ("found", "code"),
    [
        (instance(), "managed_elsewhere"),
        (instance(supervisor=POD), "managed_elsewhere"),
        (instance("events", ports=(2381, 2382)), None),
        (packaged(running=False, has_keys=False), None),
        (instance(managed=True), "data_dir_changed"),
        (instance(managed=True, flags={"data-dir": DATA}), None),
    ],
)
def test_the_member_must_be_the_roles(found, code):
    options = stopped(is_deployed=found["managed"]).context().options
    assert getattr(check_ownership(options, {"instances": [found]}, has_password=False), "code", None) == code


@pytest.mark.parametrize("wipes", [False, True])
def test_the_summary_lists_what_remains(wipes):
    run = stopped(wipe_stale_data=wipes, manage_firewall=wipes, backup_dir="/backups")
    run.of["h1"]["uninstalled"] = {
        "changed": True,
        "packages": ["pkg"],
        "wiped": [DATA] * wipes,
        "remaining": ["/left"],
    }
    run.observed()["service"]["dependents"] = ["app.service"]
    found = summarized(run.context())
    assert all(word in summary_text(found) for word in ("/left", "/ca", "/backups", "pkg", "app.service"))
    assert (bool(found["next_steps"]), "2380" in summary_text(found)) == (not wipes, wipes)
    nothing = summarized(stopped(is_deployed=False).context())
    assert nothing["changes"] == nothing["remains"] == []


def test_the_cas_of_a_wiped_cluster_do_not_block_a_bootstrap():
    run = Run()
    run.observed()["files"]["/var/lib/quorum-etcd/etcd.wiped"] = "checksum"
    assert [plan_request(one.context())["ca_dir"] for one in (run, Run())] == ["", "/ca"]


def test_the_confirmation_may_have_composed_accents():
    assert codes(stopped(name="cafe\u0301", forget="caf\u00e9"), status={"has_quorum": True, "members": MEMBERS}) == []


def test_a_unit_that_an_unfinished_deployment_has_not_written_is_left_alone():
    run = stopped(is_deployed=False)
    run.host()["past"]["unfinished"] = True
    removal = uninstall.file_removal(run.context())
    assert removal["units"] == []
    assert "/etc/etcd/etcd.env" in removal["paths"]
    assert "/etc/systemd/system/etcd.service" not in removal["paths"]


def test_the_summary_names_the_data_that_was_set_aside():
    run = stopped(wipe_stale_data=True)
    stored = {"h1": {"directories": [f"{DATA}/member"]}}
    run.shared["disposal"] = {**NOTHING, "found": stored, "fates": {"h1": SET_ASIDE}, "suffix": "-kept"}
    run.of["h1"]["uninstalled"] = {"changed": True, "packages": [], "wiped": [DATA], "remaining": []}
    assert f"{DATA}/member-kept" in removal_lines(run.context())[-1]
