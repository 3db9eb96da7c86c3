# Copyright (c) 2026, the quorum.etcd founders
# GNU General Public License v3.0 or later (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""etcd_backup with the program age."""

from __future__ import annotations

import json
import shutil
import subprocess
from pathlib import Path

import pytest
from ansible.parsing.vault import VaultLib, VaultSecret

from etcd_testbed import releases
from tests.integration.modules.driver import run_main
from tests.support.age_keys import new_key, new_ssh_key
from tests.support.ansible_playbook import run
from tests.support.checkouts import make_checkout, staged_files

VALUE = "a-secret-value"


@pytest.fixture
def backups(etcd_cluster, tmp_path):
    """Runs one task for each set of options, and returns the results. No run may leave plaintext."""
    etcd_cluster.put("key", VALUE)

    def play(*options, environment=None):
        common = {"endpoints": etcd_cluster.endpoints, "dest": str(tmp_path / "backups")}
        tasks = [{"quorum.etcd.etcd_backup": {**common, **one}, "ignore_errors": True} for one in options]
        (tmp_path / "play.yml").write_text(json.dumps([{"hosts": "localhost", "gather_facts": False, "tasks": tasks}]))
        results = [task.result for task in run([str(tmp_path / "play.yml")], tmp_path, environment)]
        files = (path for path in (tmp_path / "ansible").rglob("*") if path.is_file())
        assert [path for path in files if VALUE.encode() in path.read_bytes()] == []
        return results

    return play


def code_of(result):
    return result.get("refusal", {}).get("code")


@pytest.mark.etcd(size=1)
def test_plain_and_encrypted_backups_expire_without_the_key_and_age_alone_decrypts(etcd_cluster, backups, tmp_path):
    first, second = new_key(tmp_path / "first"), new_key(tmp_path / "second")
    offsite = ["cp", "{path}", str(tmp_path / "offsite")]
    encrypted = {"recipients": [first.recipient, second.recipient], "keep": 1, "offsite_command": offsite}
    *older, newest = backups({}, encrypted, encrypted)
    path = Path(newest["snapshot"]["path"])
    assert {one.name for one in path.parent.iterdir()} == {".gitignore", ".retention", path.name, f"{path.name}.json"}
    assert [older[1]["removed"], newest["removed"]] == [[one["snapshot"]["path"]] for one in older]
    record = json.loads(Path(f"{path}.json").read_text())
    assert (record["revision"], record["key_count"], record["recipients"]) == (2, 1, encrypted["recipients"])
    assert (path.stat().st_mode & 0o777, (tmp_path / "offsite").read_bytes()) == (0o600, path.read_bytes())
    assert VALUE.encode() not in path.read_bytes()
    assert run_main("etcd_snapshot", {"dest": str(path), "state": "verified"}).refusal == "not_a_snapshot"

    subprocess.run(["age", "-d", "-i", second.identity, "-o", tmp_path / "plain.db", path], check=True)
    etcdutl = releases.find(etcd_cluster.version).etcd.with_name("etcdutl")
    restore = [etcdutl, "snapshot", "restore", tmp_path / "plain.db", "--data-dir", tmp_path / "restored"]
    subprocess.run(restore, check=True, capture_output=True)
    assert VALUE.encode() in (tmp_path / "restored/member/snap/db").read_bytes()


@pytest.mark.etcd(size=1)
def test_plaintext_is_uploaded_only_on_request_and_git_stages_no_backup(etcd_cluster, tmp_path):
    checkout, bucket, module = make_checkout(tmp_path / "checkout"), tmp_path / "bucket", "quorum.etcd.etcd_backup"
    bucket.mkdir()
    upload = ["cp", "{path}", str(bucket)]
    common = {"endpoints": etcd_cluster.endpoints, "dest": str(checkout / "backups"), "offsite_command": upload}
    refused = [
        {module: common},
        {module: {**common, "recipients": "{{ keys | default('') }}"}},
        {module: {**common, "recipients": "{{ query('fileglob', 'keys/*.pub') }}"}},
    ]
    chosen = {module: {**common, "allow_plaintext": True}}
    play = {"hosts": "localhost", "gather_facts": False, "ignore_errors": True, "tasks": [*refused, chosen]}
    (tmp_path / "play.yml").write_text(json.dumps([play]))

    codes = [code_of(task.result) for task in run([str(tmp_path / "play.yml")], tmp_path)]

    assert codes == ["recipients_missing"] * 3 + [None]
    assert (len(list(bucket.iterdir())), staged_files(checkout)) == (1, [])


@pytest.mark.follows("encryption_failed", "identity_unusable")
@pytest.mark.etcd(size=1)
def test_bad_keys_and_files_are_refused(etcd_cluster, backups, tmp_path):
    key, other = new_key(tmp_path / "identity"), new_key(tmp_path / "other")
    mistyped, private = backups({"recipients": [key.recipient[:-1]]}, {"recipients": [key.secret]})
    assert (code_of(mistyped), "recipients" in private["msg"]) == ("encryption_failed", True)
    assert (key.secret in json.dumps(private), (tmp_path / "backups").exists()) == (False, False)

    rehearsal = {"rehearse_with": str(releases.find(etcd_cluster.version).etcd)}
    (saved,) = backups({"recipients": [key.recipient], "identity": str(other.identity), **rehearsal})
    assert (code_of(saved), saved["rehearsed"]) == ("identity_unusable", False)
    path = saved["snapshot"]["path"]
    truncated, broken = shutil.copy(path, tmp_path / "truncated"), tmp_path / "broken"
    truncated.write_bytes(truncated.read_bytes()[:-100])
    broken.write_text(key.secret[:-1])
    cases = [(path, None), (path, other.identity), (path, broken), (path, tmp_path / "no"), (truncated, key.identity)]
    options = [
        {"src": str(file), "identity": str(one or ""), **rehearsal} for file, one in [*cases, (path, key.identity)]
    ]
    *refused, rehearsed = backups(*options)
    assert list(map(code_of, refused)) == [*["identity_unusable"] * 4, "snapshot_damaged"]
    assert key.recipient in refused[0]["refusal"]["next_step"]
    assert key.secret[20:40] not in json.dumps(refused)
    assert (rehearsed["rehearsed"], rehearsed["snapshot"]["cluster_id"]) == (True, saved["snapshot"]["cluster_id"])


@pytest.mark.etcd(size=1)
def test_lost_recipients_do_not_end_encryption(backups, tmp_path):
    key = new_key(tmp_path / "identity")
    lost = [{}, *({"recipients": value} for value in ([], "", None, [""], "# no key", False))]
    before, _encrypted, *refused, after = backups(
        {"recipients": ""}, {"recipients": [key.recipient]}, *lost, {"allow_plaintext": True}
    )
    assert [result.get("failed") for result in refused] == [True] * len(lost)
    assert {code_of(result) for result in refused[:4]} == {"recipients_missing"}
    assert set(map(str, tmp_path.glob("backups/*.db"))) == {before["snapshot"]["path"], after["snapshot"]["path"]}


@pytest.mark.etcd(size=1)
def test_key_files_from_windows_work_with_and_without_vault(etcd_cluster, backups, tmp_path):
    keys = [new_ssh_key(tmp_path / "plain"), new_ssh_key(tmp_path / "vaulted")]
    for key in keys:
        key.identity.write_text(key.identity.read_text(), "utf-16", newline="\r\n")
    vaulted = keys[1].identity
    vaulted.write_bytes(VaultLib().encrypt(vaulted.read_bytes(), VaultSecret(b"test")))
    (tmp_path / "password").write_text("test")
    listed = f"# ops, on call\n{keys[0].recipient}\n\n  {keys[1].recipient}\n"
    (tmp_path / "recipients").write_text(listed, "utf-8-sig", newline="\r\n")
    common = {
        "recipients": "{{ lookup('file', 'recipients') }}",
        "rehearse_with": str(releases.find(etcd_cluster.version).etcd),
    }
    options = [{**common, "identity": str(key.identity)} for key in keys]
    results = backups(*options, environment={"ANSIBLE_VAULT_PASSWORD_FILE": str(tmp_path / "password")})
    assert [result.get("rehearsed") for result in results] == [True, True], results
    assert list(map(code_of, backups(options[1]))) == ["identity_unusable"]
