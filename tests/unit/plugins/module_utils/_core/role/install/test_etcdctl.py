# Copyright (c) 2026, the quorum.etcd founders
# GNU General Public License v3.0 or later (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""The etcdctl script, run with a stand-in that prints its arguments."""

import subprocess

import pytest
from ansible_collections.quorum.etcd.plugins.module_utils._core.role.install.etcdctl import due_script, script_text
from ansible_collections.quorum.etcd.plugins.module_utils._core.role.report.changes import extended_history
from ansible_collections.quorum.etcd.plugins.module_utils._operations.discovery.scripts import find_script

from ..runs import SCRIPT, Run, move, summarized


def test_paths_stay_text_and_the_password_is_not_stored(tmp_path):
    (tmp_path / "etcdctl").write_text('#!/bin/sh\nprintf "%s\\n" "$@"')
    (tmp_path / "etcdctl").chmod(0o755)
    odd = "/a b/it's $(false).crt"
    run = Run(program_dir=str(tmp_path), host_ca_cert=odd, explicit=["host_ca_cert"], validate_certs=False)
    text = script_text(run.context("h2", root_password="sesame"))
    found = subprocess.check_output(
        ["/bin/sh", "-c", text, "sh", "snapshot", "save", "--key", "own"], text=True, env={}
    )
    assert found.splitlines() == [
        *("--user=root", "--insecure-skip-tls-verify=true", "--cert=/etc/etcd/pki/client.crt", f"--cacert={odd}"),
        *("--endpoints=https://10.0.0.2:2379", "snapshot", "save", "--key", "own"),
    ]
    assert "sesame" not in text


@pytest.mark.parametrize(("entry_point", "due"), [("main", [None, "old"]), ("upgrade", ["old"]), ("restart", [])])
def test_only_a_deployment_installs_it(entry_point, due):
    run = Run(entry_point)
    assert due_script(run.context()) is None
    for checksum in (None, "old"):
        run.observed()["files"][SCRIPT] = checksum
        assert bool(due_script(run.context())) == (checksum in due)


def test_the_summary_has_the_command_once_or_the_reason_why_there_is_none():
    def summary(run):
        run.moves(move("restart", 1))
        return summarized(run.context(history=extended_history(run.context())))

    run = Run()
    assert summary(run)["etcdctl"] == []
    run.observed("h2")["files"][SCRIPT] = None
    assert [SCRIPT in line for line in summary(run)["etcdctl"]] == [True]
    assert len(summary(Run(scripts={"etcd": ""}))["next_steps"]) == 1


def test_a_name_is_used_only_if_it_is_free_or_the_roles(tmp_path):
    plain, named = tmp_path / "etcdctl.sh", tmp_path / "etcdctl-etcd.sh"
    assert [find_script(name, tmp_path) for name in ("etcd", "kv")] == [str(plain), f"{tmp_path}/etcdctl-kv.sh"]
    plain.symlink_to("missing")
    assert find_script("etcd", tmp_path) == str(named)
    named.write_bytes(b"\xff")
    assert find_script("etcd", tmp_path) == find_script("etcd", tmp_path / "missing") == ""
    plain.unlink()
    named.write_text(script_text(Run().context()))
    assert find_script("etcd", tmp_path) == str(named)
