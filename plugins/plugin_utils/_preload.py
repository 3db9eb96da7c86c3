# Copyright (c) 2026, the quorum.etcd founders
# GNU General Public License v3.0 or later (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Imports the role's code from the bytecode cache, which also registers the steps.

The role's actions import this first. Ansible's main process then does it once, and not the worker of each task.
"""

from __future__ import annotations

import importlib
import pkgutil
from pathlib import Path

from . import _steps
from ._bytecode import cached_imports

with cached_imports():
    for _package, _path in ((__package__, [str(Path(__file__).parent)]), (_steps.__name__, _steps.__path__)):
        for _file in pkgutil.iter_modules(_path):
            importlib.import_module(f"{_package}.{_file.name}")
