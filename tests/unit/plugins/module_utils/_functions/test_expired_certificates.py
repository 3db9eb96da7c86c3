# Copyright (c) 2026, the quorum.etcd founders
# GNU General Public License v3.0 or later (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""expired_certificates, from its arguments to the signed and installed certificates."""

import functools

import pytest
from ansible_collections.quorum.etcd.plugins.module_utils._functions import expired_certificates
from cryptography.hazmat.primitives import serialization

from tests.integration.modules.driver import call_function
from tests.support.trees import read_tree, write_tree
from tests.unit.plugins.module_utils._functions.test_ca_files import PASSPHRASE, days_left
from tests.unit.plugins.module_utils._module.host_tasks import in_both_modes
from tests.unit.plugins.module_utils._operations.tls.test_expired_files import CA, KEY, LEAF, OLD_CA, PAIR, load

sign = functools.partial(call_function, expired_certificates.sign)
install = functools.partial(call_function, expired_certificates.install)


def test_certificates_are_signed_again_unless_a_valid_copy_is_known(tmp_path):
    (tmp_path / "ca.key").write_text(CA.key)
    leaf, ca, valid = sign(texts=[LEAF, OLD_CA, PAIR.cert], ca_key=tmp_path / "ca.key", known_cas=[CA.cert])["signed"]
    assert days_left(load(leaf["certificate"])) == pytest.approx(365, abs=0.1)
    assert ca["certificate"] == CA.cert
    assert (valid["certificate"], bool(valid["problem"])) == ("", True)


@pytest.mark.parametrize("passphrase", ["", PASSPHRASE])
def test_given_key_is_decrypted_with_the_passphrase(tmp_path, passphrase):
    encryption = serialization.BestAvailableEncryption(PASSPHRASE.encode())
    content = KEY.private_bytes(serialization.Encoding.PEM, serialization.PrivateFormat.PKCS8, encryption).decode()
    (signed,) = sign(texts=[LEAF], ca_key=tmp_path / "missing", ca_key_content=content, passphrase=passphrase)["signed"]
    assert bool(signed["certificate"]) is bool(passphrase)


@in_both_modes
def test_renewal_is_installed_in_the_named_files_unless_in_check_mode(tmp_path, check_mode):
    before = {"named.crt": LEAF.encode(), "other.crt": LEAF.encode()}
    after = {**before, "named.crt": PAIR.cert.encode(), "named.crt.before-renewal": LEAF.encode()}
    write_tree(tmp_path, before)
    assert install(paths=[tmp_path / "named.crt"], renewals={LEAF: PAIR.cert}, check_mode=check_mode).changed
    assert read_tree(tmp_path) == (before if check_mode else after)


def test_files_may_be_in_the_home_directory_and_a_missing_one_is_named(tmp_path, monkeypatch):
    monkeypatch.setenv("HOME", str(tmp_path))
    assert f"{tmp_path}/ca.key: " in sign(texts=[LEAF], ca_key="~/ca.key").message
    assert f"{tmp_path}/ca.crt: " in install(paths=["~/ca.crt"], renewals={}).message
