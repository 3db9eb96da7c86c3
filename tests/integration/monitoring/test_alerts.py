# Copyright (c) 2026, the quorum.etcd founders
# GNU General Public License v3.0 or later (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Each fault of a real cluster raises its alert, and no other.

What the members tell before and after the fault becomes two hours of samples, and promtool says which alerts these
raise.
"""

from __future__ import annotations

import re
import subprocess
from collections.abc import Callable, Iterator, Mapping
from pathlib import Path
from urllib.request import urlopen

import pytest
import yaml

from etcd_testbed import Cluster, waiting
from etcd_testbed.gateway import GatewayError

from .programs import PROMTOOL, needs_prometheus

RULES = Path(__file__).parents[3] / "roles" / "etcd_cluster" / "files" / "etcd-alerts.yml"
SAMPLE = re.compile(r"(?P<name>etcd_\w+)(?:\{(?P<labels>.*)\})? (?P<value>\S+)")
READ = frozenset(re.findall(r"\b(etcd_[a-z_]+)\{job=", RULES.read_text()))
"""The metrics that the rules are about."""
MEASURED_LATER = {"etcd_network_peer_round_trip_time_seconds_bucket"}
"""A member has them half a minute after its start."""
HEALTHY_MINUTES = 10
MINUTES = 120
MEGABYTE = 2**20
MEGABYTES = 10
SECONDS = 120

pytestmark = needs_prometheus


def told_by(cluster: Cluster) -> dict[str, float]:
    """What Prometheus would have of this cluster: series and their values."""
    series = {}
    for member in cluster.members:
        labels = f'job="etcd",cluster="orders",member="{member.name}"'
        series[f"up{{{labels}}}"] = float(member.is_running)
        if member.is_running:
            with urlopen(f"{member.client_url}/metrics") as page:
                series |= dict(samples(page.read().decode(), labels))
    return series


def samples(page: str, labels: str) -> Iterator[tuple[str, float]]:
    for found in map(SAMPLE.fullmatch, page.splitlines()):
        if found and found["name"] in READ:
            yield f"{found['name']}{{{','.join(filter(None, [found['labels'], labels]))}}}", float(found["value"])


def raised(before: Mapping[str, float], after: Mapping[str, float], minute: int, folder: Path) -> set[str]:
    """The alerts that fire so many minutes after the fault. What a member told ends when it no longer answers."""
    series = {
        name: f"{before.get(name, '_')}x{HEALTHY_MINUTES} {after.get(name, 'stale _')}x{MINUTES}"
        for name in {**before, **after}
    }
    return firing(series, HEALTHY_MINUTES + minute, folder)


def firing(series: Mapping[str, str], minute: int, folder: Path, interval: str = "1m") -> set[str]:
    """promtool compares, and does not list: it is asked for nothing, and says what it got instead."""
    test = {
        "rule_files": [str(RULES)],
        "evaluation_interval": interval,
        "tests": [
            {
                "interval": interval,
                "input_series": [{"series": name, "values": values} for name, values in series.items()],
                "promql_expr_test": [
                    {"expr": 'ALERTS{alertstate="firing"}', "eval_time": f"{minute}m", "exp_samples": []}
                ],
            }
        ],
    }
    (folder / "test.yml").write_text(yaml.safe_dump(test))
    done = subprocess.run([PROMTOOL, "test", "rules", folder / "test.yml"], capture_output=True, text=True, check=False)
    said = done.stdout + done.stderr
    assert "SUCCESS" in said or "got:" in said, said
    return set(re.findall(r'alertname="(\w+)"', said))


def nothing(cluster: Cluster) -> None:
    """The cluster stays healthy."""


def kill_followers(count: int) -> Callable[[Cluster], None]:
    def kill(cluster: Cluster) -> None:
        for member in cluster.followers[:count]:
            member.kill()

    return kill


def cut_off_a_follower(cluster: Cluster) -> None:
    cluster.followers[0].cut_off()


def kill_the_learner(cluster: Cluster) -> None:
    next(member for member in cluster.members if member.is_learner).kill()


def change_leaders(cluster: Cluster) -> None:
    for _time in range(4):
        cluster.etcdctl("move-leader", f"{cluster.followers[0].member_id:x}")


def fill_the_database(cluster: Cluster) -> None:
    with pytest.raises(GatewayError, match="database space exceeded"):
        write_megabytes(cluster)


def write_megabytes(cluster: Cluster) -> None:
    for number in range(MEGABYTES):
        cluster.put(f"key{number}", "x" * MEGABYTE)


@pytest.mark.parametrize(
    ("state", "fault", "minute", "alerts"),
    [
        ({"size": 3}, nothing, MINUTES, ""),
        ({"size": 5}, kill_followers(1), 5, "MemberDown"),
        ({"size": 3}, kill_followers(1), 5, "MemberDown QuorumAtRisk"),
        ({"size": 3}, kill_followers(2), 5, "MemberDown MemberWithoutLeader QuorumLost"),
        ({"size": 1}, nothing, 5, ""),
        ({"size": 3, "partitionable": True}, cut_off_a_follower, 5, "MemberWithoutLeader QuorumAtRisk"),
        ({"size": 3}, change_leaders, 5, "LeaderChangesOften"),
        ({"size": 3, "learners": 1}, nothing, 30, ""),
        ({"size": 3, "learners": 1}, nothing, 90, "LearnerWaits"),
        # It has no vote, so nothing else is at risk.
        ({"size": 3, "learners": 1}, kill_the_learner, 5, "MemberDown"),
        (
            {"size": 1, "flags": {"quota_backend_bytes": MEGABYTES * MEGABYTE}},
            fill_the_database,
            5,
            "DatabaseAlmostFull",
        ),
    ],
)
def test_a_fault_raises_its_alert_and_no_other(state, fault, minute, alerts, tmp_path):
    expected = {f"Etcd{name}" for name in alerts.split()}

    def difference() -> str | None:
        found = raised(before, told_by(cluster), minute, tmp_path)
        return None if found == expected else f"{sorted(found)}"

    with Cluster(**state) as cluster:
        before = told_by(cluster)
        fault(cluster)
        waiting.until(f"the alerts {sorted(expected)}", difference, SECONDS)


N1 = 'job="etcd",cluster="orders",member="n1"'
SIZE = f"etcd_mvcc_db_total_size_in_bytes{{{N1}}}"
IN_USE = f"etcd_mvcc_db_total_size_in_use_in_bytes{{{N1}}}"
FSYNC = "etcd_disk_wal_fsync_duration_seconds_bucket{" + N1
ROUND_TRIP = "etcd_network_peer_round_trip_time_seconds_bucket{" + N1 + ',To="1"'


VOTER = {"up": 1, "etcd_server_has_leader": 1, "etcd_server_is_learner": 0}
BOUNDS = ("0.064", "0.512", "+Inf")


def seconds(histogram: str, longest: str) -> dict[str, str]:
    """A histogram in which all measurements are just below this bound."""
    full = BOUNDS[BOUNDS.index(longest) :]
    return {f'{histogram},le="{bound}"}}': "0+60x120" if bound in full else "0+0x120" for bound in BOUNDS}


@pytest.mark.parametrize(
    ("series", "alerts"),
    [
        ({SIZE: f"{200 * MEGABYTE}x120", IN_USE: f"{90 * MEGABYTE}x120"}, {"EtcdDatabaseFragmented"}),
        ({SIZE: f"{200 * MEGABYTE}x120", IN_USE: f"{150 * MEGABYTE}x120"}, set()),
        ({SIZE: f"{20 * MEGABYTE}x120", IN_USE: f"{MEGABYTE}x120"}, set()),
        (seconds(FSYNC, "0.064"), set()),
        (seconds(FSYNC, "0.512"), {"EtcdDiskSlow"}),
        (seconds(ROUND_TRIP, "0.064"), set()),
        (seconds(ROUND_TRIP, "0.512"), {"EtcdPeerSlow"}),
    ],
)
def test_what_takes_long_to_bring_about_is_told_by_its_samples(series, alerts, tmp_path):
    """100 MB of data, a slow disk, and links that etcd measures twice in a minute."""
    assert firing(series, 90, tmp_path) == alerts


def test_a_learner_that_has_been_down_for_more_than_a_day_still_has_no_vote(tmp_path):
    learner = 'job="etcd",cluster="orders",member="n4"'
    voters = [f'job="etcd",cluster="orders",member="n{number}"' for number in (1, 2, 3)]
    series = {f"{metric}{{{labels}}}": f"{value}x30" for labels in voters for metric, value in VOTER.items()}
    series |= {f"up{{{learner}}}": "1 0x29", f"etcd_server_is_learner{{{learner}}}": "1 stale"}
    assert firing(series, 30 * 60, tmp_path, interval="1h") == {"EtcdMemberDown"}


@pytest.mark.parametrize("version", ["3.4", "3.5", "3.6", "3.7"])
def test_every_release_has_the_metrics_that_the_rules_read(version):
    with Cluster(3, version=version) as cluster, urlopen(f"{cluster.leader.client_url}/metrics") as page:
        told = {found["name"] for found in map(SAMPLE.match, page.read().decode().splitlines()) if found}
    assert READ - told <= MEASURED_LATER
