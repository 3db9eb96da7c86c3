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
from .host_files import read_text, searched_text

_UNIT_DIRS = ("/etc/systemd/system", "/run/systemd/system", "/usr/lib/systemd/system", "/lib/systemd/system")
# It exists if systemd is the init system (sd_booted(3)).
_BOOTED = "/run/systemd/system"
_STARTUP = re.compile(r"(?m)^[ \t]*(?:ExecStart|Environment|EnvironmentFile)[ \t]*=((?:.*\\\r?\n)*.*)")
_ABOUT_ETCD = re.compile(r"(?i)etcd|listen-(peer|client)-urls")


def etcd_units(run: Runner, services: t.Iterable[str], files: Files) -> list[Unit]:
    """Returns the units of `services`, and all units that mention etcd in their commands, scripts or environment.

    The result is empty without systemd. Raises OSError.
    """
    if not os.path.isdir(_BOOTED):
        return []
    names = set(filter(None, services))
    for directory in {os.path.realpath(unit_dir) for unit_dir in _UNIT_DIRS}:
        for path in (*glob.glob(f"{directory}/*.service"), *glob.glob(f"{directory}/*.service.d/*.conf")):
            # A drop-in at NAME.service.d/FILE.conf belongs to NAME.service.
            name = re.sub(r"[.]d/.*", "", path[len(directory) + 1 :])
            if _mentions_etcd(" ".join([name, *_STARTUP.findall(searched_text(path))]), files):
                names.update(_unit_names(name))
    if not names:
        return []
    code, output, errors = run(["systemctl", "show", f"--property={PROPERTIES}", "--", *sorted(names)])
    if code:
        raise OSError(f"systemctl show: {errors.strip()}")
    return parse_units(output, read_text)


def _mentions_etcd(startup: str, files: Files) -> bool:
    """Returns whether etcd occurs in `startup` (a unit's name, command and environment), or in a file named there."""
    if _ABOUT_ETCD.search(startup):
        return True
    # The script or the environment file of a unit may have any name.
    if any(map(_ABOUT_ETCD.search, scripts_of(startup, files))):
        return True
    for pattern in re.findall(r"(?<![\w/])/(?:etc|opt|srv)/\S+", startup):
        if any("ETCD_" in searched_text(path) for path in files.glob(pattern)):
            return True
    return False


def _unit_names(name: str) -> list[str]:
    """Returns the enabled instances of a template unit, or only the name itself for any other unit."""
    if not name.endswith("@.service"):
        return [name]
    return [os.path.basename(link) for link in glob.glob(f"{_UNIT_DIRS[0]}/*.wants/{name.replace('@', '@*')}")]


def find_manifests() -> dict[str, str]:
    """Returns the current file of each static pod manifest, keyed by the path that it has while its pod runs.

    The two differ while a manifest is parked under a hidden name to stop its pod. The kubelet's own directory is first.
    """
    configured_dirs = re.findall(r"""(?m)^staticPodPath:\s*["']?(/[^\s"']*)""", read_text(KUBELET_CONFIG))
    # A directory with two paths is listed once, or each manifest would be taken for a copy of itself.
    directories = {os.path.realpath(path): os.path.normpath(path) for path in (*configured_dirs, *MANIFEST_DIRS)}
    current_files = {}
    for directory in directories.values():
        with contextlib.suppress(OSError):
            # A manifest that is in place sorts after a parked one, and replaces it.
            names = [name for name in os.listdir(directory) if live_name(name)]
            for name in sorted(names, key=lambda name: not name.startswith(".")):
                current_files[os.path.join(directory, live_name(name))] = os.path.join(directory, name)
    return current_files
