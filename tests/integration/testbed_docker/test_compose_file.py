# Copyright (c) 2026, the quorum.etcd founders
# GNU General Public License v3.0 or later (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""The system of the test template's compose file, from the image that we build: its checker signals when the members
serve, and not before, and its clients run the commands.

The services are started one by one, as Compose would, which not every machine has.
"""

from __future__ import annotations

import re
from collections.abc import Callable, Iterator
from pathlib import Path

import pytest
import yaml
from docker.models.containers import Container

from etcd_testbed import releases, waiting
from etcd_testbed.docker.ownership import labels, remove_network, run_id
from tests.robustness.composer.image import TEMPLATE, build
from tests.robustness.composer.judgement import is_set_up
from tests.support.commands import printed_by

SERVICES = yaml.safe_load((TEMPLATE / "compose.yaml").read_text())["services"]
COMMANDS = "/opt/antithesis/test/v1/membership"
SHOW_METRICS = "python3 -c 'import urllib.request as web; print(web.urlopen(\"{}/metrics\").read().decode())' || true"
READS = re.compile(r'^grpc_server_msg_sent_total{grpc_method="Range",.* (\d+)$', re.MULTILINE)
SECONDS = 120


@pytest.fixture
def start(engine, tmp_path: Path) -> Iterator[Callable[[str], Container]]:
    """Starts a service. All of them share one folder, which is the test's."""
    image = build(engine, releases.find())
    network = engine.networks.create(f"quorum-etcd-composer-{run_id()}", labels=labels())
    containers: list[Container] = []

    def run(name: str) -> Container:
        service = SERVICES[name]
        containers.append(
            engine.containers.create(
                image,
                service["command"],
                hostname=service["hostname"],
                environment=service["environment"],
                init=service["init"],
                restart_policy={"Name": service.get("restart", "no")},
                volumes=[f"{tmp_path}:{volume.partition(':')[2]}" for volume in service.get("volumes", ())],
                labels=labels(),
                network=network.name,
                networking_config={network.name: engine.api.create_endpoint_config(aliases=[name])},
            )
        )
        containers[-1].start()
        return containers[-1]

    yield run
    for container in containers:
        container.remove(force=True)
    remove_network(engine, network.id)


@pytest.mark.slow
@pytest.mark.timeout(1800)
def test_the_checker_is_silent_until_all_members_serve_and_then_a_driver_runs(start, tmp_path):
    def signals() -> str | None:
        told = tmp_path / "assertions.jsonl"
        return None if told.exists() and is_set_up(told.read_text().splitlines()) else "no signal"

    start("etcd1")
    second = start("etcd2")
    start("checker")

    def looks() -> str | None:
        # It asks one member after the other, so at its second question it has missed the third.
        reads = READS.search(printed_by(second, SHOW_METRICS.format("http://etcd2:2379")))
        return None if reads and int(reads[1]) > 1 else f"{reads}"

    waiting.until("the checker to ask for the third member", looks, SECONDS)
    assert signals() == "no signal"

    start("etcd3")
    waiting.until("the checker to signal", signals, SECONDS)
    said = printed_by(start("client1"), f"{COMMANDS}/parallel_driver_traffic.py")
    assert re.search(r"[1-9]\d* acknowledged", said), said
