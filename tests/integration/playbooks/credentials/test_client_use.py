# Copyright (c) 2026, the quorum.etcd founders
# GNU General Public License v3.0 or later (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""A generic client that reads its files only when it starts. The tests share one cluster and run in order."""

from __future__ import annotations

import shlex

import pytest

from tests.integration.playbooks.client_site import client_site
from tests.support.ansible_playbook import TaskEnded

pytestmark = [pytest.mark.slow, pytest.mark.expensive, pytest.mark.timeout(900)]

LOCK_OUT = "would_lock_out_clients"
APP = {"name": "app", "hosts": "apps", "dest": "/etc/app"}
# Only their connections show that these are clients. The first keeps one open, and the second starts short ones.
DAEMON = r"""#!/usr/bin/python3
import re, socket, time
host = re.search(r'ENDPOINTS="\w+://([^:]+)', open("/etc/app/client.env").read())[1]
while True:
    try:
        with socket.create_connection((host, 2379)) as connection:
            connection.recv(1)
    except OSError:
        time.sleep(0.1)
"""
SCRIPT = """#!/bin/sh
set -a; . /etc/app/client.env
while :; do timeout 0.5 etcdctl watch a; sleep 0.1; done
"""
START = "printf %s {} > /usr/local/bin/app; chmod +x /usr/local/bin/app; systemd-run --unit app app"


@pytest.fixture(scope="module")
def site(tmp_path_factory):
    with client_site(tmp_path_factory.mktemp("use"), ("n1",), clients=[APP]) as made:
        made.play("deploy", tls=False, allow_plaintext=True)
        for host, program in (("c1", DAEMON), ("c2", SCRIPT)):
            made.shell(host, START.format(shlex.quote(program)))
        yield made


def refuses(site, playbook, *options, **variables):
    """The message of a refusal that has left the first member running."""
    before = site.shell("n1", "systemctl show --property=MainPID etcd")
    failure = site.failure(playbook, *options, **variables)
    assert failure["refusal"]["code"] == LOCK_OUT
    assert site.shell("n1", "systemctl show --property=MainPID etcd") == before
    return failure["msg"]


def test_an_unreachable_client_keeps_plaintext_open(site):
    site.unreachable = ("c2",)
    site.play("migrate_tls")
    assert "app on c2" in refuses(site, "deploy")
    site.unreachable = ()


def test_a_client_gets_its_files_first_and_a_reload_without_effect_does_not_count(site):
    message = refuses(site, "deploy", clients=[{**APP, "reload_command": "true"}])
    assert ("app on c1" in message, "app on c2" in message) == (True, True)
    assert site.on_clients("grep -c https:// /etc/app/client.env") == ["1", "1"]


def test_a_killed_run_leaves_the_other_host_protected(site):
    site.shell("c1", "systemctl restart app")
    events = iter(site.launch("deploy"))
    next(event for event in events if isinstance(event, TaskEnded) and "reload the clients" in event.name)
    events.close()
    message = refuses(site, "deploy")
    assert ("app on c1" in message, "app on c2" in message) == (False, True)


def test_a_corrected_reload_command_lets_the_run_finish(site):
    site.play("deploy", clients=[{**APP, "reload_command": "systemctl restart app"}])
    site.play("check")
