# Copyright (c) 2026, the quorum.etcd founders
# GNU General Public License v3.0 or later (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Interpretation of systemd's response to a restart."""

from __future__ import annotations

import pytest
from ansible_collections.quorum.etcd.plugins.module_utils._client.errors import EtcdError
from ansible_collections.quorum.etcd.plugins.module_utils._operations.service.unit_control import NotReady, restart_unit


def systemd(responses):
    """A fake runner that selects its response by a word in the command."""
    responses = {"show": (0, "ActiveState=active", ""), **responses}
    return lambda command: next((responses[word] for word in command if word in responses), (0, "", ""))


@pytest.mark.parametrize(
    ("responses", "kind", "cause"),
    [
        ({"restart": (1, "", "Job failed.")}, EtcdError, "Job failed"),
        ({"restart": (1, "", "Job failed."), "--output=cat": (0, "panic: boom", "")}, EtcdError, "panic: boom"),
        ({"restart": (124, "", "")}, NotReady, "120"),
        ({"daemon-reload": (127, "", "")}, EtcdError, "daemon-reload"),
        ({"show": (0, "ActiveState=inactive", "")}, EtcdError, "not active"),
    ],
)
def test_a_failed_restart_has_its_cause(responses, kind, cause):
    with pytest.raises(EtcdError, match=cause) as raised:
        restart_unit(systemd(responses), "etcd", 120.0)
    assert (raised.type, raised.value.code) == (kind, "restart_failed")


def test_the_previous_process_is_not_blamed():
    log = "panic: old\nStopped etcd.service - etcd.\n"
    with pytest.raises(EtcdError, match="Job failed"):
        restart_unit(systemd({"restart": (1, "", "Job failed."), "--output=cat": (0, log, "")}), "etcd", 1)
