# Copyright (c) 2026, the quorum.etcd founders
# GNU General Public License v3.0 or later (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Which expired certificates of another tool `adopt` renews, with which key, and what is advised otherwise."""

from __future__ import annotations

import pytest
from ansible_collections.quorum.etcd.plugins.module_utils._core.discovery.origins import BEFORE_RENEWAL
from ansible_collections.quorum.etcd.plugins.module_utils._core.discovery.renewal import renewal_advice
from ansible_collections.quorum.etcd.plugins.module_utils._core.refusals.advice import PLAYBOOK, wording
from ansible_collections.quorum.etcd.plugins.module_utils._core.role.existing import adoption, expired
from ansible_collections.quorum.etcd.plugins.module_utils._core.role.existing.ownership import check_ownership
from ansible_collections.quorum.etcd.plugins.module_utils._core.role.report import outcomes

from tests.unit.plugins.module_utils._core.role.instances import POD, cas, instance, pem
from tests.unit.plugins.module_utils._core.role.runs import Run

LEAF = {
    "path": "/ssl/member.cert",
    "text": "LEAF",
    "date": "2020-01-01",
    "is_ca": False,
    "required": True,
    "signer": "ca",
}
CA = {**LEAF, "path": "/ssl/ca.pem", "text": "CA", "is_ca": True}
NO_CLIENT = {"ca_cert": "/ssl/ca.pem", "client_cert": "", "client_key": ""}


def adopting(*files, variables=None, **fields):
    run = Run("adopt").discover(instance(expired=list(files), **fields), **(variables or {}))
    run.ca.update(exists=False, keys={})
    return run


def keys(run):
    return {one.key for one in expired.expired_files(run.context())}


def refusals(run, **problems):
    return {one.code for one in expired.check_renewed(run.context(), problems)}


def test_the_key_of_one_host_serves_all_and_the_ca_directory_comes_first():
    run = adopting(LEAF, cas=cas(key="")).discover(instance(), "h2")
    assert (keys(run), refusals(run)) == ({("/ssl/ca-key.pem", "h2", False)}, set())
    run.ca["keys"] = {"peer-ca": "vault"}
    assert keys(run) == {("/ca/peer-ca.key", "", True)}
    assert refusals(run, LEAF="Wrong key.") == {"unusable_certificate"}
    assert expired.known_cas(run.context()) == [pem("OLD")]


@pytest.mark.parametrize(
    "run",
    [
        adopting(LEAF, cas={**cas(), "ca": cas(key="", text=pem("OTHER"))["ca"]}),
        adopting({**LEAF, "signer": ""}),
        adopting(LEAF, variables={"certificates": "host"}),
        adopting(LEAF, variables={"certificates": "given"}, client=NO_CLIENT),
    ],
)
def test_a_required_file_that_cannot_be_signed_is_refused(run):
    assert refusals(run) == {"unusable_certificate"}


@pytest.mark.parametrize(
    "run", [adopting({**LEAF, "required": False}, cas=cas(key="")), adopting(LEAF, variables={"certificates": "given"})]
)
def test_a_file_that_the_run_can_do_without_does_not_stop_it(run):
    assert (refusals(run), expired.must_renew_before_plan(run.context())) == (set(), False)


@pytest.mark.parametrize(
    ("run", "names"),
    [
        (adopting(LEAF), []),
        (adopting(CA), ["n1"]),
        (adopting(has_stale_ca=True), ["n1"]),
        (adopting(CA, running=False), []),
    ],
)
def test_only_members_with_an_expired_ca_and_their_data_restart_together(run, names):
    run.host("h2")["data_dir"]["state"] = "empty"
    run.of["h3"]["options"]["detached"] = ["/var/lib/etcd/member/snap/db"]
    assert (expired.must_renew_before_plan(run.context()), expired.members_to_restart(run.context())) == (True, names)


def test_the_plan_and_the_summary_name_the_files():
    run = adopting(LEAF, CA)
    assert expired.plan_text(run.context(), {"LEAF", "CA"}).count(f"{LEAF['path']} on h1, h2, h3") == 1
    result = {"renewals": {}, "is_due": True, "notes": expired.client_notes(run.context(), {"CA"})}
    assert CA["path"] in str(list(outcomes.summary_notes(run.context(expired=result))))


def test_an_adoption_needs_a_client_certificate():
    assert [one.code for one in adoption.adoptable_group(adopting(client=NO_CLIENT).context())] == ["not_adoptable"]


@pytest.mark.parametrize("entry_point", ["adopt", "rotate_certificates"])
@pytest.mark.parametrize(
    ("fields", "command"),
    [
        ({"supervisor": POD}, "kubeadm certs renew"),
        ({"distribution": "k3s"}, "k3s certificate rotate,"),
        ({"distribution": "RKE2", "expired": [CA]}, "rke2 certificate rotate-ca"),
        ({"image": "etcd", "flags": {"cert-file": "/etc/ssl/etcd/ssl/member-a.pem"}}, "force_etcd_cert_refresh"),
    ],
)
def test_a_cluster_that_cannot_be_adopted_gets_the_command_of_its_tool(entry_point, fields, command):
    found, run = instance(**{"expired": [LEAF], **fields}), Run(entry_point, is_deployed=False)
    if entry_point == "adopt" or "supervisor" not in fields:
        run.discover(found)
    step = wording(check_ownership(run.context().options, {"instances": [found]}, False).next_step, PLAYBOOK)
    assert (command in step, "quorum.etcd.adopt" in step) == (True, False)


def test_adopt_is_offered_with_what_it_still_needs():
    keyless = instance(expired=[LEAF], cas=cas(key=""), authentication=True)
    assert renewal_advice([keyless, instance()]).startswith("Run quorum.etcd.adopt with etcd_cluster_root_password")
    assert "etcd_cluster_ca_dir" in renewal_advice([keyless])
    assert "quorum.etcd.adopt" in renewal_advice([instance()])


def test_a_plan_that_only_restarts_members_promises_no_copies_of_files():
    text = expired.plan_text(adopting(has_stale_ca=True).context(), set())
    assert ("h1, h2, h3" in text, BEFORE_RENEWAL in text) == (True, False)


@pytest.mark.parametrize("is_required", [False, True])
def test_the_plan_starts_a_stopped_member_only_after_a_required_renewal(is_required):
    run = adopting({**LEAF, "required": is_required}).discover(instance(running=False), "h3")
    assert ("h3" in expired.plan_text(run.context(), {"LEAF"})) is is_required


def test_an_adoption_that_can_be_corrected_keeps_its_own_next_step():
    options = adopting(LEAF, authentication=True).context().options
    refusal = check_ownership(options, {"instances": [options["instance"]]}, has_password=False)
    assert refusal.code == "not_adoptable"
    assert LEAF["path"] in refusal.message
    assert "etcd_cluster_root_password" in wording(refusal.next_step, PLAYBOOK)
