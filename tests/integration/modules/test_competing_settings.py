# Copyright (c) 2026, the quorum.etcd founders
# GNU General Public License v3.0 or later (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""A real etcd gets one setting from several places. Every reader must find the directories that it then uses."""

from __future__ import annotations

import contextlib
import subprocess
import typing as t
from unittest import mock

import pytest
import yaml
from ansible_collections.quorum.etcd.plugins.module_utils._core.config.sources import conflicting_variables
from ansible_collections.quorum.etcd.plugins.module_utils._core.discovery.evidence import HostProcess
from ansible_collections.quorum.etcd.plugins.module_utils._core.discovery.instance import Host, find_instances
from ansible_collections.quorum.etcd.plugins.module_utils._functions import host_info
from ansible_collections.quorum.etcd.plugins.module_utils._operations.data.data_dir import inspect_data_dir
from ansible_collections.quorum.etcd.plugins.module_utils._operations.discovery.host_files import HostFiles
from ansible_collections.quorum.etcd.plugins.module_utils._operations.discovery.processes import etcd_processes
from ansible_collections.quorum.etcd.plugins.module_utils._operations.host.proc import command_line
from ansible_collections.quorum.etcd.plugins.module_utils._operations.member.restart import running_directories

from etcd_testbed import Cluster, releases, waiting
from tests.integration.modules.driver import call_function
from tests.support.differences import one_of_each_minor

pytestmark = [pytest.mark.slow, pytest.mark.expensive]

RELEASES = one_of_each_minor("3.4")


class Case(t.NamedTuple):
    """`document` is the content of used.yml. Paths are relative to the working directory."""

    arguments: str = ""
    variables: t.Mapping[str, str] = {}
    document: dict | None = None
    data_dir: str = "winner"
    wal_dir: str = ""
    name: str = "default"


LOSERS = {"ETCD_DATA_DIR": "loser", "ETCD_WAL_DIR": "loser-wal"}
CASES = {
    "last flag": Case("--data-dir=loser -data-dir winner"),
    "empty last flag": Case("--data-dir winner --wal-dir loser --wal-dir="),
    "flag and other variable": Case("--wal-dir=wal", {"ETCD_DATA_DIR": "winner"}, wal_dir="wal"),
    "switch without a value": Case("-force -data-dir winner"),
    "value with dashes": Case("--data-dir winner --initial-cluster-token --data-dir=loser"),
    "default": Case(data_dir="default.etcd"),
    "empty variable": Case("", {"ETCD_NAME": "named", "ETCD_DATA_DIR": ""}, data_dir="named.etcd", name="named"),
    "misspelled variable": Case("", {"ETCD_Data_Dir": "loser"}, data_dir="default.etcd"),
    "file by flag": Case("--config-file used.yml --data-dir=loser", LOSERS, {"data-dir": "winner"}),
    "file by variable": Case("--data-dir=loser", {**LOSERS, "ETCD_CONFIG_FILE": "used.yml"}, {"data-dir": "winner"}),
    "two files": Case("-config-file=used.yml", {"ETCD_CONFIG_FILE": "unused.yml"}, {"data-dir": "winner"}),
    "empty file flag": Case("--config-file=", {**LOSERS, "ETCD_CONFIG_FILE": "used.yml"}, {"data-dir": "winner"}),
    "default of a file": Case(
        "--config-file=used.yml --name=loser", LOSERS, {"name": "filed"}, "filed.etcd", name="filed"
    ),
}


@pytest.fixture(scope="module", params=RELEASES)
def host(request):
    """A host with free ports and no member."""
    with Cluster(1, version=request.param) as cluster:
        yield cluster.spare(), str(releases.find(request.param).etcd)


@contextlib.contextmanager
def started(host, directory, case):
    member, program = host
    urls = {
        "listen-client-urls": member.client_url,
        "advertise-client-urls": member.client_url,
        "listen-peer-urls": member.peer_url,
        "initial-advertise-peer-urls": member.peer_url,
        "initial-cluster": f"{case.name}={member.peer_url}",
    }
    (directory / "used.yml").write_text(yaml.safe_dump({**urls, **(case.document or {})}))
    command = [program, *(f"--{flag}={url}" for flag, url in urls.items()), *case.arguments.split()]
    with subprocess.Popen(command, env=case.variables, cwd=directory, stderr=subprocess.DEVNULL) as process:
        try:
            yield process
        finally:
            process.kill()


def wait_for_data(process, data_dir, wal_dir):
    def problem():
        assert process.poll() is None
        return None if inspect_data_dir(data_dir, wal_dir).member_id else "there is none"

    waiting.until("the member's data", problem)


def discovered(pid, directory):
    documents = {str(directory / "used.yml"): yaml.safe_load((directory / "used.yml").read_text())}
    processes = etcd_processes([HostProcess(pid, "", tuple(command_line(pid)))])
    (instance,) = find_instances(Host(processes), HostFiles(documents))
    return instance.settings


def systemd_with(pid):
    return lambda command: (0, f"MainPID={pid}", "") if command[:2] == ["systemctl", "show"] else (1, "", "")


def inspected(pid, **options):
    with mock.patch.object(host_info, "run_in_task", systemd_with(pid)):
        return call_function(host_info.describe_host, name="n1", peer_urls=[], **options)["host"]["past"]


@pytest.mark.parametrize("name", CASES)
def test_all_readers_find_the_directories_that_etcd_uses(host, tmp_path, name):
    case = CASES[name]
    data_dir = str(tmp_path / case.data_dir)
    wal_dir = str(tmp_path / case.wal_dir) if case.wal_dir else f"{data_dir}/member/wal"
    settings_file = tmp_path / "etcd.env"
    settings_file.write_text(f"ETCD_DATA_DIR={tmp_path}/loser\n")
    with started(host, tmp_path, case) as process:
        wait_for_data(process, data_dir, wal_dir)
        settings = discovered(process.pid, tmp_path)
        past = inspected(process.pid, data_dir=data_dir, settings_file=str(settings_file), replaced_settings=settings)
        member_id = inspect_data_dir(*running_directories(systemd_with(process.pid), "etcd")).member_id

    assert list(tmp_path.glob("loser*")) == []
    assert (settings["data-dir"], settings.get("wal-dir", f"{data_dir}/member/wal")) == (data_dir, wal_dir)
    assert (past["data_dir"], past["wal_dir"]) == (data_dir, wal_dir)
    # Only discovery parses a configuration file.
    expected = (None, None, 0) if case.document else (data_dir, wal_dir, inspect_data_dir(data_dir, wal_dir).member_id)
    assert (past["process_data_dir"], past["process_wal_dir"], member_id) == expected


@pytest.mark.parametrize("value", ["other", "same", ""])
def test_etcd_exits_if_a_variable_repeats_a_flag(host, tmp_path, value):
    case = Case("--data-dir=same", {"ETCD_DATA_DIR": value})
    with started(host, tmp_path, case) as process:
        assert process.wait(waiting.DEADLINE_SECONDS) == 1
    assert [path.name for path in tmp_path.iterdir()] == ["used.yml"]
    assert conflicting_variables(case.arguments.split(), case.variables) == ["ETCD_DATA_DIR"]
