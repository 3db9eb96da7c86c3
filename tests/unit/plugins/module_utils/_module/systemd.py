# Copyright (c) 2026, the quorum.etcd founders
# GNU General Public License v3.0 or later (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""A fake systemd for the functions that control units."""

from ansible_collections.quorum.etcd.plugins.module_utils._operations.service import dependents

from tests.unit.plugins.module_utils._module.host_tasks import fake_commands

# Above the kernel's limit, so no such process exists.
PID = 5_000_000


class Systemd:
    """Knows every unit, by its name without `.service`. `bound_by` has the unit that stops with another."""

    def __init__(self, monkeypatch, state_dir, *running):
        self.active = set(running)
        self.enabled = set(running)
        self.restarted = []
        self.timeouts = []
        self.reloads = 0
        self.bound_by = {}
        self.needs_reload = False
        fake_commands(monkeypatch, self._run)
        monkeypatch.setattr(dependents, "DIRECTORY", str(state_dir))

    def _run(self, command):
        if command[0] == "timeout":
            self.timeouts.append(float(command[1]))
            return self._run(command[2:])
        if command[0] != "systemctl":
            return 0, "", ""
        _program, verb, *names = (word for word in command if not word.startswith("-"))
        units = [name.removesuffix(".service") for name in names]
        if verb == "show":
            return 0, "\n\n".join(map(self._show, units)), ""
        changes = {
            "start": self.active.update,
            "stop": self.active.difference_update,
            "restart": self.restarted.extend,
            "enable": self.enabled.update,
            "disable": self.enabled.difference_update,
        }
        if verb in changes:
            changes[verb](units)
        if verb == "daemon-reload":
            self.reloads += 1
        return 0, "", ""

    def _show(self, unit):
        properties = {
            "LoadState": "loaded",
            "ActiveState": "active" if unit in self.active else "inactive",
            "MainPID": PID if unit in self.active else 0,
            "UnitFileState": "enabled" if unit in self.enabled else "disabled",
            "NeedDaemonReload": "yes" if self.needs_reload else "no",
            "BoundBy": self.bound_by.get(unit, ""),
        }
        return "\n".join(f"{name}={value}" for name, value in properties.items())
