# Copyright (c) 2026, the quorum.etcd founders
# GNU General Public License v3.0 or later (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""The record of the units that stop with etcd."""

from __future__ import annotations

import shutil
from pathlib import Path

import pytest
from ansible_collections.quorum.etcd.plugins.module_utils._client.errors import EtcdError
from ansible_collections.quorum.etcd.plugins.module_utils._operations.cluster.exceptions import Refused
from ansible_collections.quorum.etcd.plugins.module_utils._operations.service import dependents

SAMPLE = Path(__file__).parents[4] / "stored_formats" / "fixtures" / "dependents" / "etcd.dependents.json"
REVERSE = {"etcd.service": "BoundBy=app.service idle.service", "app.service": "RequiredBy=web.service etcd.service"}


class Systemd:
    def __init__(self, *active, broken=(), masked=()):
        self.active, self.broken, self.masked = {f"{name}.service" for name in active}, set(broken), masked

    def __call__(self, command):
        units = command[command.index("--") + 1 :] if "--" in command else [f"{command[-1]}.service"]
        if "start" in command:
            self.active |= set(units) - self.broken
        return 0, "\n\n".join(map(self._show, units)), ""

    def _show(self, unit):
        load, state = "masked" if unit in self.masked else "loaded", "active" if unit in self.active else "inactive"
        return f"LoadState={load}\nActiveState={state}\n{REVERSE.get(unit, 'BoundBy=')}"


@pytest.fixture(autouse=True)
def record(tmp_path, monkeypatch):
    monkeypatch.setattr(dependents, "DIRECTORY", str(tmp_path))
    return Path(shutil.copy(SAMPLE, tmp_path))


def test_a_repeated_stop_does_not_forget_what_the_first_has_stopped(record):
    record.unlink()
    for systemd in (Systemd("etcd", "app", "web"), Systemd()):
        dependents.record_dependents(systemd, "etcd")
        assert record.read_text() == SAMPLE.read_text()


def test_they_start_only_once_etcd_is_active(record):
    assert (dependents.start_dependents(Systemd(), "etcd", 1), record.exists()) == ([], True)
    systemd = Systemd("etcd", masked=["web.service"])
    assert (dependents.start_dependents(systemd, "etcd", 1), record.exists()) == (["app.service"], False)
    assert systemd.active == {"etcd.service", "app.service"}


def test_one_that_does_not_start_stays_in_the_record(record):
    with pytest.raises(EtcdError) as raised:
        dependents.start_dependents(Systemd("etcd", broken=["web.service"]), "etcd", 1)
    assert (raised.value.code, record.exists()) == ("restart_failed", True)


@pytest.mark.parametrize(("text", "code"), [("{", "record_unreadable"), ('{"format_version": 2}', "format_too_new")])
def test_an_unusable_record_is_kept_and_prevents_a_stop(record, text, code):
    record.write_text(text)
    with pytest.raises(Refused) as raised:
        dependents.record_dependents(Systemd("etcd", "app"), "etcd")
    assert (raised.value.refusal.code, record.read_text()) == (code, text)
