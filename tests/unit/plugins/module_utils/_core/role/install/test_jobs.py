# Copyright (c) 2026, the quorum.etcd founders
# GNU General Public License v3.0 or later (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""The timers that a run installs and removes."""

import hashlib
import json
import re

import pytest
from ansible_collections.quorum.etcd.plugins.module_utils._core.role.install import jobs
from ansible_collections.quorum.etcd.plugins.module_utils._core.service.jobs import KINDS

from tests.support.accepted_codes import all_codes_but

from ..instances import instance
from ..runs import PKI, ROLE, Run, summarized

RUNNING = {"active": True, "working": True, "enabled": True, "starts_member": False}
ALL = {
    "backup_schedule": "daily",
    "backup_wal_interval": 60,
    "maintain_schedule": "weekly",
    "textfile_dir": "/textfiles",
}
FILES = {"job_program": "program", "job_units": [{"name": name, "texts": ["unit", "timer"]} for name in KINDS]}


def installed(run, timer=RUNNING):
    context = run.context(**FILES)
    run.observed().update(
        backups=timer, jobs={"archive": timer, "maintain": timer, "metrics": {**timer, "file": "/old/etcd.prom"}}
    )
    for job in context.desired["jobs"].values():
        for path, text in zip(jobs.job_files(job), (jobs.config_text(context, job), "program", "unit", "timer")):
            run.observed()["files"][path] = hashlib.sha256(text.encode()).hexdigest()
    return run


def work(run, **files):
    context = run.context(**{**FILES, **files})
    return [[job["name"] for job in rule(context)] for rule in (jobs.to_install, jobs.to_remove)]


def test_a_job_is_installed_until_it_is_current_active_and_working():
    assert work(Run()) == work(installed(Run(**ALL))) == [[], []]
    assert work(Run(**ALL)) == work(installed(Run(**ALL)), job_program="newer") == [list(KINDS), []]
    for fault in ("active", "working", "starts_member"):
        assert work(installed(Run(**ALL), {**RUNNING, fault: not RUNNING[fault]})) == [list(KINDS), []]


@pytest.mark.parametrize("entry_point", ["backup", "maintain"])
def test_another_tools_cluster_changes_only_the_jobs_that_are_set(entry_point):
    own = {"backup": ["backup", "archive", "metrics"], "maintain": ["maintain", "metrics"]}[entry_point]
    assert work(Run(entry_point).discover(instance(), **ALL)) == [own, []]
    assert work(installed(Run(entry_point).discover(instance(), **dict.fromkeys(ALL, "")))) == [[], own]
    assert work(installed(Run(entry_point).discover(instance()))) == [[], []]
    assert work(Run(entry_point, explicit=list(ALL), **ALL)) == [[], []]


@pytest.mark.parametrize(
    ("variables", "removed"),
    [
        ({"backup_schedule": "daily"}, []),
        ({"backup_wal_interval": 0}, ["archive"]),
        ({"backup_schedule": ""}, ["backup", "archive"]),
    ],
)
def test_archive_of_another_tools_cluster_ends_only_on_request_or_with_its_backups(variables, removed):
    run = installed(Run("backup").discover(instance(), **variables))
    assert work(run)[1] == removed


def test_a_removal_deletes_the_textfile_and_keeps_the_backups():
    context = installed(Run(backup_host_dir="/backups")).context()
    paths = [path for job in jobs.to_remove(context) for path in jobs.removal_options(context, job)["paths"]]
    assert {"/old/etcd.prom", "/etc/etcd/backup.conf", "/var/lib/quorum-etcd/etcd-maintain"} <= set(paths)
    assert "/backups" not in paths


def test_the_timer_of_another_tool_is_not_inspected():
    taken = [f"/etc/systemd/system/etcd-{name}.timer" for name in ("backup", "metrics")]
    found = jobs.inspection_options(Run(backup_units=taken).context())
    assert (found["backup_timer"], [one["name"] for one in found["jobs"]]) == ("", ["archive", "maintain"])


def test_maintenance_keeps_neither_a_consent_for_one_run_nor_the_previous_tools_key():
    context = Run("adopt", accept=all_codes_but("version_bug"), host_client_key="/old").context(**FILES)
    config = json.loads(jobs.config_text(context, context.desired["jobs"]["maintain"]).partition("\n")[2])
    assert config["accept"] == ["would_stop_writes", "quota_unknown"]
    assert config["connection"]["client_key"] == f"{PKI}/client.key"


def test_the_summary_names_each_job_once():
    run = Run()
    for own in run.of.values():
        own.update(scheduled={"changed": True, "jobs": ["backup"], "changes": {"backup": jobs.UPDATE}})
    assert summarized(run.context())["changes"] == ["Updated the scheduled backup."]


def test_the_summary_says_what_has_changed_on_which_host():
    run = Run()
    for host, change in (("h1", jobs.START), ("h2", jobs.INSTALL)):
        run.of[host].update(scheduled={"changed": True, "jobs": ["backup"], "changes": {"backup": change}})
    run.of["h3"].update({name: {"changed": True, "jobs": ["metrics"]} for name in ("corrected", "unscheduled")})
    lines = [(line.split()[0], line.split()[-1]) for line in summarized(run.context())["changes"]]
    assert lines == [("Restarted", "h1."), ("Installed", "h2."), ("Corrected", "h3."), ("Removed", "h3.")]


@pytest.mark.parametrize(("enabled", "due"), [(True, ["metrics"]), (False, ["backup", "archive", "metrics"])])
def test_the_timer_of_a_stopped_member_only_has_to_be_enabled(enabled, due):
    timer = {**RUNNING, "active": False, "working": False, "enabled": enabled}
    run = installed(Run("backup").discover(instance(), **ALL), timer)
    run.host()["running"] = False
    assert work(run) == [due, []]


def test_only_the_jobs_that_need_quorum_wait_for_the_members_start():
    desired = Run(**ALL).context().desired["jobs"]
    assert [name for name, job in desired.items() if job["needs_quorum"]] == ["backup", "maintain"]


def edited(text, edit):
    return re.sub(edit["regexp"], edit["replace"], text, flags=re.M)


def test_an_earlier_timer_gets_the_dependencies_of_the_template_without_its_variables():
    run = installed(Run("backup").discover(instance()))
    run.observed()["jobs"]["maintain"] = {**RUNNING, "starts_member": True}
    ((job, _timer),) = jobs.to_correct(run.context())
    template = (ROLE / "templates/job.timer.j2").read_text()
    assert job["name"] == "maintain"
    assert edited("BindsTo={{ member_unit }}.service\n", jobs.timer_correction(job)) in template
    assert not re.search("(?m)^(BindsTo|Requires|Wants)=", template + (ROLE / "templates/job.service.j2").read_text())


@pytest.mark.parametrize("rehearse", [True, False])
@pytest.mark.parametrize("entry_point", ["upgrade", "downgrade"])
def test_a_rehearsal_uses_the_members_binary_before_and_after_a_version_change(entry_point, rehearse):
    options = {**ALL, "backup_rehearse": rehearse, f"{entry_point}_to": "3.7.3"}
    old, new = (
        installed(Run(entry_point, **options, program_dir=one)).context(**FILES) for one in ("/usr/bin", "/new")
    )
    before, after = (jobs.config_text(one, one.desired["jobs"]["backup"]) for one in (old, new))
    assert new.desired["backup"]["rehearse_with"] == ("/usr/bin/etcd" if rehearse else "")
    assert edited(before, jobs.rehearsal_correction(new, is_switched=True)) == after
    assert jobs.rehearsal_correction(new, is_switched=False) is None
    # An interrupted run has switched the member, but not the job.
    assert edited(after, jobs.rehearsal_correction(old, is_switched=False)) == before


def test_only_backup_rehearses_with_another_binary_than_the_members():
    options = {"backup_rehearse": True, "program_dir": "/new"}
    runs = (
        Run("backup", explicit=list(options), **options),
        Run("adopt", unit_binary="").discover(instance(), **options),
    )
    assert [run.context().desired["backup"]["rehearse_with"] for run in runs] == ["/new/etcd", "/opt/etcd"]
