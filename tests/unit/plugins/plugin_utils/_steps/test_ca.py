# Copyright (c) 2026, the quorum.etcd founders
# GNU General Public License v3.0 or later (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""The steps on the host of the CAs."""

import pytest
from ansible.errors import AnsibleError
from ansible_collections.quorum.etcd.plugins.module_utils._core.refusals.refusal import Refusal
from ansible_collections.quorum.etcd.plugins.plugin_utils._steps import ca

from tests.unit.plugins.module_utils._core.role.clients.test_clients import DUE, with_clients
from tests.unit.plugins.module_utils._core.role.instances import instance
from tests.unit.plugins.module_utils._core.role.runs import Run
from tests.unit.plugins.plugin_utils._steps.checked import play
from tests.unit.plugins.plugin_utils._steps.states import renewing

READ = "ca_info"
PREPARED = ["/ca/new-prepared/ca", "/ca/new-prepared/peer-ca"]
VAULTED = {"keys": {"ca": "vault", "peer-ca": "plain"}, "usable": ["peer-ca"], "warnings": ["A key is in the vault."]}


def with_ca(entry_point="rotate_certificates", **fields):
    run = Run(entry_point)
    run.ca.update(fields)
    return run


def test_the_cas_are_read_on_their_own_host():
    for options, host in (({}, "localhost"), ({"ca_host": "vault"}, "vault")):
        (call,) = play("ca.read", Run(**options).context()).calls
        assert (call.host, call.args["path"]) == (host, "/ca")
    given = play("ca.read", Run(certificates="given", ca_cert="/a.pem", peer_ca_cert="/b.pem").context())
    assert given.args(READ)["bundles"] == {"ca": "content of /a.pem", "peer_ca": "content of /b.pem"}
    assert play("ca.read", Run(tls=False).context()).result["exists"] is False


def test_cas_with_a_vaulted_key_are_read_again_with_that_key_decrypted():
    step = play("ca.read", Run().context(), ca_info=[VAULTED, {"usable": ["ca", "peer-ca"]}])
    assert [call.args["decrypted_keys"] for call in step.calls] == [{}, {"ca": "content of /ca/ca.key"}]
    assert (step.result["usable"], step.warnings) == (["ca", "peer-ca"], [])


@pytest.mark.parametrize(
    ("options", "answers"),
    [({}, {"lookup": AnsibleError("no vault secrets were found")}), ({"ca_host": "vault"}, {})],
    ids=["no password", "on another host"],
)
def test_a_vaulted_key_that_cannot_be_decrypted_is_reported_by_the_first_reading(options, answers):
    step = play("ca.read", Run(**options).context(), ca_info=VAULTED, **answers)
    assert (step.labels, step.result["usable"], step.warnings) == ([READ], ["peer-ca"], VAULTED["warnings"])


def test_no_cas_are_created_in_a_directory_that_cannot_be_read():
    step = play("ca.read", Run().context(), ca_info={"failed": True, "msg": "denied", "permission_denied": True})
    assert (step.outcome, step.result["creation_problems"], step.warnings) == ("ok", ["denied"], ["denied"])


@pytest.mark.parametrize(
    ("verdict", "outcome", "warnings"),
    [(Refusal("ambiguous_identity", "two", "Select one."), "ambiguous_identity", []), (["moved"], "ok", ["moved"])],
)
def test_the_directory_must_be_that_of_this_cluster(monkeypatch, verdict, outcome, warnings):
    monkeypatch.setattr(ca, "check_ca_directory", lambda *_options: verdict)
    step = play("ca.read", Run().context())
    assert (step.outcome, step.warnings) == (outcome, warnings)


@pytest.mark.parametrize(("passphrase", "encrypted"), [("", []), ("phrase", ["/ca/ca"])])
def test_exposed_keys_are_restricted_and_plain_ones_encrypted(passphrase, encrypted):
    step = play("ca.protect", with_ca(exposed=["/ca/ca.key"]).context(ca_passphrase=passphrase))
    assert (step.args("ca_files")["restrict"], step.args("ca_files")["encrypt"]) == (["/ca/ca.key"], encrypted)


def test_cas_are_created_only_if_there_are_none():
    assert play("ca.create", renewing(with_ca("main")).context()).outcome == "idle"
    args = play("ca.create", renewing(with_ca("main", exists=False)).context(ca_passphrase="phrase")).args("ca_files")
    assert (args["create"], args["mode"], args["passphrase"]) == (["/ca/ca", "/ca/peer-ca"], "0600", "phrase")
    assert args["gitignore"] == "/ca"


@pytest.mark.parametrize(("name", "key", "notes"), [("ca", None, 1), ("peer-ca", "content of /ca/peer-ca.key", 0)])
def test_an_expired_ca_is_extended_with_its_key(name, key, notes):
    run = with_ca()
    run.certificates["expired_cas"] = [name]
    step = play("ca.extend", run.context())
    assert (step.labels, step.calls[0].args.get("key_content")) == (["etcd_ca_extend", READ], key)
    assert len(step.shown) == notes


def test_certificates_are_signed_where_the_ca_keys_are():
    state = renewing(with_ca(), unusable=["n1"])
    (call,) = play("ca.issue", state.context(), {"only_unusable": True}).calls
    assert (call.host, list(call.args["ca_keys"])) == ("localhost", ["/ca/peer-ca.key"])
    assert play("ca.issue", state.context("h2"), {"only_unusable": True}).outcome == "idle"
    clients = play("ca.issue", with_clients("main", DUE).context(), {"for_clients": True}).calls[0].args
    assert [one["common_name"] for one in clients["certificates"]] == ["api"]


def test_imported_keys_are_written_secretly():
    run = with_ca("adopt", exists=False, keys={}).discover(instance())
    key = play("ca.read_key", run.context(ca_import={"name": "ca", "host": "h2", "key": "/ssl/ca-key.pem"}))
    assert key.calls[0].host == "h2"
    step = play("ca.store", run.context(imported_keys={"results": [key.result, {}]}))
    (call,) = step.all("ca_files")
    assert (call.args["keys"], call.args["mode"]) == ({"/ca/ca.key": "secret"}, "0600")
    assert "secret" not in str([step.result, step.shown])


def test_a_rotation_begins_without_the_cas_of_an_abandoned_one():
    step = play("ca.prepare_new", with_ca(keys={}).context(ca_passphrase="phrase"))
    assert step.labels == ["host_cleanup", "ca_files"]
    assert step.args("ca_files")["create"] == ["/ca/new-prepared/ca", "/ca/new-prepared/peer-ca"]


@pytest.mark.parametrize("passphrase", ["", "phrase"])
@pytest.mark.parametrize(
    ("keys", "models"),
    [
        ({"peer-ca": "vault", "ca": "vault"}, ["ca", "peer-ca"]),
        ({"ca": "plain", "peer-ca": "vault"}, ["peer-ca", "peer-ca"]),
        ({"peer-ca": "vault", "new-trusted/ca": "vault"}, ["new-trusted/ca", "peer-ca"]),
    ],
)
def test_new_keys_are_in_vault_before_they_are_written(keys, models, passphrase):
    step = play("ca.prepare_new", with_ca(keys=keys).context(ca_passphrase=passphrase))
    (call,) = step.all("ca_files")
    assert (call.args["create"], list(call.args["certificates"])) == ([], [f"{path}.crt" for path in PREPARED])
    assert call.args["keys"] == {
        f"{path}.key": f"encrypted like /ca/{model}.key" for path, model in zip(PREPARED, models)
    }


@pytest.mark.parametrize(
    ("options", "answers"),
    [({}, {"vault_secret": False}), ({"ca_host": "vault"}, {})],
    ids=["no password", "on another host"],
)
def test_keys_that_stay_plain_are_tested_against_the_old_ones_before_any_change(options, answers):
    step = play("ca.prepare_new", Run("rotate_certificates", **options).context(ca_passphrase=""), **answers)
    assert step.calls[0].args["replaces"] == ["/ca/ca.key", "/ca/peer-ca.key"]
    assert step.calls[-1].args["create"] == PREPARED


@pytest.mark.parametrize("passphrase", ["", "phrase"])
def test_plain_keys_of_an_unfinished_rotation_are_put_in_vault(passphrase):
    run = with_ca("main", keys={"ca": "vault", "new-signing/ca": "plain", "new-signing/peer-ca": "vault"})
    args = play("ca.protect", run.context(ca_passphrase=passphrase)).args("ca_files")
    assert (args["keys"], args["encrypt"]) == ({"/ca/new-signing/ca.key": "encrypted like /ca/ca.key"}, [])


@pytest.mark.parametrize("answers", [{"lookup": AnsibleError("unreadable")}, {"vault_secret": False}])
def test_a_run_without_the_vault_secret_leaves_those_keys(answers):
    run = with_ca("main", keys={"ca": "vault", "new-signing/ca": "plain"})
    assert play("ca.protect", run.context(ca_passphrase=""), **answers).args("ca_files")["keys"] == {}


def test_an_imported_key_is_put_in_vault_like_the_other():
    run = with_ca("adopt", exists=False, keys={"peer-ca": "vault"}).discover(instance())
    step = play("ca.store", run.context(imported_keys={"results": [{"name": "ca", "content": "S0VZ"}]}))
    assert step.args("ca_files")["keys"] == {"/ca/ca.key": "encrypted like /ca/peer-ca.key"}


def test_lost_cas_are_saved_from_the_hosts_before_anything_is_deleted():
    run = with_ca()
    run.certificates["keyless"] = {**dict.fromkeys(ca.signing.KeylessState._fields), "common_cas": {"ca": "OLD"}}
    step = play("ca.prepare_new", run.context())
    assert (step.labels[:2], step.calls[0].args["certificates"]) == (
        ["ca_files", "host_cleanup"],
        {"/ca/ca.crt": "OLD"},
    )


@pytest.mark.parametrize("name", ["ca.trust_new", "ca.sign_with_new"])
def test_a_stage_begins_with_one_rename(name):
    step = play(name, with_ca().context())
    assert (step.labels, len(step.args("ca_files")["renames"])) == (["ca_files", READ], 1)


def test_the_new_cas_are_copied_before_they_are_deleted():
    assert play("ca.replace_old", with_ca().context()).labels == ["ca_files", "host_cleanup", READ]


def test_without_imported_keys_only_the_certificates_are_stored():
    run = with_ca("adopt", exists=False, keys={}).discover(instance())
    args = play("ca.store", run.context()).args("ca_files")
    assert (args["keys"], list(args["certificates"])) == ({}, ["/ca/ca.crt", "/ca/peer-ca.crt"])
