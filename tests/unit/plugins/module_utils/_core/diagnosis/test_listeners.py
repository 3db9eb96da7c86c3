# Copyright (c) 2026, the quorum.etcd founders
# GNU General Public License v3.0 or later (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""A member that serves clients only on a Unix socket, and the states that look like it."""

import pytest

from tests.unit.plugins.module_utils._core.diagnosis.incidents import Incident
from tests.unit.plugins.module_utils._core.diagnosis.test_diagnose import playbooks
from tests.unit.plugins.module_utils._core.role.instances import instance

SOCKET = "unix://etcd.sock:0"


def with_settings(scheme="https", **flags):
    flags = {"listen-client-urls": SOCKET, **{name.replace("_", "-"): value for name, value in flags.items()}}
    return Incident("unit").discover(instance(flags=flags, scheme=scheme), "h1")


@pytest.mark.parametrize(
    ("scheme", "flags", "listener"),
    [
        ("https", {}, "https://10.0.0.1:2379"),
        ("https", {"advertise_client_urls": SOCKET}, "https://10.0.0.1:2379"),
        ("http", {"advertise_client_urls": SOCKET}, "http://10.0.0.1:2379"),
        ("http", {"advertise_client_urls": "http://kv.example:4001"}, "http://10.0.0.1:4001"),
        ("http", {"advertise_client_urls": "http://localhost:4001"}, "http://127.0.0.1:4001"),
    ],
)
def test_the_step_has_the_listener_and_starts_nothing(scheme, flags, listener):
    (finding, *_effects) = with_settings(scheme, **flags).silent("h1").findings()
    assert (finding["code"], finding["member"], playbooks(finding)) == ("unix_socket_only", "n1", [])
    assert f"{listener}," in finding["next_step"].split()
    assert ("advertise-client-urls" in finding["next_step"]) == (flags.get("advertise_client_urls") == SOCKET)


def test_a_member_that_responds_through_a_proxy_is_no_finding():
    assert with_settings().codes() == []


def test_a_stopped_member_is_only_stopped():
    assert with_settings().down("h1").codes()[0] == "member_stopped"


@pytest.mark.parametrize(
    "incident", [Incident, lambda: with_settings(listen_client_urls=f"{SOCKET},https://[::]:2379")]
)
def test_a_silent_member_with_a_tcp_listener_has_another_cause(incident):
    assert "unix_socket_only" not in incident().silent("h1").codes()
