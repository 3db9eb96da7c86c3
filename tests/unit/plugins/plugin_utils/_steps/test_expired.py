# Copyright (c) 2026, the quorum.etcd founders
# GNU General Public License v3.0 or later (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""The renewal of another tool's expired certificates."""

import pytest

from tests.unit.plugins.module_utils._core.role.existing.test_expired import CA, LEAF, adopting
from tests.unit.plugins.plugin_utils._steps.checked import play

SIGNED = {"signed": [{"certificate": "NEW", "problem": ""}]}
RENEWED = {"renewals": {"LEAF": "NEW"}}


@pytest.mark.parametrize(
    ("keys", "content"), [({}, "secret"), ({"ca": "vault"}, "content of /ca/ca.key"), ({"ca": "plain"}, None)]
)
def test_the_plan_signs_in_memory_and_shows_no_key(keys, content):
    run = adopting(LEAF)
    run.ca["keys"] = keys
    step = play("expired.plan", run.context(), expired_certificates=SIGNED)
    assert (step.result["renewals"], step.args("expired_certificates").get("ca_key_content")) == (
        {"LEAF": "NEW"},
        content,
    )
    assert not any(key in str([step.result, step.shown]) for key in ("secret", "c2VjcmV0", "content of"))


def test_a_wrong_key_is_found_before_any_change():
    wrong = {"signed": [{"certificate": "", "problem": "It is the key of another CA."}]}
    assert play("expired.plan", adopting(LEAF).context(), expired_certificates=wrong).outcome == "unusable_certificate"


def test_the_renewals_are_written_to_the_ca_directory_and_the_hosts():
    run = adopting(LEAF)
    run.ca["certificates"] = {"ca": "CA"}
    state = run.context(expired=RENEWED)
    assert play("expired.prepare", state).args("expired_certificates") == {"paths": ["/ca/ca.crt"], **RENEWED}
    assert play("expired.install", state).args("expired_certificates") == {"paths": [LEAF["path"]], **RENEWED}


@pytest.mark.parametrize(
    ("file", "labels"),
    [(LEAF, ["member_service start"]), (CA, ["member_service record_dependents", "systemctl restart"])],
)
def test_a_member_restarts_only_for_an_expired_ca(file, labels):
    assert play("expired.start", adopting(file).context()).labels == labels


def test_a_member_without_data_is_neither_started_nor_awaited():
    run = adopting(LEAF)
    run.make_new("h2")
    assert play("expired.start", run.context("h2")).outcome == "idle"
    assert [call.args["name"] for call in play("expired.await_members", run.context()).calls] == ["n1", "n3"]
