# Copyright (c) 2026, the quorum.etcd founders
# GNU General Public License v3.0 or later (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""The creation and encryption of private CAs."""

from __future__ import annotations

import functools
import json
import os
import shutil
import ssl
import subprocess
import sys
import time
from pathlib import Path

import pytest
from ansible_collections.quorum.etcd.plugins.module_utils._functions.ca_files import write_cas
from ansible_collections.quorum.etcd.plugins.module_utils._functions.ca_info import read_cas
from ansible_collections.quorum.etcd.plugins.module_utils._functions.etcd_ca_extend import extend_ca
from ansible_collections.quorum.etcd.plugins.module_utils._functions.host_cleanup import clean_up
from cryptography import x509

from tests.integration.modules.driver import call_function
from tests.support.checkouts import make_checkout, published, track
from tests.support.documentation import ROOT
from tests.support.trees import read_tree, write_tree
from tests.unit.plugins.module_utils._module.host_tasks import in_both_modes, mode_of

STORED = ROOT / "tests/unit/stored_formats/fixtures/ac6f989/ca"
PASSPHRASE = "pässphrase 4711"
VAULT = b"$ANSIBLE_VAULT;1.1;AES256\n3030\n"

write = functools.partial(call_function, write_cas)


def call(directory, action="create", check_mode=False, **args):
    paths = [str(directory / name) for name in ("ca", "peer-ca")]
    args = {action: paths, "organization": "orders", "days": 30, "mode": "0640", **args}
    result = write(check_mode, **args).json
    assert "4711" not in json.dumps(result)
    return result


def files(directory):
    return {path.name: path.read_bytes() for path in directory.iterdir()}


def profile(path):
    certificate = x509.load_pem_x509_certificate(path.read_bytes())
    extensions = {(one.oid, one.critical and one.value) for one in certificate.extensions}
    return extensions, certificate.signature_algorithm_oid, certificate.public_key().curve.name


def test_new_cas_have_the_profile_of_the_first_release_and_are_created_once(tmp_path):
    assert (call(tmp_path, check_mode=True)["changed"], files(tmp_path)) == (True, {})
    assert call(tmp_path)["changed"]
    assert profile(tmp_path / "ca.crt") == profile(STORED / "ca.crt")
    assert {(path.suffix, path.stat().st_mode & 0o777) for path in tmp_path.iterdir()} == {
        (".key", 0o640),
        (".crt", 0o644),
    }
    before = files(tmp_path)
    assert (call(tmp_path)["changed"], files(tmp_path)) == (False, before)


def test_stored_keys_are_encrypted_through_links(tmp_path):
    for name, content in files(STORED).items():
        (tmp_path / f"real-{name}").write_bytes(content)
        (tmp_path / name).symlink_to(f"real-{name}")
    assert call(tmp_path, "encrypt", passphrase=PASSPHRASE)["changed"]
    assert b"BEGIN ENCRYPTED PRIVATE KEY" in files(tmp_path)["real-ca.key"]
    ssl.SSLContext(ssl.PROTOCOL_TLS_SERVER).load_cert_chain(STORED / "ca.crt", tmp_path / "ca.key", PASSPHRASE)


@pytest.mark.parametrize("name", ["ca.key", "ca.crt"])
def test_an_unusable_file_is_not_replaced(tmp_path, name):
    (tmp_path / name).write_text("something else")
    assert call(tmp_path)["failed"]
    assert (files(tmp_path)[name], (tmp_path / "peer-ca.crt").exists()) == (b"something else", False)


def create_ca(root, **options):
    """Creates `ca.crt` and `ca.key`."""
    usual = {"organization": "orders", "days": 30, "mode": "0600"}
    return write(create=[root / "ca"], **{**usual, **options})


def days_left(certificate):
    return (certificate.not_valid_after_utc.timestamp() - time.time()) / 86400


def test_new_ca_has_its_name_lifetime_and_passphrase(tmp_path):
    create_ca(tmp_path, days=40, passphrase=PASSPHRASE)
    certificate = x509.load_pem_x509_certificate((tmp_path / "ca.crt").read_bytes())
    assert certificate.subject.rfc4514_string() == "CN=orders ca,O=orders"
    assert days_left(certificate) == pytest.approx(40, abs=0.01)
    assert b"ENCRYPTED" in (tmp_path / "ca.key").read_bytes()


def test_new_directories_and_keys_get_the_group(tmp_path, monkeypatch):
    changes = []
    monkeypatch.setattr(os, "chown", lambda path, *owners: changes.append((Path(path).name, *owners)))
    directory = tmp_path / "cas/orders"
    create_ca(directory, directory=directory, directory_mode="0750", gitignore=directory, group="4242")
    assert (mode_of(directory.parent), mode_of(directory)) == (0o750, 0o750)
    assert (directory / ".gitignore").read_text() == "*\n"
    assert changes == [(name, -1, 4242) for name in ("cas", "orders", "ca.key.new")]


def test_shared_directory_of_another_user_is_not_touched(tmp_path, monkeypatch):
    tmp_path.chmod(0o2770)
    for name in ("chown", "chmod"):
        monkeypatch.setattr(os, name, lambda *_arguments: pytest.fail("only its owner may do that"))
    assert write(directory=tmp_path, directory_mode="2770", group=str(tmp_path.stat().st_gid), mode="0660").ok


@in_both_modes
def test_key_is_encrypted_in_place_unless_in_check_mode(tmp_path, check_mode):
    key = shutil.copyfile(STORED / "ca.key", tmp_path / "ca.key")
    key.chmod(0o640)
    assert write(check_mode, encrypt=[tmp_path / "ca"], passphrase=PASSPHRASE, mode="0600").changed
    assert (b"ENCRYPTED" in key.read_bytes()) is not check_mode
    assert (list(files(tmp_path)), mode_of(key)) == (["ca.key"], 0o640)


def test_only_a_new_directory_is_a_change(tmp_path):
    assert [write(directory=tmp_path / "cas", mode="0600").changed for _run in range(2)] == [True, False]


@in_both_modes
def test_only_the_owner_keeps_access(tmp_path, check_mode):
    tmp_path.chmod(0o755)
    assert write(check_mode, restrict=[tmp_path], mode="0600").changed
    assert mode_of(tmp_path) == (0o755 if check_mode else 0o700)


def test_given_keys_are_private_and_precede_the_certificates(tmp_path):
    key = {str(tmp_path / "ca.key"): "secret 4711\n"}
    assert not write(keys=key, certificates={str(tmp_path / "missing/ca.crt"): "ca"}, mode="0640").ok
    assert (files(tmp_path), mode_of(tmp_path / "ca.key")) == ({"ca.key": b"secret 4711\n"}, 0o640)
    assert write(certificates={str(tmp_path / "ca.crt"): "ca"}, mode="0640").changed
    assert (files(tmp_path)["ca.crt"], mode_of(tmp_path / "ca.crt")) == (b"ca", 0o644)


def test_copied_key_keeps_its_mode_replaces_a_link_and_precedes_the_certificates(tmp_path):
    write_tree(tmp_path, {"new.key": b"new", "shared.key": b"old"})
    (tmp_path / "new.key").chmod(0o400)
    (tmp_path / "ca.key").symlink_to("shared.key")
    copies = {str(tmp_path / f"new.{kind}"): str(tmp_path / f"ca.{kind}") for kind in ("crt", "key")}
    assert not write(copies=copies, mode="0600").ok
    assert files(tmp_path) == {"new.key": b"new", "ca.key": b"new", "shared.key": b"old"}
    assert mode_of(tmp_path / "ca.key") == 0o400


def test_directory_is_renamed_once(tmp_path):
    write_tree(tmp_path, {"prepared/ca.crt": b"ca"})
    renames = {str(tmp_path / "prepared"): str(tmp_path / "trusted")}
    assert [write(renames=renames, mode="0600").changed for _run in range(2)] == [True, False]
    assert read_tree(tmp_path) == {"trusted/ca.crt": b"ca"}


def test_every_path_may_be_in_the_home_directory(tmp_path, monkeypatch):
    monkeypatch.setenv("HOME", str(tmp_path))
    contents = {"keys": {"~/new/ca.key": "the key"}, "certificates": {"~/new/ca.crt": "ca"}}
    moves = {"copies": {"~/new/ca.key": "~/ca.key"}, "renames": {"~/new": "~/signing"}}
    assert write(directory="~/new", mode="0600", **contents, **moves).changed
    assert call_function(clean_up, paths=["~/signing/ca.key"]).changed
    assert read_tree(tmp_path) == {"ca.key": b"the key", "signing/ca.crt": b"ca"}


def test_cas_in_the_home_directory_are_created_protected_read_and_extended(tmp_path, monkeypatch):
    monkeypatch.setenv("HOME", str(tmp_path))
    cas = ["~/cas/ca", "~/cas/peer-ca"]
    assert write(directory="~/cas", gitignore="~/cas", create=cas, organization="a", days=1, mode="0640").changed
    assert write(restrict=["~/cas/ca.key"], encrypt=cas, passphrase=PASSPHRASE, mode="0600").changed
    assert call_function(read_cas, path="~/cas", passphrase=PASSPHRASE)["usable"] == ["ca", "peer-ca"]
    assert call_function(extend_ca, path="~/cas/ca.crt", passphrase=PASSPHRASE).changed
    assert (mode_of(tmp_path / "cas/ca.key"), (tmp_path / "cas/.gitignore").exists()) == (0o600, True)


def test_the_controller_imports_the_functions_without_cryptography():
    names = ("ca_files", "ca_info", "etcd_ca_extend", "expired_certificates", "member_certificates")
    imports = ", ".join(f"module_utils._functions.{name}" for name in names)
    program = f"import sys, {imports}; assert not {{'cryptography', 'ansible'}} & set(sys.modules)"
    subprocess.run([sys.executable, "-c", program], cwd=ROOT / "plugins", check=True)


@pytest.mark.parametrize("name", ["ca", "peer_ca"])
def test_an_unusable_given_bundle_is_named_by_its_variable(name):
    good = (STORED / "ca.crt").read_text()
    result = call_function(read_cas, bundles={"ca": good, "peer_ca": good, name: good[:200]})
    assert result["msg"].startswith(f"etcd_cluster_{name}_cert ")


def plain_keys(root):
    return [name for name, content in published(root).items() if b"PRIVATE KEY" in content]


@pytest.mark.parametrize(("old_key", "is_tracked"), [(VAULT, True), (VAULT, False), (b"plain", True)])
def test_no_plain_key_replaces_one_in_vault_or_in_git(tmp_path, old_key, is_tracked):
    new_key = (STORED / "ca.key").read_bytes()
    write_tree(tmp_path, {"new/ca.key": new_key, "ca.key": b"old", "peer-ca.key": old_key})
    if is_tracked:
        track(tmp_path, "peer-ca.key")
    before = read_tree(tmp_path)
    (tmp_path / "new/peer-ca.key").symlink_to("ca.key")
    copies = {str(tmp_path / "new" / name): str(tmp_path / name) for name in ("ca.key", "peer-ca.key")}
    assert not write(copies=copies, mode="0600").ok
    assert not write(keys={str(tmp_path / "peer-ca.key"): new_key.decode()}, mode="0600").ok
    assert not write(replaces=[str(tmp_path / "peer-ca.key")], mode="0600").ok
    (tmp_path / "new/peer-ca.key").unlink()
    assert read_tree(tmp_path) == before


def test_encrypted_keys_replace_tracked_ones(tmp_path):
    write_tree(tmp_path, {"new/ca.key": VAULT + b"31", "ca.key": VAULT, "peer-ca.key": b""})
    track(tmp_path, "ca.key", "peer-ca.key")
    (tmp_path / "peer-ca.key").unlink()
    assert write(copies={str(tmp_path / "new/ca.key"): str(tmp_path / "ca.key")}, mode="0600").changed
    assert not write(create=[tmp_path / "peer-ca"], organization="a", days=1, mode="0600").ok
    assert write(create=[tmp_path / "peer-ca"], organization="a", days=1, mode="0600", passphrase=PASSPHRASE).changed
    assert not (tmp_path / ".gitignore").exists()


def test_git_stages_no_plain_key_in_any_stage_of_a_rotation(tmp_path):
    write_tree(make_checkout(tmp_path), {".gitignore": b"*\n!*/\n!*.*\n"})
    prepared, trusted = tmp_path / "new-prepared", tmp_path / "new-trusted"
    assert create_ca(prepared, directory=prepared, gitignore=tmp_path).changed
    assert plain_keys(tmp_path) == []
    assert write(renames={str(prepared): str(trusted)}, mode="0600").changed
    assert plain_keys(tmp_path) == []
    assert write(copies={str(trusted / "ca.key"): str(tmp_path / "ca.key")}, mode="0600").changed
    # As after a kill.
    shutil.copyfile(tmp_path / "ca.key", tmp_path / "ca.key.new")
    assert (plain_keys(tmp_path), "new-trusted/ca.crt" in published(tmp_path)) == ([], True)
