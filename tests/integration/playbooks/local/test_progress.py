# Copyright (c) 2026, the quorum.etcd founders
# GNU General Public License v3.0 or later (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Long steps report before they end. Each step here can end only after its report has been printed."""

from __future__ import annotations

from concurrent.futures import ThreadPoolExecutor

import pytest
import yaml

from etcd_testbed import waiting
from tests.integration.modules.driver import ensure
from tests.integration.playbooks.local.steps import play_of_steps
from tests.support.ansible_playbook import PlaybookRun, TaskEnded
from tests.support.mirror import serving
from tests.support.step_parts import step_part

pytestmark = pytest.mark.expensive


def run_until_reported(folder, task, word, unblock):
    """Runs the task, calls `unblock` once a line of text has the word, and returns the task's result."""
    (folder / "play.yml").write_text(yaml.safe_dump([{"hosts": "localhost", "gather_facts": False, "tasks": [task]}]))
    return play_until_reported(folder, [str(folder / "play.yml")], word, unblock)


def play_until_reported(folder, arguments, word, unblock):
    playbook = PlaybookRun(arguments, folder)
    with ThreadPoolExecutor(1) as pool:
        events = pool.submit(list, playbook)
        try:
            waiting.until("a report", lambda: None if word in "".join(playbook.text) else repr(playbook.text), 120)
        finally:
            unblock()
        return [event for event in events.result() if isinstance(event, TaskEnded)][-1]


def test_a_download_reports_its_version(tmp_path):
    with serving(tmp_path / "mirror") as mirror:
        archive = mirror.add("3.6.16", b"content", "amd64")
        mirror.sends_archives.clear()
        options = {"version": "3.6.16", "architecture": "amd64", "mirror": mirror.url, "dest": str(tmp_path / "cache")}
        task = step_part("download", checksum="", **options)
        ended = run_until_reported(tmp_path, task, "3.6.16", mirror.sends_archives.set)
    assert (ended.outcome, (tmp_path / "cache" / archive.name).read_bytes()) == ("ok", b"content")


def test_an_upload_reports_its_size(tmp_path):
    """The `dd` of the connection waits for a signal."""
    source, signal, ssh = tmp_path / "monday.db", tmp_path / "continue", tmp_path / "ssh"
    source.write_bytes(b"content")
    waits = f'case "$*" in *"dd of="*) until test -e {signal}; do sleep 0.2; done;; esac'
    ssh.write_text(f'#!/bin/bash\n{waits}\nexec sh -c "${{@: -1}}"\n')
    ssh.chmod(0o755)
    connection = {
        "ansible_connection": "ssh",
        "ansible_ssh_executable": str(ssh),
        "ansible_ssh_transfer_method": "piped",
    }
    task = {**step_part("upload", src=str(source), dest=str(tmp_path / "copy")), "vars": connection}
    ended = run_until_reported(tmp_path, task, "Copying the snapshot (7 ", signal.touch)
    assert (ended.outcome, (tmp_path / "copy").read_bytes()) == ("ok", b"content")


@pytest.mark.etcd(size=1)
def test_a_backup_reports_the_snapshot(etcd_cluster, tmp_path):
    member = etcd_cluster.leader
    options = {"endpoints": [member.client_url], "dest": str(tmp_path / "backups"), "request_timeout": 180}
    member.pause()
    ended = run_until_reported(tmp_path, {"quorum.etcd.etcd_backup": options}, "snapshot", member.resume)
    assert (ended.outcome, ended.changed) == ("ok", True)


@pytest.mark.etcd(size=1, unstarted_learners=1)
def test_a_promotion_in_the_role_reports_the_learner(etcd_cluster, tmp_path):
    learner = etcd_cluster.members[-1]
    environment = ensure(etcd_cluster, learner)["environment"]
    move = {"name": learner.name, "peer_urls": [learner.peer_url]}
    variables = {"etcd_cluster__move": move, "etcd_cluster_wait_timeout": 180}
    arguments = play_of_steps(etcd_cluster, tmp_path, ["members.promote"], variables)
    ended = play_until_reported(
        tmp_path, arguments, "learner", lambda: learner.start(environment=environment, wait=False)
    )
    assert (ended.outcome, ended.changed, ended.result["member"]["role"]) == ("ok", True, "voter")
