# Copyright (c) 2026, the quorum.etcd founders
# GNU General Public License v3.0 or later (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Finds the units and static pod manifests that concern etcd."""

from __future__ import annotations

import contextlib
import glob
import os
import re
import typing as t

from ..._core.discovery.evidence import scripts_of
from ..._core.discovery.files import Files
from ..._core.discovery.origins import KUBELET_CONFIG, MANIFEST_DIRS
from ..._core.discovery.pods import live_name
from ..._core.discovery.units import PROPERTIES, Unit, parse_units
from ..host.programs import Runner
from .host_files import read_text

_UNIT_DIRS = ("/etc/systemd/system", "/run/systemd/system", "/usr/lib/systemd/system", "/lib/systemd/system")
# It exists if systemd is the init system (sd_booted(3)).
_BOOTED = "/run/systemd/system"
_STARTUP = re.compile(r"(?m)^[ \t]*(?:ExecStart|Environment|EnvironmentFile)[ \t]*=((?:.*\\\r?\n)*.*)")
_ABOUT_ETCD = re.compile(r"(?i)etcd|listen-(peer|client)-urls")


def etcd_units(run: Runner, services: t.Iterable[str], files: Files) -> list[Unit]:
    """The named services, and those that mention etcd in their commands, scripts or environment. Raises OSError."""
    if not os.path.isdir(_BOOTED):
        return []
    names = set(filter(None, services))
    for directory in {os.path.realpath(one) for one in _UNIT_DIRS}:
        for path in (*glob.glob(f"{directory}/*.service"), *glob.glob(f"{directory}/*.service.d/*.conf")):
            name = re.sub(r"[.]d/.*", "", path[len(directory) + 1 :])
            if _mentions_etcd(" ".join([name, *_STARTUP.findall(read_text(path))]), files):
                names.update(_unit_names(name))
    if not names:
        return []
    code, output, errors = run(["systemctl", "show", f"--property={PROPERTIES}", "--", *sorted(names)])
    if code:
        raise OSError(f"systemctl show: {errors.strip()}")
    return parse_units(output, read_text)


def _mentions_etcd(startup: str, files: Files) -> bool:
    """The script or the environment file of a unit may have any name."""
    if _ABOUT_ETCD.search(startup):
        return True
    named = (path for pattern in re.findall(r"(?<![\w/])/(?:etc|opt|srv)/\S+", startup) for path in files.glob(pattern))
    return any(map(_ABOUT_ETCD.search, scripts_of(startup, files))) or any("ETCD_" in read_text(one) for one in named)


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
