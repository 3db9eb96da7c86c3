# Copyright (c) 2026, the quorum.etcd founders
# GNU General Public License v3.0 or later (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""What each operation does without the variables of the deployment."""

import pytest
from ansible_collections.quorum.etcd.plugins.module_utils._core.diagnosis.observation import Observation
from ansible_collections.quorum.etcd.plugins.module_utils._core.diagnosis.offers import Offer
from ansible_collections.quorum.etcd.plugins.module_utils._core.role.identity import identity
from ansible_collections.quorum.etcd.plugins.module_utils._core.role.identity.host_history import due_record
from ansible_collections.quorum.etcd.plugins.module_utils._core.role.identity.identity_report import identity_findings
from ansible_collections.quorum.etcd.plugins.module_utils._core.role.report import drift_findings
from ansible_collections.quorum.etcd.plugins.module_utils._core.role.report.differences import difference
from ansible_collections.quorum.etcd.plugins.module_utils._core.role.report.offers import objection_to
from ansible_collections.quorum.etcd.plugins.module_utils._core.role.run.operations import OPERATIONS

from tests.support.accepted_codes import all_codes_but
from tests.support.next_steps import arguments_in, playbook_step
from tests.unit.plugins.module_utils._core.diagnosis.incidents import planners_answering
from tests.unit.plugins.module_utils._core.options.test_sources import FILE, SCHEDULE, SITE, called, deployed

from ..runs import HOSTS, Run
from ..situations import lose_data, read, record, refusal, without_records

CODE = "variables_not_loaded"
WARN = {"status", "check", "monitor", "backup", "maintain", "remove", "restore_keys", "uninstall"}


def after(earlier, entry_point="main", sources=None, **options):
    run = Run(entry_point, sources=(sources or called())._asdict(), **options)
    for host in HOSTS:
        run.observed(host)["history"]["record"]["inputs"] = deployed(earlier)
    return run


def inputs(run):
    return run.observed()["history"]["record"].get("inputs")


@pytest.mark.parametrize("check_mode", [False, True])
@pytest.mark.parametrize("entry_point", OPERATIONS)
def test_every_operation_that_writes_settings_needs_the_variables_or_consent(entry_point, check_mode):
    for accept in ([], all_codes_but(CODE)):
        run = after(SITE, entry_point, check_mode=check_mode, accept=accept)
        assert refusal(run) == (None if entry_point in WARN else CODE)
    assert refusal(after(SITE, entry_point, check_mode=check_mode, accept=[CODE])) is None
    assert refusal(after(SITE, entry_point, SITE, check_mode=check_mode)) is None


@pytest.mark.parametrize(
    ("entry_point", "name"),
    [
        ("backup", "backup_keep"),
        ("uninstall", "backup_keep_days"),
        ("remove", "clients"),
        ("maintain", "compact"),
        ("restore_keys", "backup_recipients"),
    ],
)
def test_the_others_need_only_the_variables_without_which_they_do_harm(entry_point, name):
    assert refusal(after(called("site.yml", {f"etcd_cluster_{name}": 1}), entry_point)) == CODE


def test_a_downgrade_can_be_cancelled():
    assert refusal(after(SITE, "downgrade", downgrade_cancel=True)) is None


@pytest.mark.parametrize(("earlier", "source"), [(SITE, "site.yml"), (FILE, "-e @vars.yml")])
def test_the_refusal_names_the_variables_and_their_source(earlier, source):
    ((_guard, found),) = identity.variable_problems(after(earlier).context())
    assert (SCHEDULE in found.message, source in found.message) == (True, True)
    assert arguments_in(playbook_step(found)) == ["-e", f"etcd_cluster_accept={CODE}"]


def test_a_missing_name_is_not_taken_for_another_cluster():
    run = after(SITE)
    run.observed()["history"]["unit_name"] = run.observed()["history"]["record"]["name"] = "orders"
    assert refusal(run) == CODE


def test_one_host_that_remembers_is_enough():
    run = lose_data(after(SITE, "restore"), "h2")
    for host in ("h1", "h3"):
        run.make_new(host)
        run.of[host]["options"]["is_deployed"] = False
    assert refusal(run) == CODE


@pytest.mark.parametrize(("accept", "codes"), [([], [CODE]), (all_codes_but(CODE), [CODE]), ([CODE], ["drift"])])
def test_check_names_the_cause_instead_of_the_differences(accept, codes):
    run = after(SITE, "check", accept=accept)
    run.of["h1"]["compared"] = {"differences": [difference("- remove the timer")], "unknown": "", "obstacle": ""}
    found = [*identity_findings(run.context(), {}), *drift_findings.drift_findings(run.context())]
    assert [one.code for one in found] == codes


def test_a_cluster_without_a_record_gets_one():
    run = without_records(Run(tls=False, sources=SITE._asdict()))
    assert refusal(run) is None
    record(run)
    assert (inputs(run), due_record(run.context(), "c1", read)) == (deployed(SITE), None)


@pytest.mark.parametrize(
    ("entry_point", "is_kept"), [("main", False), ("rotate_certificates", True), ("uninstall", False)]
)
def test_only_a_deployment_or_its_removal_forgets_variables(entry_point, is_kept):
    run = after(SITE, entry_point, tls=False, accept=[CODE])
    record(run)
    assert inputs(run) == (deployed(SITE) if is_kept else None)


def test_adopt_records_what_it_saves():
    saved = {"data_dir": {"value": "/data", "is_default": False}, "peer_urls": {"value": [], "is_default": True}}
    sources = called()._replace(adoptable=["etcd_cluster_data_dir", "etcd_cluster_peer_urls"])
    run = Run("adopt", tls=False, adopted=saved, sources=sources._asdict())
    record(run)
    assert inputs(run) == deployed(called(inventory={"etcd_cluster_data_dir": "/data"}))


def test_status_offers_no_playbook_that_would_refuse_for_the_variables():
    run = after(SITE, "status").context()
    accepting = planners_answering({}, read_data=lambda _host: {})
    found = [objection_to(run, Observation({}), Offer(name), accepting) for name in ("deploy", "maintain")]
    assert [one and one.code for one in found] == ["variables_not_loaded", None]
