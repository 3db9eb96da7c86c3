# Copyright (c) 2026, the quorum.etcd founders
# GNU General Public License v3.0 or later (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
# Note that this module util is **PRIVATE** to the collection. It can have breaking changes at any time.
# Do not use this from other collections or standalone plugins/modules!
"""Finds the units and static pod manifests that concern etcd."""

from __future__ import annotations

import contextlib
import glob
import os
import re
import typing as t

from ..._core.discovery.origins import KUBELET_CONFIG, MANIFEST_DIRS
from ..._core.discovery.pods import live_name
from ..._core.discovery.units import PROPERTIES, Unit, parse_units
from ..host.service import Runner

_UNIT_DIRS = ("/etc/systemd/system", "/run/systemd/system", "/usr/lib/systemd/system", "/lib/systemd/system")
_MAX_BYTES = 1024 * 1024


def read_text(path: str) -> str:
    """The text of a regular file; empty if there is none or it is unreadable."""
    with contextlib.suppress(OSError):
        if os.path.isfile(path):
            with open(path, "rb") as file:
                return file.read(_MAX_BYTES).decode("utf-8-sig", "replace")
    return ""


def etcd_units(run: Runner, running: t.Iterable[str]) -> list[Unit]:
    """The units named in `running`, and those whose command mentions etcd. Empty without systemd."""
    names = set(filter(None, running))
    for directory in {os.path.realpath(one) for one in _UNIT_DIRS}:
        for path in (*glob.glob(f"{directory}/*.service"), *glob.glob(f"{directory}/*.service.d/*.conf")):
            if re.search(r"(?m)^\s*ExecStart\s*=(.*\\\n)*.*etcd", read_text(path)):
                names.update(_unit_names(re.sub(r"[.]d/.*", "", path[len(directory) + 1 :])))
    if not names:
        return []
    return parse_units(run(["systemctl", "show", f"--property={PROPERTIES}", "--", *sorted(names)])[1], read_text)


def _unit_names(name: str) -> list[str]:
    """A template stands for its enabled instances."""
    if not name.endswith("@.service"):
        return [name]
    return [os.path.basename(link) for link in glob.glob(f"{_UNIT_DIRS[0]}/*.wants/{name.replace('@', '@*')}")]


def manifests() -> dict[str, str]:
    """The file that holds each manifest now, by the path that it has while its pod runs."""
    configured = re.findall(r"""(?m)^staticPodPath:\s*["']?(/[^\s"']*)""", read_text(KUBELET_CONFIG))
    found = {}
    for directory in {os.path.normpath(one) for one in (*MANIFEST_DIRS, *configured)}:
        with contextlib.suppress(OSError):
            # A manifest that is in place sorts after a parked one, and replaces it.
            for name in sorted(filter(live_name, os.listdir(directory)), key=lambda one: not one.startswith(".")):
                found[os.path.join(directory, live_name(name))] = os.path.join(directory, name)
    return found
