# Copyright (c) 2026, the quorum.etcd founders
# GNU General Public License v3.0 or later (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""The playbook runs whose module calls are recorded."""

from __future__ import annotations

import contextlib
import json
import tempfile
from pathlib import Path

from tests.integration.playbooks.client_site import client, client_site
from tests.support.ansible_playbook import TaskEnded
from tools import ansible_startup

from .reduction import reduce_calls

MEMBERS = ("n1", "n2", "n3")
LOSE_DATA = "systemctl stop etcd && rm -r /var/lib/etcd/data/member"
# Each playbook with its variables, and the hosts that lose their data before it.
RUNS = (
    ("deploy", {}, ()),
    ("deploy", {}, ()),
    ("restart", {"members": ["n1"]}, ()),
    ("maintain", {}, ()),
    ("backup", {}, ()),
    ("downgrade", {"downgrade_cancel": True}, ()),
    ("replace", {"member": "n3"}, ("n3",)),
    ("recover", {"recover_from": "n1"}, ("n2", "n3")),
    ("uninstall", {"forget": "etcd", "wipe_stale_data": True}, ()),
)


def environment(log):
    return {"ANSIBLE_CALLBACK_PLUGINS": str(Path(__file__).with_name("callback")), "QUORUM_ETCD_MODULE_LOG": str(log)}


def run_all(folder, logs):
    """Writes one log for each run, named by its index. Yields the name of each playbook with its failed tasks."""
    inventory = {"root_password": "root-password", "clients": [client("api")], "backup_schedule": "daily"}
    with ansible_startup.shared_cache(), client_site(folder, MEMBERS, **inventory) as site:
        for index, (playbook, variables, emptied) in enumerate(RUNS):
            for host in emptied:
                site.shell(host, LOSE_DATA)
            run = site.launch(playbook, **variables)
            run._environment.update(environment(logs / f"{index}.jsonl"))
            yield (
                playbook,
                [event for event in run if isinstance(event, TaskEnded) and event.outcome not in ("ok", "skipped")],
            )


def read_calls(logs):
    """Returns the logged module calls of all runs."""
    # The second run comes first: it has found a healthy cluster, which is the default state of a test.
    order = [1, 0, *range(2, len(RUNS))]
    return [json.loads(line) for index in order for line in (logs / f"{index}.jsonl").read_text().splitlines()]


def record():
    """Runs the playbooks, and returns the results by module and variant."""
    with tempfile.TemporaryDirectory(prefix="quorum-etcd-recording-") as name:
        folder = Path(name)
        with contextlib.closing(run_all(folder, folder)) as runs:
            for playbook, failures in runs:
                print(playbook, flush=True)
                assert not failures, f"{playbook} has failed: {failures}"
        return reduce_calls(read_calls(folder))
