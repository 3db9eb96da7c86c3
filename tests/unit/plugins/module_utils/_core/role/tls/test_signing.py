# Copyright (c) 2026, the quorum.etcd founders
# GNU General Public License v3.0 or later (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""What a run does and refuses without the keys of the private CAs."""

from __future__ import annotations

import pytest
from ansible_collections.quorum.etcd.plugins.module_utils._core.role.clients import client_checks, clients
from ansible_collections.quorum.etcd.plugins.module_utils._core.role.identity.host_history import due_record
from ansible_collections.quorum.etcd.plugins.module_utils._core.role.install.files import (
    extra_environment,
    staged_directories,
)
from ansible_collections.quorum.etcd.plugins.module_utils._core.role.run.cluster_checks import cluster_preflight
from ansible_collections.quorum.etcd.plugins.module_utils._core.role.tls import signing
from ansible_collections.quorum.etcd.plugins.module_utils._core.role.tls.certificates import (
    NO_CA,
    keys_to_encrypt,
    required_certificates,
    unreadable_cas,
)
from ansible_collections.quorum.etcd.plugins.module_utils._core.role.tls.rotation import rotation_stages, rotation_text
from ansible_collections.quorum.etcd.plugins.module_utils._core.tls.certificate_plan import KeylessState
from ansible_collections.quorum.etcd.plugins.module_utils._core.tls.trust import TRUST_MARK, bundle_digest

from tests.support.accepted_codes import all_codes_but
from tests.support.next_steps import playbook_step

from ..clients.test_clients import CURRENT, DUE, OLD_BUNDLE, UNREACHABLE, codes, request, updates, with_clients
from ..runs import HOSTS, PKI, Run

ROTATE = "rotate_certificates"
REPLACE_CAS = {"rotate_ca": True, "accept": ["ca_lost"]}
CUT_OFF = {"unsigned": {"n1": "it has expired"}, "cut_off": ["n1"]}
VACANT = {"unsigned": {"n3": "it has none"}, "vacant": ["n3"]}


def lost(run, **found):
    run.ca.update(NO_CA)
    run.certificates["keyless"] = {**KeylessState({}, {}, [], [], True, "")._asdict(), **found}
    for host in HOSTS:
        run.observed(host)["contents"] = {f"{PKI}/ca.crt": "OWN", f"{PKI}/peer-ca.crt": "OWN PEER"}
    return run


@pytest.mark.parametrize(
    ("entry_point", "options", "found", "refused"),
    [
        *((name, {}, {}, []) for name in ("main", "plan", "replace", "restore", "recover")),
        *((name, {}, CUT_OFF, []) for name in ("restart", "upgrade", "uninstall")),
        *((name, REPLACE_CAS, CUT_OFF, ["ca_lost"]) for name in ("main", "replace", "restore")),
        (ROTATE, {"accept": ["ca_lost"]}, {}, ["ca_lost"]),
        (ROTATE, {"rotate_ca": True}, {}, ["ca_lost"]),
        (ROTATE, {"rotate_ca": True, "accept": all_codes_but("ca_lost")}, {}, ["ca_lost"]),
        (ROTATE, REPLACE_CAS, {}, []),
        (ROTATE, REPLACE_CAS, VACANT, ["ca_lost"]),
        (ROTATE, REPLACE_CAS, CUT_OFF, ["would_stop_writes"]),
        (ROTATE, {"rotate_ca": True, "accept": all_codes_but("would_stop_writes")}, CUT_OFF, ["would_stop_writes"]),
        (ROTATE, REPLACE_CAS, {**CUT_OFF, "is_serving": False}, []),
        (ROTATE, {"rotate_ca": True, "accept": ["ca_lost", "would_stop_writes"]}, CUT_OFF, []),
    ],
)
def test_only_signing_is_refused(entry_point, options, found, refused):
    assert codes(cluster_preflight(lost(Run(entry_point, **options), **found).context())) == refused


def test_the_advice_has_the_problem_and_both_ways():
    run = lost(Run())
    run.ca.update(exists=True, problems=["no passphrase"])
    for text in (signing.signing_note(run.context()), playbook_step(signing.signing_refusal(run.context(), "it"))):
        assert all(part in text for part in ("no passphrase", "etcd_cluster_ca_dir", "accept=ca_lost"))


def test_the_place_of_the_directory_matters_only_for_new_cas():
    for run, problems in ((Run(), []), (Run(ROTATE, **REPLACE_CAS), [("path_unusable", "read-only")])):
        lost(run).ca.update(unreadable_cas("read-only"))
        assert [one[:2] for one in cluster_preflight(run.context())] == problems


@pytest.mark.parametrize("exists", [False, True])
def test_hosts_without_certificates_need_a_directory_that_works(exists):
    run = Run()
    run.ca.update(exists=exists, usable=[], problems=["problem"])
    (refusal,) = cluster_preflight(run.context())
    assert refusal[:2] == ("ca_lost" if exists else "path_unusable", "problem")


@pytest.mark.parametrize("is_current", [False, True])
def test_a_member_restarts_only_for_its_own_bundles(is_current):
    run, mark = lost(Run()), bundle_digest(["OWN", "OWN PEER"])
    run.host()["outdated"] = [TRUST_MARK]
    run.observed()["service"]["marks"] = {TRUST_MARK: mark if is_current else "earlier"}
    assert signing.with_trust(run.observed(), ["", ""]) == run.observed()
    run.observed().update(signing.with_trust(run.observed(), signing.installed_bundles(run.context(), run.observed())))
    assert (not run.host()["outdated"], extra_environment(run.context())) == (is_current, {TRUST_MARK: mark})


def test_the_history_the_keys_and_valid_certificates_stay():
    run = lost(Run())
    run.ca["keys"] = {"ca": "plain"}
    run.observed()["history"]["record"].update(trusted_cas=["a", "b"], incoming_cas=["b"], retired_cas=["c"])
    assert (due_record(run.context(), "c1", None), keys_to_encrypt(run.context(ca_passphrase="x"))) == (None, [])
    assert {one["renew_before_days"] for one in required_certificates(run.context())} == {0}


def test_certificates_come_with_their_directory():
    assert [one["path"] for one in staged_directories(Run(ROTATE).context(certificates_only=True))] == [PKI]
    assert staged_directories(Run("restart").context()) == []


def test_clients_get_only_a_bundle_that_all_members_have():
    run = lost(with_clients())
    assert request(run, 0)["files"]["ca.crt"] == "OWN"
    run.observed("h2")["contents"][f"{PKI}/ca.crt"] = "OWN AND NEW"
    assert "ca.crt" not in request(run, 0)["files"]


@pytest.mark.parametrize(
    ("state", "works"), [({**DUE, "can_wait": True}, True), (DUE, False), ({"loses_trust": True}, False)]
)
def test_a_client_keeps_a_certificate_that_works(state, works):
    run = lost(with_clients("main", {**CURRENT, **state, "changed_paths": ["/k/client.env"]}))
    assert codes(client_checks.client_preflight(run.context())) == ([] if works else ["ca_lost"])
    assert updates(run) == ([("cp1", None)] if works else [])
    assert "api on cp1" in client_checks.client_notes(run.context())


@pytest.mark.parametrize("stage", ["settled", "new_ca_trusted", "new_ca_signs", "new_ca_takes_over"])
def test_a_replacement_runs_every_stage(stage):
    run = lost(with_clients(ROTATE, OLD_BUNDLE, DUE, **REPLACE_CAS))
    run.ca["stage"] = stage
    assert (all(rotation_stages(run.context())), list(client_checks.client_preflight(run.context()))) == (True, [])


def test_a_rotation_follows_the_extension_that_the_clients_lack():
    run = with_clients(ROTATE, OLD_BUNDLE, rotate_ca=True)
    assert all(rotation_stages(run.context(history={"applied": [["trust", "n1"]], "reported": {}})))


def test_clients_follow_new_cas_without_a_move():
    run = with_clients()
    run.certificates["hosts"][0]["installs_ca"] = True
    assert clients.client_phase(run.context()) == "after"
    run.ca.update(NO_CA)
    assert updates(run) == [("cp1", 0), ("cp2", 1), ("pg", 2)]


def test_a_given_ca_signs_only_once_the_clients_trust_it():
    run = with_clients("main", UNREACHABLE, certificates="given")
    run.certificates["switches_ca"] = True
    assert codes(client_checks.client_preflight(run.context())) == ["would_lock_out_clients"]


def test_the_preview_of_a_replacement_names_the_directory_of_the_new_cas():
    assert "/new-cas" in rotation_text(lost(Run(ROTATE, ca_dir="/new-cas", **REPLACE_CAS)).context())


def test_the_refusal_names_the_host_of_a_remote_ca_directory():
    assert "/ca on signer" in signing.signing_refusal(lost(Run(ca_host="signer")).context(), "certificates").message
