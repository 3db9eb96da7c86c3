# Copyright (c) 2026, the quorum.etcd founders
# GNU General Public License v3.0 or later (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Enables the bytecode cache. Ansible imports this before any action plugin of the collection."""

from __future__ import annotations

import sys

from ..plugin_utils._bytecode import Finder

sys.meta_path.insert(0, Finder())
