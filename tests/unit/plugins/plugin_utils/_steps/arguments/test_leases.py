# Copyright (c) 2026, the quorum.etcd founders
# GNU General Public License v3.0 or later (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""The arguments with which the lease is taken, renewed and released."""

import pytest

from tests.support.module_results import default_result, refused
from tests.support.recorder import HELD
from tests.unit.plugins.plugin_utils._steps.arguments.cluster import arguments, change_of, cluster, record

LEASE = HELD._replace(service="kv-h3", ttl=333, wait_timeout=91)
RENEWAL = {"name": "kv-h3", "ttl": 333}


def test_lease_is_taken_for_the_unit_of_the_first_host():
    step = record("lease.take", cluster().context("h2"), leases={})
    assert arguments(step, "host_lease take", "h1") == {"name": "kv-h1", "ttl": 333}
    held = step.leases["h1"]
    assert (held.service, held.ttl, held.wait_timeout, held.has_unit) == ("kv-h1", 333, 91, True)


def test_lease_of_another_run_is_awaited_for_the_given_time():
    busy = {**refused("run_in_progress"), "holder": default_result("host_lease", "take")["holder"]}
    step = record("lease.take", cluster(wait_for_run=44).context("h2"), leases={}, host_lease=busy)
    assert (step.outcome, step.now) == ("run_in_progress", 45)


def test_reading_run_inspects_the_lease_of_the_first_host():
    step = record("lease.warn", cluster("status").context("h2"), leases={})
    assert arguments(step, "host_lease take", "h1") == {"name": "kv-h1", "ttl": 333}
    assert step.calls[0].check_mode


def test_renewal_keeps_the_ttl():
    step = record("lease.keep", cluster().context("h2"), leases={"h3": LEASE._replace(renewed_at=None)})
    assert arguments(step, "host_lease renew", "h3") == RENEWAL


@pytest.mark.parametrize(("wait_timeout", "rollback_timeout"), [(91, 30), (12, 12)])
def test_release_cleans_up_what_the_lease_has_recorded(wait_timeout, rollback_timeout):
    held = LEASE._replace(
        change_record="/h3/etc/change.json", staging_dir="/staging", has_unit=True, wait_timeout=wait_timeout
    )
    step = record("lease.release", cluster().context("h2", leased_host="h3"), leases={"h3": held})
    assert {call.host for call in step.calls} == {"h3"}
    assert [(call.label, call.args) for call in step.calls] == [
        ("member_change resolve", change_of("h3", rollback_timeout)),
        ("host_lease renew", RENEWAL),
        ("host_cleanup", {"paths": ["/staging"]}),
        ("host_lease release", {"name": "kv-h3"}),
        ("member_service start_dependents", {"service": "kv-h3", "wait_timeout": wait_timeout}),
    ]


def test_finished_host_releases_its_own_lease():
    step = record("change.verify_tls", cluster().context("h2"))
    assert arguments(step, "host_lease release", "h2") == {"name": "kv-h2"}


@pytest.mark.parametrize("name", ["change.verify_tls", "lease.release"])
def test_release_flushes_what_other_programs_have_written_on_its_host(name):
    run = cluster(manage_firewall=True)
    taken = record("lease.take", run.context("h2"), leases={}).leases
    state = run.context("h1", leased_host="h1")
    flush = record(name, state, leases=taken).args("host_lease release")["flush"]
    edited = [job["config_file"] for job in state.desired["jobs"].values()]
    assert {"/h1/bin/etcd", "/h1/etc/first_start.env", "/h1/etc/unfinished", *edited} <= set(flush["paths"])
    assert flush["trees"] == ["/etc/systemd/system", "/etc/firewalld", "/etc/ufw"]


@pytest.mark.parametrize(("entry_point", "paths"), [("main", []), ("restore", ["/h1/data/restore.snapshot"])])
def test_only_the_release_of_a_restore_waits_for_the_data_disk(entry_point, paths):
    flush = record("lease.take", cluster(entry_point).context(), leases={}).leases["h1"].flush
    assert [path for path in flush["paths"] if path.startswith(("/h1/data", "/h1/log"))] == paths
