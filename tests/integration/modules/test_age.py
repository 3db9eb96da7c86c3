# Copyright (c) 2026, the quorum.etcd founders
# GNU General Public License v3.0 or later (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Keys and failures with an old and a new version of the program age."""

from __future__ import annotations

import os
import subprocess
import textwrap
from pathlib import Path

import pytest
from ansible_collections.quorum.etcd.plugins.module_utils._core.backup import encryption
from ansible_collections.quorum.etcd.plugins.module_utils._functions import member_backups
from ansible_collections.quorum.etcd.plugins.module_utils._operations.backup import age
from ansible_collections.quorum.etcd.plugins.module_utils._operations.cluster.exceptions import Refused

from tests.integration.modules.driver import call_function
from tests.support.age_keys import NEW_AGE, OLD_AGE, age_directory, new_key_of, new_ssh_key

# The first run builds age.
pytestmark = [pytest.mark.slow, pytest.mark.timeout(900)]

CONTENT = b"snapshot" * 10000
only_old = pytest.mark.parametrize("age_version", [OLD_AGE], indirect=True)
only_new = pytest.mark.parametrize("age_version", [NEW_AGE], indirect=True)


@pytest.fixture(autouse=True, params=[OLD_AGE, NEW_AGE])
def age_version(request, monkeypatch, tmp_path):
    monkeypatch.setenv("PATH", str(age_directory(request.param)), prepend=os.pathsep)
    monkeypatch.chdir(tmp_path)
    Path("plain").write_bytes(CONTENT)


@pytest.fixture(scope="module")
def keys(tmp_path_factory):
    folder = tmp_path_factory.mktemp("keys")
    return {
        "classic": new_key_of(OLD_AGE, folder / "classic"),
        "quantum": new_key_of(NEW_AGE, folder / "quantum"),
        "ssh": new_ssh_key(folder / "ssh"),
        "rsa": new_ssh_key(folder / "rsa", "rsa", "-b", "2048", "-m", "PEM"),
        "weak": new_ssh_key(folder / "weak", "rsa", "-b", "1024"),
        "ecdsa": new_ssh_key(folder / "ecdsa", "ecdsa"),
        "locked": new_ssh_key(folder / "locked", "ed25519", "-N", "passphrase"),
    }


def listed(template, keys):
    return [template.format(**{name: key.recipient for name, key in keys.items()})]


def encrypt_for(key, *options):
    command = [age_directory(NEW_AGE) / "age", "-r", key.recipient, *options, "-o", "encrypted", "plain"]
    subprocess.run(command, check=True, capture_output=True)


def decrypted(identity):
    age.decrypt("encrypted", "decrypted", identity)
    return Path("decrypted").read_bytes()


def refusal_of(function, *arguments):
    with pytest.raises(Refused) as raised:
        function(*arguments)
    return raised.value.refusal


@pytest.mark.parametrize(
    "template", ["{ssh}\n{rsa}\n{classic}", "{ssh}, {rsa},{classic}", "\ufeff# a, b\r\n {classic} {ssh}\r\n\r\n\t{rsa}"]
)
def test_every_listed_recipient_can_decrypt(keys, template):
    age.encrypt("plain", "encrypted", listed(template, keys))
    for name in ("ssh", "rsa", "classic"):
        assert subprocess.check_output(["age", "-d", "-i", keys[name].identity, "encrypted"]) == CONTENT


@pytest.mark.parametrize("line", ["{ecdsa}", "{weak}", "{classic}q", "{quantum}q", "/keys.txt", "{rsa} {classic}"])
def test_no_recipient_is_skipped(keys, line):
    assert refusal_of(age.check_recipients, listed("{ssh}\n" + line, keys)).code == "encryption_failed"


def test_a_private_key_without_its_prefix_is_not_repeated(keys):
    secret = keys["classic"].secret[5:]
    assert secret[20:30] not in repr(refusal_of(age.check_recipients, [secret]))


def test_classic_and_post_quantum_recipients_cannot_be_mixed(keys):
    refusal = refusal_of(age.check_recipients, listed("{quantum}\n{classic}", keys))
    assert refusal.message == encryption.mixed_recipients().message


@only_old
def test_the_host_with_an_old_age_is_named(keys):
    result = call_function(member_backups.check_upload, recipients=listed("{quantum}", keys), host="db-7")
    assert result.refusal == "encryption_failed"
    assert all(word in result["msg"] for word in ("db-7", OLD_AGE, "1.3", "-pq=false"))


@only_old
def test_an_old_age_is_blamed_only_for_a_post_quantum_file(keys):
    identity = keys["classic"].identity.read_text() + keys["quantum"].identity.read_text()
    encrypt_for(keys["quantum"])
    refusal = refusal_of(decrypted, identity)
    assert (refusal.code, OLD_AGE in refusal.message) == ("identity_unusable", True)
    encrypt_for(keys["ssh"])
    with pytest.raises(age.WrongIdentity):
        decrypted(identity)


@only_new
def test_a_new_age_uses_post_quantum_keys(keys):
    age.encrypt("plain", "encrypted", [keys["quantum"].recipient])
    assert decrypted(keys["classic"].identity.read_text() + keys["quantum"].identity.read_text()) == CONTENT


@pytest.mark.parametrize("name", ["classic", "ssh", "rsa"])
def test_any_key_in_a_mixed_and_indented_file_decrypts(keys, name):
    encrypt_for(keys[name])
    joined = "".join(key.identity.read_text() for key in reversed(keys.values()))
    assert decrypted("\ufeff" + textwrap.indent(joined, "  ").replace("\n", "\r\n")) == CONTENT


def test_an_unusable_identity_is_not_damage_and_is_not_repeated(keys):
    encrypt_for(keys["locked"])
    secret = keys["classic"].secret
    files = [key.identity.read_text() for key in keys.values()]
    for identity in ("", secret[:-1], f"{secret}1", keys["classic"].recipient, "AGE-PLUGIN-TEST-10Q32NLXM", *files):
        with pytest.raises(age.WrongIdentity) as raised:
            decrypted(identity)
        assert secret[20:30] not in str(raised.value)


@pytest.mark.parametrize("options", [(), ("--armor",)])
def test_a_truncated_or_changed_file_is_damaged(keys, options):
    encrypt_for(keys["classic"], *options)
    whole = Path("encrypted").read_bytes()
    # In the header, in the nonce, before the first chunk, after it, and in the last one.
    truncated = [whole[:size] for size in (60, 175, 184, 184 + 65552, -50)]
    changed = [whole[:offset] + b"AAAA" + whole[offset + 4 :] for offset in (210, 70000)]
    for content in (*truncated, *changed, whole + b"more"):
        Path("encrypted").write_bytes(content)
        assert refusal_of(decrypted, keys["classic"].secret).code == "snapshot_damaged"


def test_a_full_disk_is_not_damage(keys):
    key = keys["classic"]
    encrypt_for(key)
    assert refusal_of(age.decrypt, "encrypted", "/dev/full", key.secret).code == "path_unusable"
    assert refusal_of(age.encrypt, "plain", "/dev/full", [key.recipient]).code == "path_unusable"


@only_new
@pytest.mark.parametrize(
    "script",
    [
        "true",
        "kill -9 $$",
        "echo fatal error: out of memory",
        "echo age: error: failed to read header: read $3: input/output error",
        "echo age: error: cannot use $(cat)",
    ],
)
def test_an_unknown_failure_is_not_damage(keys, script, tmp_path, monkeypatch):
    key = keys["classic"]
    encrypt_for(key)
    Path("age").write_text(f"#!/bin/sh\n{script} >&2\nexit 1\n")
    Path("age").chmod(0o755)
    monkeypatch.setenv("PATH", str(tmp_path), prepend=os.pathsep)
    refusal = refusal_of(decrypted, key.secret)
    assert refusal.code == "path_unusable"
    assert key.secret[20:30] not in refusal.message
