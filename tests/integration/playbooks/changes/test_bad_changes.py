# Copyright (c) 2026, the quorum.etcd founders
# GNU General Public License v3.0 or later (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""After a bad change every member runs, has its previous files, and survives a restart.

QUORUM_ETCD_SEED selects the variants of each kind of change. `make test` runs one refusal and one failed start.
"""

from __future__ import annotations

import re
from typing import NamedTuple

import pytest

from tests.integration.playbooks.deployment import BUSY_PORT, deployed
from tests.support.site import codes
from tests.support.variants import sample

pytestmark = [pytest.mark.slow, pytest.mark.timeout(900)]

TLS, PREFLIGHT, ROLLED_BACK = "unusable_certificate", "preflight_failed", "rolled_back"
PANIC = "{ echo 'panic: a defect of this release' >&2; exit 2; }"


class Case(NamedTuple):
    """`cause` is a pattern for the variable, or for the words of etcd or systemd. `script` makes a release."""

    code: str
    cause: str
    variables: dict
    playbook: str = "deploy"
    script: str = ""


def setting(name, value, cause):
    return Case(PREFLIGHT, cause, {"settings": {"unsafe-no-fsync": True, name: value}})


def unit(name, value, cause="", code=ROLLED_BACK, **more):
    return Case(code, cause or name, {"unit_settings": {name: value}, **more})


REFUSED = {
    "key_of_another_certificate": Case(TLS, "key", {"server_key": "{{ etcd_cluster_client_key }}"}),
    "metrics_port_in_use": Case(PREFLIGHT, "metrics_urls", {"metrics_urls": [f"http://127.0.0.1:{BUSY_PORT}"]}),
    "metrics_on_the_peer_port": Case(PREFLIGHT, "2380", {"metrics_urls": ["http://0.0.0.0:2380"]}),
    "peer_port_in_use": Case(PREFLIGHT, str(BUSY_PORT), {"peer_port": BUSY_PORT}),
    "address_of_no_interface": Case(
        PREFLIGHT, "listen_client_urls", {"listen_client_urls": ["https://192.0.2.1:2379"]}
    ),
    "duration": setting("grpc-keepalive-timeout", "soon", "soon"),
    "retention": setting("auto-compaction-retention", "1d", "1d"),
    "calendar": Case(PREFLIGHT, "backup_schedule", {"backup_schedule": "*-*-* */6:00:00"}),
    "unknown_unit_key": unit("MemoryMaximum", "1G", code=PREFLIGHT),
    "unit_value": unit("LimitNOFILE", "many", "many", PREFLIGHT),
    "missing_dependency": unit("Unit", {"Requires": "missing.service"}, "missing.service", PREFLIGHT),
    "false_condition": unit("Unit", {"ConditionPathExists": "/missing"}, "/missing", PREFLIGHT),
    "release_that_panics": Case(PREFLIGHT, "panic: a defect", {"upgrade_to": "3.7.99"}, "upgrade", PANIC),
}
FAILED_STARTS = {
    "memory_max": unit("MemoryMax", "1M", "(?i)oom|kill"),
    "address_space": unit("LimitAS", "200M", "fatal error"),
    "open_files": unit("LimitNOFILE", 20, "file"),
    "failing_command": unit("ExecStartPre", "/bin/false", "status=1"),
    "killed": unit("ExecStartPre", "/usr/bin/timeout --signal=KILL 0.1 sleep 5", "KILL|137"),
    "skipped_start": unit("ExecCondition", "/bin/false", "(?i)condition"),
    "working_directory": unit("WorkingDirectory", "/missing", "CHDIR|working directory"),
    "missing_group": unit("SupplementaryGroups", "missing", "(?i)group"),
    "go_runtime": unit("Environment", "GOMEMLIMIT=plenty", "GOMEMLIMIT"),
    "start_timeout": unit("TimeoutStartSec", "1ms", "time"),
}
# The rollback must undo more than the settings.
WIDER_ROLLBACKS = {
    "release_that_panics_on_real_data": Case(
        ROLLED_BACK,
        "panic: a defect",
        {"upgrade_to": "3.7.99"},
        "upgrade",
        f'[ ! -d "$ETCD_DATA_DIR/member" ] || {PANIC}',
    ),
    "in_a_rotation": unit("ExecStartPre", "/bin/false", "status=1")._replace(playbook="rotate_certificates"),
    "another_user": unit("ExecStartPre", "/bin/false", "status=1", system_user="nobody", system_group="nogroup"),
    "new_peer_port": unit("ExecStartPre", "/bin/false", "status=1", peer_port=2390),
}
UNREACHABLE = {
    "peer_url_of_another_service": Case(
        ROLLED_BACK,
        str(BUSY_PORT),
        {
            "peer_urls": ["https://{{ etcd_address }}:" + str(BUSY_PORT)],
            "listen_peer_urls": ["https://0.0.0.0:2390"],
            "wait_timeout": 20,
        },
    ),
    "peers_on_loopback": Case(
        ROLLED_BACK, "2380", {"listen_peer_urls": ["https://127.0.0.1:2380"], "wait_timeout": 20}
    ),
    "clients_on_loopback": Case(ROLLED_BACK, "2379", {"listen_client_urls": ["https://127.0.0.1:2379"]}),
}
CASES = {**REFUSED, **FAILED_STARTS, **WIDER_ROLLBACKS, **UNREACHABLE}


def drawn():
    refused, failed = sample(REFUSED, 2), sample(FAILED_STARTS)
    names = [*refused, *failed, *sample(WIDER_ROLLBACKS, 2), *sample(UNREACHABLE)]
    return [
        pytest.param(name, marks=() if name in (refused[0], failed[0]) else pytest.mark.expensive) for name in names
    ]


@pytest.fixture(scope="module")
def site(tmp_path_factory):
    with deployed(tmp_path_factory.mktemp("changes"), tls=True) as deployment:
        yield deployment
        deployment.restart()


@pytest.mark.parametrize("name", drawn())
def test_a_bad_change_leaves_a_working_cluster(site, name):
    case = CASES[name]
    if name == "memory_max" and not enforces_memory_limits(site):
        pytest.skip("systemd cannot limit memory in this engine's containers")
    files, pids = site.files, site.pids
    # A refusal changes no file and no process, so the next restart covers it.
    with site.survives(restart=case.code == ROLLED_BACK):
        failures = site.failures(case.playbook, **case.variables, **(site.release(case.script) if case.script else {}))
        print(*(one["msg"] for one in failures[:1]))
        assert codes(failures) == {case.code}, failures
        assert site.files == files
        assert len(site.pids.items() - pids.items()) == (1 if case.code == ROLLED_BACK else 0)
    assert re.search(case.cause, failures[0]["msg"])


def enforces_memory_limits(site):
    probe = "systemd-run --quiet --wait --collect -p MemoryMax=1M python3 -c 'b\"x\" * 10**8' || echo killed"
    return "killed" in site.shell("n1", probe)
