# Copyright (c) 2026, the quorum.etcd founders
# GNU General Public License v3.0 or later (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""The terminal command: what it prints, how it ends, what it says when it can't."""

from __future__ import annotations

import json
import os
import signal
import subprocess
import sys
from concurrent.futures import ThreadPoolExecutor
from pathlib import Path

import pytest

from etcd_testbed import releases, waiting
from etcd_testbed.ports import PORTS

ROOT = Path(__file__).resolve().parents[3]
SECONDS = 180.0


@pytest.fixture
def testbed(tmp_path):
    """Runs the command with clusters of its own, and takes down what a test leaves running."""
    environment = {**os.environ, "TMPDIR": str(tmp_path)}

    def run(*arguments: str) -> subprocess.CompletedProcess[str]:
        return subprocess.run(
            [sys.executable, "-m", "etcd_testbed", *arguments],
            cwd=ROOT, env=environment, capture_output=True, text=True, timeout=SECONDS, check=False,
        )  # fmt: skip

    yield run
    run("down", "--all")
    assert not list(tmp_path.glob("quorum-etcd-testbed-*"))


def test_a_cluster_stands_until_it_is_taken_down(testbed):
    up = testbed("up", "--detach", "--size", "3", "--dead", "1", "--name", "mine")
    assert up.returncode == 0, up.stderr
    assert "mine: etcd " in up.stdout
    assert "3 voters, quorum 2, 0 more may fail" in up.stdout
    assert up.stdout.count("leader") == 1
    assert up.stdout.count("dead") == 1
    assert "etcd-testbed down mine" in up.stdout
    assert max(map(len, up.stdout.splitlines())) <= 80 or "/tmp/" in up.stdout

    listed = testbed("list")
    assert "mine" in listed.stdout
    assert "3 of 3 started" in listed.stdout

    again = testbed("up", "--detach", "--name", "mine")
    assert (again.returncode, again.stderr.count("\n")) == (2, 1)
    assert "is already running" in again.stderr

    down = testbed("down")
    assert (down.returncode, down.stdout) == (0, "mine is gone\n")
    assert "no cluster is running" in testbed("list").stdout


def test_clusters_that_come_up_at_the_same_moment_get_names_of_their_own(testbed):
    with ThreadPoolExecutor() as pool:
        ups = list(pool.map(lambda _number: testbed("up", "--detach", "--size", "1", "--json"), range(4)))
    assert sorted(json.loads(up.stdout)["name"] for up in ups) == [f"cluster-{number}" for number in range(1, 5)]
    assert len(testbed("list").stdout.splitlines()) == 5


def test_its_environment_serves_etcdctl(testbed):
    up = testbed("up", "--detach", "--size", "1", "--tls", "--auth")
    (file,) = [line.split()[-1] for line in up.stdout.splitlines() if "environment" in line]
    assert Path(file).stat().st_mode & 0o077 == 0
    listed = subprocess.run(
        ["sh", "-c", f". {file} && etcdctl member list"], capture_output=True, text=True, timeout=SECONDS, check=False
    )
    assert "started, etcd1, https://127.0.0.1:" in listed.stdout


@pytest.mark.parametrize("number", [signal.SIGINT, signal.SIGTERM])
def test_a_cluster_in_the_foreground_ends_with_its_command(number, tmp_path):
    holder = subprocess.Popen(
        [sys.executable, "-m", "etcd_testbed", "up", "--size", "1"],
        cwd=ROOT, env={**os.environ, "TMPDIR": str(tmp_path)}, text=True,
        stdout=subprocess.PIPE, stderr=subprocess.PIPE,
    )  # fmt: skip
    assert holder.stdout is not None
    shown = next(line for line in holder.stdout if "Ctrl-C" in line)
    assert "stop" in shown
    holder.send_signal(number)
    output, errors = holder.communicate(timeout=SECONDS)
    assert (holder.returncode, errors) == (0, "")
    assert "cluster-1 is gone" in output
    waiting.until(
        "the run to be gone", lambda: str(left) if (left := list(tmp_path.glob("quorum-*"))) else None, SECONDS
    )


@pytest.mark.parametrize(
    ("arguments", "said"),
    [
        (["up", "--learners", "2", "--version", "3.5"], "allows one at a time"),
        (["up", "--detach", "--size", "0"], "1 to 9 voters"),
        (["up", "--version", "9.9"], "no etcd 9.9 on this machine"),
        (["down"], "no cluster is running"),
        (["down", "nobody"], "no cluster named nobody is running"),
        (["list", "nobody"], "no cluster named nobody is running"),
        (["kill", "leader"], "no cluster is running"),
        (["logs"], "no cluster is running"),
        (["etcdctl", "get", "--prefix", "key"], "no cluster is running"),
        (["up", "--backend", "docker", "--port", "2379"], "remove --backend docker"),
    ],
)
def test_what_cannot_be_is_said_in_one_line(arguments, said, testbed):
    answer = testbed(*arguments)
    assert answer.returncode == 2
    assert said in answer.stderr
    assert answer.stderr.startswith("etcd-testbed: ")
    assert answer.stderr.count("\n") == 1
    assert answer.stdout == ""


def test_the_releases_of_the_machine_are_listed(testbed):
    listed = testbed("releases")
    for version in releases.available():
        assert version in listed.stdout


def test_what_a_test_can_do_to_a_member_the_terminal_can_do(testbed):
    testbed("up", "--detach", "--name", "mine")
    [leader] = [member["name"] for member in members(testbed) if member["role"] == "leader"]

    assert testbed("kill", "leader").stdout == f"killed {leader}\n"
    assert role_of(leader, testbed) == "dead"
    assert testbed("restart", leader).stdout == f"restarted {leader}\n"
    assert role_of(leader, testbed) in ("leader", "follower")

    assert testbed("pause", leader).returncode == 0
    assert role_of(leader, testbed) == "paused"
    assert testbed("resume", leader).returncode == 0
    assert testbed("cut-off", leader).returncode == 0
    waiting.until("it to miss the others", lambda: seen if (seen := role_of(leader, testbed)) != "no leader" else None)
    assert testbed("heal").stdout == "healed etcd1, etcd2, etcd3\n"
    waiting.until("it to follow", lambda: seen if (seen := role_of(leader, testbed)) == "no leader" else None)

    assert testbed("stop", leader).stdout == f"stopped {leader}\n"
    refused = testbed("pause", leader)
    assert (refused.returncode, refused.stderr) == (2, f"etcd-testbed: {leader} is not running and cannot be paused\n")
    assert "use one of etcd1, etcd2, etcd3, or the roles leader" in testbed("kill", "nobody").stderr


def test_the_terminal_breaks_links_and_disks_as_a_test_does(testbed):
    testbed("up", "--detach")
    assert testbed("degrade", "follower", "--delay", "0.1", "--loss", "0.05").returncode == 0
    assert sorted(links(testbed).values()) == ["", "", "degraded"]
    assert "no link condition was given" in testbed("degrade", "leader").stderr
    testbed("heal")

    [leader] = named_in(testbed("cut-off", "leader", "--clients"))
    assert links(testbed)[leader] == "no clients"
    testbed("heal")
    assert set(links(testbed).values()) == {""}
    # Nothing comes from the leader any more: another one is elected, of which it hears.
    [mute] = named_in(testbed("cut-off", "leader", "--way", "from"))
    waiting.until("another one to lead", lambda: "none" if role_of(mute, testbed) == "leader" else None, SECONDS)
    testbed("heal")

    assert f"{mute} is running; kill or stop it before its disk is wiped" in testbed("wipe", mute).stderr
    testbed("kill", mute)
    assert testbed("wipe", mute).stdout == f"wiped {mute}\n"
    [folder] = [Path(member["data_dir"]) for member in members(testbed) if member["name"] == mute]
    assert not folder.exists()


def test_a_disk_that_was_full_and_one_that_was_rolled_back(testbed):
    testbed("up", "--detach", "--size", "1")
    testbed("etcdctl", "put", "key", "old")
    assert testbed("copy-data", "etcd1").stdout == "copied the data of etcd1\n"
    testbed("etcdctl", "put", "key", "new")

    testbed("fill-disk", "etcd1")

    def look() -> str | None:
        testbed("etcdctl", "put", "key", "too much", "--command-timeout=1s")
        return "it leads" if role_of("etcd1", testbed) == "leader" else None

    waiting.until("etcd to end", look, SECONDS)
    assert testbed("free-disk", "etcd1").returncode == 0
    testbed("restart", "etcd1")
    assert testbed("etcdctl", "get", "--print-value-only", "key").stdout == "new\n"

    testbed("stop", "etcd1")
    assert testbed("roll-back", "etcd1").stdout == "rolled back etcd1\n"
    testbed("restart", "etcd1")
    assert testbed("etcdctl", "get", "--print-value-only", "key").stdout == "old\n"


def test_a_cluster_that_stands_grows_and_runs_another_release(testbed, tmp_path):
    older, newer = releases.TESTED_MINORS[-2:]
    folder = str(tmp_path / "kept")
    testbed("up", "--detach", "--size", "1", "--version", older, "--keep", folder)
    joined = testbed("join", "--learner")
    assert (joined.stdout, joined.stderr) == ("joined: etcd2\n", "")
    assert role_of("etcd2", testbed) == "learner"

    assert "no etcd 9.9 on this machine" in testbed("install", "etcd1", "--version", "9.9").stderr
    for name in ("etcd1", "etcd2"):
        assert testbed("install", name, "--version", newer).stdout == f"installed it on {name}\n"
        testbed("restart", name)
    said = json.loads(testbed("etcdctl", "endpoint", "status", "-w", "json").stdout)
    assert {status["Status"]["version"] for status in said} == {releases.find(newer).version}

    testbed("down")
    testbed("up", "--detach", "--keep", folder, "--version", newer)
    assert {member["name"]: member["role"] for member in members(testbed)} == {"etcd1": "leader", "etcd2": "learner"}


def named_in(done: subprocess.CompletedProcess[str]) -> list[str]:
    """The members to which it was done."""
    return [word.strip(",") for word in done.stdout.split() if word.startswith("etcd")]


def links(testbed) -> dict[str, str]:
    """What is wrong with them, by member."""
    return {member["name"]: member["links"] for member in members(testbed)}


def members(testbed) -> list[dict[str, str]]:
    [cluster] = json.loads(testbed("list", "--json").stdout)
    return cluster["members"]


def role_of(name: str, testbed) -> str:
    return next(member["role"] for member in members(testbed) if member["name"] == name)


def test_of_several_clusters_one_is_named(testbed):
    testbed("up", "--detach", "--size", "1", "--name", "one")
    testbed("up", "--detach", "--size", "1", "--name", "other")
    assert "specify one of: one, other" in testbed("kill", "etcd1").stderr
    assert testbed("--cluster", "other", "etcdctl", "put", "key", "value").stdout == "OK\n"
    assert testbed("--cluster", "other", "etcdctl", "get", "--print-value-only", "key").stdout == "value\n"
    assert testbed("--cluster", "one", "etcdctl", "get", "key").stdout == ""


def test_logs_are_followed_until_the_cluster_is_gone(testbed, tmp_path):
    testbed("up", "--detach", "--size", "2")
    follower = subprocess.Popen(
        [sys.executable, "-m", "etcd_testbed", "logs", "--follow", "--lines", "1", "etcd2"],
        env={**os.environ, "TMPDIR": str(tmp_path)}, text=True, stdout=subprocess.PIPE,
    )  # fmt: skip
    assert follower.stdout is not None
    assert follower.stdout.readline().startswith("etcd2 | ")
    testbed("restart", "etcd2")
    assert next(line for line in follower.stdout if "ready to serve client requests" in line)
    testbed("down")
    assert all(line.startswith("etcd2 | ") for line in follower.stdout)
    assert follower.wait(SECONDS) == 0


def test_a_kept_cluster_stands_again_on_its_ports_with_its_data_and_its_user(testbed, tmp_path):
    folder = str(tmp_path / "kept")
    first = json.loads(
        testbed("up", "--detach", "--json", "--keep", folder, "--user", "alice:secret", "--dead", "1").stdout
    )
    assert first["environment"]["ETCDCTL_USER"] == "alice:secret"
    testbed("etcdctl", "put", "key", "value")
    testbed("down")

    another = testbed("up", "--keep", folder, "--size", "5")
    assert "contains a cluster; omit the state options" in another.stderr
    again = json.loads(testbed("up", "--detach", "--json", "--keep", folder).stdout)
    assert again["connection"] == first["connection"]
    assert {member["role"] for member in again["members"]} == {"leader", "follower"}
    assert testbed("etcdctl", "get", "--print-value-only", "key").stdout == "value\n"


def test_a_folder_with_something_else_in_it_is_left_alone(testbed, tmp_path):
    (tmp_path / "thesis").mkdir()
    (tmp_path / "thesis" / "chapter-1").touch()
    assert "is not empty and contains no cluster" in testbed("up", "--keep", str(tmp_path / "thesis")).stderr
    assert (tmp_path / "thesis" / "chapter-1").exists()


def test_clients_are_served_on_the_chosen_ports(testbed):
    port = PORTS.take()
    up = json.loads(testbed("up", "--detach", "--json", "--size", "1", "--port", str(port)).stdout)
    assert up["connection"]["endpoints"] == [f"http://127.0.0.1:{port}"]
    taken = testbed("up", "--size", "1", "--port", str(port))
    assert (taken.returncode, taken.stderr.count("\n")) == (2, 1)
    assert f"etcd1 needs port {port}, which is in use" in taken.stderr
