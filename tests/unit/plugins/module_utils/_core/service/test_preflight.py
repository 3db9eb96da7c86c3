# Copyright (c) 2026, the quorum.etcd founders
# GNU General Public License v3.0 or later (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""The rules of member_preflight."""

from __future__ import annotations

import itertools

import pytest
from ansible_collections.quorum.etcd.plugins.module_utils._core.service import preflight, unit_check
from ansible_collections.quorum.etcd.plugins.module_utils._core.service.listen_addresses import listen_addresses
from ansible_collections.quorum.etcd.plugins.module_utils._core.service.trial_settings import (
    TrialSettings,
    settings_outside_unit,
)

CLIENTS, PEERS = "ETCD_LISTEN_CLIENT_URLS", "ETCD_LISTEN_PEER_URLS"


def trial_of(settings):
    return TrialSettings(settings, "3.6.16", "/trial", "/trial/log", lambda: 9)


@pytest.mark.parametrize(
    ("name", "given", "tried"),
    [
        (PEERS, "https://[fd00::1]:2380/", "https://127.0.0.1:9/"),
        (PEERS, "http://10.0.0.1", "http://127.0.0.1"),
        (PEERS, "http://n1:2380", "http://name.invalid:9"),
        (PEERS, "10.0.0.1:2380", "10.0.0.1:2380"),
        (PEERS, "unix:///run/etcd.sock", "unix:///trial/socket:9"),
        ("ETCD_ADVERTISE_CLIENT_URLS", "http://n1:2379", "http://127.0.0.1:9"),
        ("ETCD_INITIAL_CLUSTER", "n2=http://n2:2380", "default=http://127.0.0.1:9"),
        ("ETCD_KEY_FILE", "/etc/key", "/trial/etcd_key_file"),
        ("ETCD_LOG_OUTPUTS", "/a,systemd/journal,stderr,b", "/trial/log,stderr,/trial/log_"),
        ("ETCD_LOG_LEVEL", "error", "warn"),
        ("ETCD_HOST_WHITELIST", "n1", "n1,127.0.0.1"),
        ("ETCD_ELECTION_TIMEOUT", "50000", "50"),
        ("ETCD_ELECTION_TIMEOUT", "50001", "50001"),
        ("ETCD_ELECTION_TIMEOUT", "1s", "1s"),
        ("ETCD_AUTH_TOKEN", "jwt,ttl=5m,priv-key=/key", "jwt,priv-key=/key,ttl=-24h"),
        ("ETCD_WAL_DIR", "/wal", None),
        ("ETCD_CONFIG_FILE", "/etc/etcd.yml", None),
        ("ETCD_DISCOVERY_SRV", "example.org", None),
        ("ETCD_EXPERIMENTAL_ENABLE_DISTRIBUTED_TRACING", "true", None),
        ("NO_PROXY", "*", None),
    ],
)
def test_trial_is_isolated_and_keeps_mistakes(name, given, tried):
    assert trial_of({name: given}).environment.get(name) == tried


def test_shared_port_stays_shared_and_maps_back():
    urls = "http://10.0.0.1:2379,https://10.0.0.1:2379"
    trial = TrialSettings({CLIENTS: urls}, "3.7.3", "/trial", "/trial/log", itertools.count(1).__next__)
    assert trial.ports(CLIENTS)["http"] == trial.ports(CLIENTS)["https"] != trial.ports(PEERS)["http"]
    assert trial.with_originals(trial.environment[CLIENTS]) == urls


def test_input_files_are_resolved_as_in_the_unit():
    settings = {"ETCD_AUTH_TOKEN": "jwt,priv-key=key,pub-key=/pub", "ETCD_PEER_CRL_FILE": "/inside/crl"}
    unit = "[Service]\nWorkingDirectory=-/srv\nBindPaths=/outside:/inside /pub"
    assert settings_outside_unit(settings, unit, {"/pub": "/new"}) == {
        "ETCD_AUTH_TOKEN": "jwt,priv-key=/srv/key,pub-key=/new"
    }


def test_client_urls_share_a_socket():
    found = listen_addresses({CLIENTS: "http://localhost:1,https://localhost:1,http://[::1]:1,unix://a:1,http://n1:1"})
    assert [address[:2] for address in found] == [("127.0.0.1", 1), ("::1", 1)]


@pytest.mark.parametrize("urls", ["http://[::]:1,http://10.0.0.1:1", "http://10.0.0.1:1,https://10.0.0.1:1"])
def test_overlapping_addresses_need_port_reuse(urls):
    assert len(listen_addresses({PEERS: urls, "ETCD_SOCKET_REUSE_PORT": "true"})) == 2
    with pytest.raises(preflight.PreflightFailed) as failed:
        listen_addresses({PEERS: urls})
    assert "etcd_cluster_listen_peer_urls" in failed.value.next_step


@pytest.mark.parametrize(("quota", "limit"), [("100", 100), ("0x10", 16), ("010", 8), ("0", 2 << 30), ("", 2 << 30)])
def test_database_must_fit_the_quota(quota, limit):
    preflight.check_quota({preflight.QUOTA: quota}, limit)
    with pytest.raises(preflight.PreflightFailed):
        preflight.check_quota({preflight.QUOTA: quota}, limit + 1)


@pytest.mark.parametrize("quota", ["-1", "lots"])
def test_unlimited_or_invalid_quota_is_left_to_etcd(quota):
    assert preflight.check_quota({preflight.QUOTA: quota}, 1 << 40) is None


def test_error_is_traced_to_a_setting():
    settings = {"ETCD_NAME": "n1", "ETCD_MAX_WALS": "x", "ETCD_KEY_FILE": "/key", "ETCD_INITIAL_CLUSTER_STATE": "new"}
    assert preflight.settings_named_in("bad --max-wals[x]", settings) == ["ETCD_MAX_WALS"]
    assert preflight.settings_named_in("open /key: bad name", settings) == ["ETCD_KEY_FILE"]
    assert preflight.optional_settings(settings) == ["ETCD_MAX_WALS"]


@pytest.mark.parametrize(
    ("line", "output", "errors"),
    [
        ("Foo=1", "/t/e.service:2: Unknown key 'Foo' in section [Service], ignoring.", 1),
        ("Old=1", "/t/e.service:2: Unknown key 'Old' in section [Service], ignoring.", 0),
        ("Foo=1", "/t/other.service:2: Unknown key 'Foo' in section [Service], ignoring.", 0),
        ("ProtectProc=invisible", "/t/e.service:2: Unknown lvalue 'ProtectProc' in section 'Service'", 0),
        ("CPUShares=5", "/t/e.service:2: Unit uses CPUShares=; please use CPUWeight= instead.", 0),
        ("ExecStartPre=+/no x", "e.service: Command /no is not executable: No such file or directory", 1),
        ("ExecStartPre=+-/no", "e.service: Command /no is not executable: No such file or directory", 0),
        ("ExecStart=/new", "e.service: Command /new is not executable: No such file or directory", 0),
        ("ExecStart=", "Unit e.service has a bad unit file setting.", 1),
    ],
)
def test_only_new_errors_of_the_unit_count(line, output, errors):
    found = unit_check.verify_errors(output, "/t/e.service", f"[Service]\n{line}\n", "[Service]\nOld=1", ["/new"])
    assert len(found) == errors


def test_only_new_conditions_and_requirements_count():
    live = "[Unit]\nAssertHost=a\nRequires=a.mount\n"
    unit = live + "ConditionHost=b\nAssertHost=%N\nConditionUser=\nAssertHost=|c\nRequires=a.mount b.mount"
    assert list(map(str, unit_check.new_conditions("e.service", unit, live))) == ["AssertHost=e"]
    assert list(map(str, unit_check.new_requirements("e.service", unit, live))) == ["Requires=b.mount"]


def test_an_empty_assignment_resets_a_service_setting():
    unit = "[Service]\nBindPaths=/a\nBindPaths=\nBindPaths=/b '/c'\nBindPaths=/d\n"
    assert unit_check.service_values(unit, "BindPaths") == ["/b", "/c", "/d"]
