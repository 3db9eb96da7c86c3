# Copyright (c) 2026, the quorum.etcd founders
# GNU General Public License v3.0 or later (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""What the hosts remember after restores and CA rotations."""

import itertools

import pytest
from ansible_collections.quorum.etcd.plugins.module_utils._core.role.identity.host_history import due_record
from ansible_collections.quorum.etcd.plugins.module_utils._core.role.report.changes import (
    change_sentences,
    extended_history,
)

from tests.support.accepted_codes import all_codes_but

from ..instances import instance
from ..runs import HOSTS, PKI, Run
from ..situations import (
    STAGES,
    install,
    lose_data,
    place,
    read,
    record,
    refusal,
    rotate,
    set_directory,
    without_records,
)


def recorded(run, field):
    (value,) = {tuple(run.observed(host)["history"]["record"][field]) for host in HOSTS}
    return list(value)


@pytest.mark.parametrize(("directory", "hosts"), list(itertools.combinations(STAGES, 2)))
def test_a_copy_from_any_earlier_stage_is_stale(directory, hosts):
    run = rotate(Run(), hosts)
    set_directory(run, directory)
    assert refusal(run) == "ca_stale"


@pytest.mark.parametrize(("done", "stage"), list(itertools.pairwise(STAGES)))
@pytest.mark.parametrize("count", range(4))
def test_a_rotation_resumes_after_any_host(done, stage, count):
    run = rotate(Run(), done)
    set_directory(run, stage)
    install(run, stage, HOSTS[:count])
    assert refusal(run) is refusal(without_records(run)) is None


def test_a_ca_is_retired_even_if_the_run_was_killed_before_the_record():
    run = rotate(Run(), "signing")
    install(run, "after")
    set_directory(run, "before")
    assert refusal(run) == "ca_stale"


def test_a_lost_bundle_retires_nothing():
    run = rotate(Run(), "before")
    for host in HOSTS:
        run.observed(host)["contents"][f"{PKI}/ca.crt"] = None
    assert refusal(run) is None


def test_no_other_code_accepts_a_stale_ca():
    run = rotate(Run(accept=all_codes_but("ca_stale")), "after")
    set_directory(run, "signing")
    assert refusal(run) == "ca_stale"


def test_a_ca_that_is_trusted_again_on_purpose_is_no_longer_retired():
    run = rotate(Run(accept=["ca_stale"]), "after")
    set_directory(run, "signing")
    assert refusal(run) is None
    record(run)
    assert recorded(run, "retired_cas") == []


def test_a_new_host_inherits_the_history_and_a_second_run_changes_nothing():
    run = place(rotate(Run(), "after"), "h1", "c1", replaced=["c0"])
    run.make_new("h3")
    record(run)
    assert (recorded(run, "replaced_ids"), len(recorded(run, "retired_cas"))) == (["c0"], 2)
    assert due_record(run.context(), "c1", read) is None


@pytest.mark.parametrize("is_resumed", [False, True])
def test_a_restore_remembers_the_cluster_whose_disks_were_lost(is_resumed):
    run = lose_data(rotate(Run("restore"), "after"), "h1 h2 h3", unfinished=is_resumed)
    record(run, "c2")
    assert (recorded(run, "replaced_ids"), len(recorded(run, "retired_cas"))) == (["c1"], 2)


def test_hosts_of_an_earlier_release_gain_the_restores_that_their_disks_show():
    run = without_records(place(Run(tls=False), "h1", "c1", replaced=["c0"]))
    record(run)
    assert recorded(run, "replaced_ids") == ["c0"]


def test_a_reused_host_does_not_bring_its_past():
    run = place(Run(), "h3", "c2", running=False, replaced=["c3"])
    record(run)
    assert recorded(run, "replaced_ids") == []


def test_the_data_of_an_uninstalled_cluster_keeps_its_name():
    first, second = without_records(Run("uninstall")), Run("uninstall", name="staging", is_deployed=False)
    record(first)
    for host in HOSTS:
        second.observed(host)["history"] = {**first.observed(host)["history"], "unit_name": None}
    assert refusal(second) == "cluster_name_mismatch"


def test_a_run_that_only_writes_the_record_reports_a_change():
    run = Run()
    run.of["h2"]["checked"]["differences"] = [{"kind": "history"}]
    (change,) = change_sentences(run.context(history=extended_history(run.context())))
    assert "n2" in change


def test_another_tools_hosts_get_no_record():
    assert due_record(Run("restore").discover(instance()).context(), "c2", read) is None


@pytest.mark.parametrize("has_record", [False, True])
@pytest.mark.parametrize(("stored", "given"), [("caf\u00e9", "cafe\u0301"), ("cafe\u0301", "caf\u00e9")], ids=ascii)
def test_composed_and_decomposed_accents_name_the_same_cluster(stored, given, has_record):
    first = Run(name=stored) if has_record else without_records(Run(name=stored))
    same, other = Run(name=given), Run(name="cafe")
    for host in HOSTS:
        same.observed(host)["history"] = other.observed(host)["history"] = first.observed(host)["history"]
    assert (refusal(same), refusal(other)) == (None, "cluster_name_mismatch")
