# Copyright (c) 2026, the quorum.etcd founders
# GNU General Public License v3.0 or later (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""The functions that write a host's files and read the CAs: what they report, and what they keep secret."""

from __future__ import annotations

import base64
import getpass
import grp
import os
from pathlib import Path

from ansible_collections.quorum.etcd.plugins.module_utils._functions import ca_info, host_files
from ansible_collections.quorum.etcd.plugins.module_utils._functions.runner import Request, run_requests

from tests.integration.modules.driver import call_function

# Of several lines, as a key is: quoted as Python writes a text, it is another text.
SECRET = "-----BEGIN\nthe key that nobody is to see\nEND-----\n"
TELLING = "nobody is to see"
MINE = {"owner": getpass.getuser(), "group": grp.getgrgid(os.getegid()).gr_name}


def key_and_settings(folder: Path) -> dict:
    return {
        "directories": [{"path": str(folder / "pki"), **MINE}],
        "files": [
            {"path": str(folder / "pki" / "peer.key"), "mode": "0600", **MINE},
            {"path": str(folder / "etcd.env"), "content": "ETCD_NAME=n1\n", **MINE},
        ],
        "secrets": {str(folder / "pki" / "peer.key"): SECRET},
    }


def test_check_mode_tells_what_the_run_then_does_and_a_second_run_does_nothing(tmp_path):
    wanted = key_and_settings(tmp_path)
    foreseen = call_function(host_files.ensure, check_mode=True, **wanted)
    assert not list(tmp_path.iterdir())
    done = call_function(host_files.ensure, **wanted)
    again = call_function(host_files.ensure, **wanted)

    assert (
        foreseen["changed_paths"]
        == done["changed_paths"]
        == [str(tmp_path / name) for name in ("pki", "pki/peer.key", "etcd.env")]
    )
    assert foreseen["diff"] == done["diff"]
    assert (foreseen.changed, done.changed, again.changed) == (True, True, False)


def test_the_diff_shows_settings_line_by_line(tmp_path):
    (tmp_path / "etcd.env").write_text("ETCD_NAME=before\n")
    run = call_function(host_files.ensure, files=key_and_settings(tmp_path)["files"][1:])
    [shown] = run["diff"]
    assert shown == {
        "before_header": str(tmp_path / "etcd.env"),
        "after_header": str(tmp_path / "etcd.env"),
        "before": "ETCD_NAME=before\n",
        "after": "ETCD_NAME=n1\n",
    }


def test_nothing_that_is_returned_holds_the_secret(tmp_path):
    run = call_function(host_files.ensure, **key_and_settings(tmp_path))
    assert run.changed
    assert (tmp_path / "pki" / "peer.key").read_text() == SECRET
    assert TELLING not in str(run.json)
    assert "ETCD_NAME=n1" in str(run.json)


def test_nothing_that_is_logged_holds_the_secret(tmp_path, log_of_the_host):
    request = Request(name="host_files.ensure", args=key_and_settings(tmp_path), check_mode=False, required=True)
    run_requests([request], "playbook", logs=True)
    assert (tmp_path / "pki" / "peer.key").read_text() == SECRET
    assert "Invoked" in str(log_of_the_host)
    assert TELLING not in str(log_of_the_host)


def test_an_unknown_owner_is_told_and_nothing_is_written(tmp_path):
    file = {"path": tmp_path / "a", "content": "text\n", **MINE, "owner": "nobody-at-all"}
    run = call_function(host_files.ensure, files=[file])
    assert not run.ok
    assert "there is no user nobody-at-all on this host" in run.message
    assert not list(tmp_path.iterdir())


def written(folder: Path, *names: str) -> Path:
    """A directory of CA certificates, each with its name for contents."""
    for name in names:
        (folder / name).parent.mkdir(parents=True, exist_ok=True)
        (folder / name).write_text(f"{name}\n")
    return folder


def test_the_ca_certificates_that_exist_are_read_and_no_others(tmp_path):
    run = call_function(ca_info.read_cas, path=written(tmp_path, "ca.crt", "new-signing/ca.crt", "archive/ca.crt"))
    assert run["certificates"] == {"ca": "ca.crt\n", "new-signing/ca": "new-signing/ca.crt\n"}
    assert (run["exists"], run["stage"], run["trust_mark"]) == (False, "new_ca_signs", "")
    assert run["signers"] == {"ca": "new-signing/ca", "peer-ca": "peer-ca"}
    assert run["signing"] == {"ca": "new-signing/ca.crt\n"}


def test_without_a_directory_there_are_no_ca_certificates(tmp_path):
    run = call_function(ca_info.read_cas, path=tmp_path / "nowhere")
    assert (run["certificates"], run["exists"], run["stage"]) == ({}, False, "settled")


def test_given_cas_are_read_from_their_text():
    run = call_function(ca_info.read_cas, bundles={"ca": "company.crt\n", "peer_ca": "company.crt\n"})
    assert run["bundles"] == {"ca": "company.crt\n", "peer-ca": "company.crt\n"}
    assert (run["exists"], run["signers"], len(run["trust_mark"])) == (True, {}, 16)


def test_a_ca_certificate_that_cannot_be_read_is_not_taken_for_absent(tmp_path):
    (tmp_path / "ca.crt").mkdir()
    run = call_function(ca_info.read_cas, path=tmp_path)
    assert not run.ok
    assert f"{tmp_path}/ca.crt cannot be read" in run.message


def test_private_cas_in_a_former_place_are_read_too(tmp_path):
    former = written(tmp_path / "former", "ca.crt", "peer-ca.crt")
    run = call_function(ca_info.read_cas, path=tmp_path / "now", former_paths=[former, tmp_path / "no"])
    assert run["elsewhere"] == {str(former): "ca.crt\n\npeer-ca.crt\n"}
    assert (run["exists"], run["problems"], run.warnings) == (False, [], "")


def test_private_cas_without_a_key_cannot_sign_and_it_is_said_why(tmp_path):
    run = call_function(ca_info.read_cas, path=written(tmp_path, "ca.crt", "peer-ca.crt"))
    assert [problem.partition(" is ")[0] for problem in run["problems"]] == [
        str(tmp_path / name) for name in ("ca.key", "peer-ca.key")
    ]


def test_the_passphrase_of_a_ca_is_in_nothing_that_is_returned(tmp_path):
    run = call_function(ca_info.read_cas, path=tmp_path, passphrase=TELLING, decrypted_keys={"ca": SECRET})
    assert run.ok
    assert TELLING not in f"{run.json} {run.warnings}"


def test_ca_certificates_that_are_encrypted_are_told(tmp_path):
    written(tmp_path, "peer-ca.crt")
    (tmp_path / "ca.crt").write_text("$ANSIBLE_VAULT;1.1;AES256\n3031\n")
    run = call_function(ca_info.read_cas, path=tmp_path)
    assert not run.ok
    assert f"ansible-vault decrypt {tmp_path}/ca.crt." in run.message


def test_a_program_is_written_as_it_is_and_not_shown(tmp_path):
    content, file = bytes(range(256)), tmp_path / "program"
    wanted = {"files": [{"path": str(file), "program": base64.b64encode(content).decode(), **MINE}]}
    run = call_function(host_files.ensure, **wanted)
    [shown] = run["diff"]
    assert file.read_bytes() == content
    assert shown["after"].startswith("a program, ")
    assert not call_function(host_files.ensure, **wanted).changed
