# Copyright (c) 2026, the quorum.etcd founders
# GNU General Public License v3.0 or later (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""The state of a systemd unit."""

from __future__ import annotations

from ansible_collections.quorum.etcd.plugins.module_utils._operations.host.service import find_service

from tests.unit.plugins.module_utils._operations.host.test_host import answering


def test_unit_properties_are_parsed():
    found = find_service(
        answering(0, "LoadState=loaded\nActiveState=activating\nUnitFileState=enabled\nMainPID=17\n"), "etcd"
    )
    assert (found.is_known, found.is_enabled, found.state, found.pid) == (True, True, "activating", 17)
    assert not found.needs_reload
    assert not find_service(
        answering(0, "LoadState=not-found\nActiveState=inactive\nUnitFileState=\nMainPID=0\n"), "etcd"
    ).is_known


def test_changed_unit_file_needs_a_reload():
    """This happens if a run is killed between writing the unit and reloading systemd."""
    shown = {"LoadState": "loaded", "ActiveState": "active", "MainPID": "17", "NeedDaemonReload": "yes"}

    def systemctl(command):
        _program, _show, properties, _unit = command
        asked = properties.split("=", 1)[1].split(",")
        return 0, "".join(f"{name}={value}\n" for name, value in shown.items() if name in asked), ""

    assert find_service(systemctl, "etcd").needs_reload


def test_without_systemd_there_is_no_service():
    assert find_service(answering(127, ""), "etcd").pid == 0
