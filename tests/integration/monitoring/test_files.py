# Copyright (c) 2026, the quorum.etcd founders
# GNU General Public License v3.0 or later (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""A real Prometheus works with the files that the playbook `monitor` writes."""

from __future__ import annotations

import json
import re
import subprocess
from collections.abc import Callable, Iterator, Mapping
from contextlib import contextmanager
from pathlib import Path
from typing import Any
from urllib.error import URLError
from urllib.parse import urlencode
from urllib.request import urlopen

import pytest
import yaml

from etcd_testbed import Cluster, waiting
from etcd_testbed.ports import Ports
from tests.support.ansible_playbook import run
from tests.support.parsed_options import LOCAL_HOST

from .programs import PROMETHEUS, needs_prometheus

DASHBOARD = Path(__file__).parents[3] / "roles" / "etcd_cluster" / "files" / "etcd-dashboard.json"
PORTS = Ports()
SECONDS = 120
SERVER = {
    "global": {"scrape_interval": "200ms", "scrape_timeout": "200ms", "evaluation_interval": "200ms"},
    "rule_files": ["etcd-alerts.yml"],
    "scrape_configs": [{"job_name": "etcd", "file_sd_configs": [{"files": ["targets-*.json"]}]}],
}
"""As docs/guides/monitoring.md has it, but in a hurry."""

Answer = Callable[[str], list[Mapping[str, Any]]]

pytestmark = needs_prometheus


def inventory(folder: Path, cluster: Cluster) -> str:
    hosts = {member.name: {**LOCAL_HOST, "etcd_cluster_client_urls": [member.client_url]} for member in cluster.members}
    shared = {"ansible_connection": "local", "etcd_cluster_name": "orders", "etcd_cluster_tls": False}
    (folder / "hosts.yml").write_text(yaml.safe_dump({"etcd": {"hosts": hosts, "vars": shared}}))
    return f"--inventory={folder / 'hosts.yml'}"


def test_a_part_of_the_group_does_not_take_the_others_from_prometheus(tmp_path):
    shared = {"ansible_connection": "local", **LOCAL_HOST}
    (tmp_path / "hosts.yml").write_text(yaml.safe_dump({"etcd": {"hosts": {"n1": {}, "n2": {}}, "vars": shared}}))
    ended = run(["quorum.etcd.monitor", f"--inventory={tmp_path / 'hosts.yml'}", "--limit=n1"], tmp_path)
    (failure,) = [task.result["msg"] for task in ended if task.outcome == "failed"]
    assert failure.startswith("Refused (needs_all_hosts): this run excludes n2 ")


@contextmanager
def prometheus(folder: Path, config: Mapping[str, Any] = SERVER) -> Iterator[Answer]:
    """Prometheus on these files. What it yields answers a query."""
    (folder / "prometheus.yml").write_text(yaml.safe_dump(config))
    address = f"127.0.0.1:{PORTS.take()}"
    arguments = [f"--web.listen-address={address}", "--config.file=prometheus.yml", "--storage.tsdb.path=data"]
    with (folder / "log").open("w") as log:
        server = subprocess.Popen([PROMETHEUS, *arguments], cwd=folder, stdout=log, stderr=log)

    def answer(query: str) -> list[Mapping[str, Any]]:
        try:
            with urlopen(f"http://{address}/api/v1/query?{urlencode({'query': query})}") as page:
                return json.load(page)["data"]["result"]
        except URLError:
            return []

    try:
        yield answer
    finally:
        server.kill()
        server.wait()


@pytest.fixture(scope="module")
def cluster() -> Iterator[Cluster]:
    with Cluster(3) as cluster:
        yield cluster


@pytest.fixture(scope="module")
def answer(cluster: Cluster, tmp_path_factory: pytest.TempPathFactory) -> Iterator[Answer]:
    folder = tmp_path_factory.mktemp("monitor")
    playbook = ["quorum.etcd.monitor", inventory(folder, cluster)]
    assert any(task.changed for task in run(playbook, folder))
    assert not any(task.changed for task in run(playbook, folder))
    with prometheus(folder / "etcd-monitoring") as answer:
        yield answer


def test_every_panel_of_the_dashboard_shows_something(answer: Answer):
    panels = json.loads(DASHBOARD.read_text())["panels"]
    queries = [target["expr"] for panel in panels for target in panel["targets"]]

    def empty() -> str | None:
        shown = (query.replace("$cluster", "orders").replace("$__rate_interval", "1m") for query in queries)
        return (
            "\n".join(query for query in shown if not re.search("round_trip|quorum_etcd_", query) and not answer(query))
            or None
        )

    assert len(queries) > len(panels)
    waiting.until("samples for each panel", empty, SECONDS)


def test_prometheus_finds_the_members_and_misses_a_dead_one(cluster: Cluster, answer: Answer):
    def up() -> dict[str, str]:
        return {one["metric"]["member"]: one["value"][1] for one in answer('up{job="etcd",cluster="orders"}')}

    names = [member.name for member in cluster.members]
    waiting.until("the members", lambda: None if up() == dict.fromkeys(names, "1") else str(up()), SECONDS)
    cluster.followers[0].kill()
    waiting.until("the alert", lambda: None if answer('ALERTS{alertname="EtcdQuorumAtRisk"}') else str(up()), SECONDS)
