# Copyright (c) 2026, the quorum.etcd founders
# GNU General Public License v3.0 or later (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""A restore to `end` while the cluster has quorum keeps every write that was acknowledged before the stop."""

from __future__ import annotations

import pytest

from tests.integration.playbooks.recovery.test_repeated_replay import (
    deploy_and_write,
    keys,
    kill_after_first_activation,
    put,
    saved_results,
)
from tests.support.site import Site, hosts_with_systemd

pytestmark = [pytest.mark.slow, pytest.mark.expensive, pytest.mark.timeout(1800)]

# Writes until the first failure, and logs each acknowledged key.
WRITER = "n=0; while n=$((n + 1)); etcdctl.sh put /app/w$n value; do echo w$n >> /run/acknowledged; sleep 1; done"


@pytest.fixture
def site(tmp_path):
    with hosts_with_systemd(tmp_path, "n1", "n2", "n3") as hosts:
        yield Site(tmp_path, hosts, backup_schedule="2099-01-01")


def test_a_client_that_keeps_writing_loses_nothing(site):
    command, _entries = deploy_and_write(site)
    site.shell("n1", 'systemd-run --unit=writer --setenv=PATH="$PATH" sh -c "$1"', WRITER.replace("$", "$$"))

    site.play("restore", **command, restore_until="end")

    site.shell("n1", "systemctl stop writer; true")
    acknowledged = site.shell("n1", "cat /run/acknowledged").split()
    assert len(acknowledged) > 5
    assert {*"abcd", *acknowledged} <= set(keys(site))
    assert len(saved_results(site)) == 1


def test_the_writes_of_old_members_that_return_during_an_interruption_are_kept(site):
    command, _entries = deploy_and_write(site)
    command["restore_until"] = "end"
    kill_after_first_activation(site, **command)
    site.on_all("systemctl start --no-block etcd")
    site.shell("n2", "etcdctl.sh --dial-timeout=60s --command-timeout=60s put /app/e value")

    site.play("restore", **command)

    assert keys(site) == [*"abcde"]
    assert site.changes("restore", **command) == []
    put(site, "f")
    assert site.failure("restore", **command)["refusal"]["code"] == "already_restored"


def test_a_restore_that_is_killed_after_the_stop_can_be_abandoned_or_repeated(site):
    command, _entries = deploy_and_write(site)
    command["restore_until"] = "end"
    site.kill_after("Stage the final snapshot", "restore", **command)

    site.play("deploy")
    put(site, "e")
    site.play("restore", **command)

    assert keys(site) == [*"abcde"]
