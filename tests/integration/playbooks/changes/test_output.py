# Copyright (c) 2026, the quorum.etcd founders
# GNU General Public License v3.0 or later (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""What the playbooks print with Ansible's default callback, and what `deploy` does without the lease."""

from __future__ import annotations

import contextlib
import json
import re

import pytest

from tests.integration.playbooks.deployment import NAMES, deployed
from tests.support.ansible_playbook import PlaybookBroken, PlaybookRun

pytestmark = [pytest.mark.slow, pytest.mark.expensive, pytest.mark.timeout(900)]

DEFAULT_CALLBACK = {"ANSIBLE_STDOUT_CALLBACK": "default"}
LEASE = "/run/quorum-etcd/etcd.lease"
MOST_TASKS = 12
# These lines appear only on a slow machine.
PROGRESS = re.compile(r": in progress on \S+ \(\d+ s\)$")


@pytest.fixture(scope="module")
def site(tmp_path_factory):
    with deployed(tmp_path_factory.mktemp("output"), tls=True) as deployment:
        yield deployment


def lines_of(site, playbook, *options, stats=False, **variables):
    environment = {**DEFAULT_CALLBACK, "ANSIBLE_SHOW_CUSTOM_STATS": str(int(stats)), "PYTHONWARNINGS": "ignore"}
    run = PlaybookRun([*site.arguments(playbook, **variables), *options], site.folder, environment)
    # Without the JSON callback, a failed run has no events.
    with contextlib.suppress(PlaybookBroken):
        list(run)
    return [line for line in "".join(run.text).splitlines() if not PROGRESS.search(line)]


def test_a_deploy_with_nothing_to_do_is_short_and_writes_nothing(site):
    before = site.files, site.on_all(f"cat {LEASE}")
    lines = lines_of(site, "deploy")
    assert sum(line.startswith("TASK [") for line in lines) <= MOST_TASKS
    assert [line for line in lines if line.startswith("TASK [") and "Stage" in line] == []
    assert [line for line in lines if "WARNING" in line] == []
    assert (site.files, site.on_all(f"cat {LEASE}")) == before


def test_the_summary_is_last_and_is_in_the_statistics(site):
    lines = lines_of(site, "restart", stats=True, members=["n2"])
    last_task = max(index for index, line in enumerate(lines) if line.startswith("TASK ["))
    labels = [match[1] for line in lines[last_task:] if (match := re.match(r"([A-Z][a-z ]+): ", line))]
    assert labels == ["Changes", "Health", "Endpoints", "Back up"]
    (summary,) = json.loads("".join(lines).partition("RUN:")[2])["etcd_clusters"].values()
    assert summary["changes"] == ["Restarted n2."]
    assert summary["quorum"] == {"voters": 3, "healthy": 3, "size": 2, "fault_tolerance": 1}
    assert len(summary["endpoints"]) == len(NAMES)


@pytest.fixture
def degraded(site):
    site.shell("n3", "systemctl stop etcd")
    yield site
    site.shell("n3", "systemctl start etcd")
    site.wait_healthy()


def test_a_refusal_is_shown_in_short_lines_unless_the_run_is_verbose(degraded):
    brief, verbose = (lines_of(degraded, "remove", *option, member="n1", wait_timeout=1) for option in ((), ("-v",)))
    start = next(index for index, line in enumerate(brief) if "Refused (would_lose_quorum)" in line)
    end = next(index for index, line in enumerate(brief) if line.startswith("Next:"))
    assert max(map(len, brief[start : end + 1])) < 80
    assert [line.split()[0] for line in brief[end - 2 : end]] == ["Now:", "After:"]
    assert sum(line.startswith("Next:") for line in brief) == 1
    assert "cannot remove n1" in next(line for line in brief if line.startswith("fatal:"))

    def refusal(lines):
        return json.loads(next(line for line in lines if line.startswith("fatal:")).partition("=> ")[2])["refusal"]

    assert refusal(brief) == {"code": "would_lose_quorum"}
    assert refusal(verbose)["arithmetic"]["after"]["healthy"] == 1


def test_a_plan_that_the_playbook_may_not_apply_is_shown(degraded):
    (failure,) = degraded.failures("restart")
    lines = lines_of(degraded, "restart")
    assert not failure["changed"]
    assert "n3" in failure["text"]
    assert set(failure["text"].splitlines()) <= set(lines)
