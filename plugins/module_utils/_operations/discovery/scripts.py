# Copyright (c) 2026, the quorum.etcd founders
# GNU General Public License v3.0 or later (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Finds the place of a unit's etcdctl script."""

from __future__ import annotations

import os

from ..._core.discovery.units import ROLE_HEADER

DIRECTORY = "/usr/local/bin"
_START = f"#!/bin/sh\n{ROLE_HEADER}".encode()


def find_script(service: str, directory: str = DIRECTORY) -> str:
    """The role's existing script, or else a free name. Empty if there is none, or if the directory is read-only."""
    names = [*(["etcdctl.sh"] if service == "etcd" else []), f"etcdctl-{service}.sh"]
    paths = [f"{directory}/{name}" for name in names if os.access(directory, os.W_OK)]
    return next(iter((*filter(_is_own, paths), *(path for path in paths if not os.path.lexists(path)))), "")


def _is_own(path: str) -> bool:
    if os.path.islink(path) or not os.path.isfile(path) or not os.access(path, os.R_OK):
        return False
    with open(path, "rb") as file:
        return file.read(len(_START)) == _START
