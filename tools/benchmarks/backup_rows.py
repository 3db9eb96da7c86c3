# Copyright (c) 2026, the quorum.etcd founders
# GNU General Public License v3.0 or later (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""The parts of the benchmarks `backups` and `restore` that `--only` selects."""

from __future__ import annotations

WAL_GROWTH = "wal-growth"
KEY_GROWTH = "key-growth"
ONE_HOST = "one-host"
UNDO_CHECK = "undo-check"
UNDO_KEYS = "undo-keys"
UNDO_WHOLE = "undo-whole"
UNDO = "undo"
"""Selects all of UNDO_ROWS."""
UNDO_ROWS = (UNDO_CHECK, UNDO_KEYS, UNDO_WHOLE)
HISTORY = "history"
NAMES = (WAL_GROWTH, KEY_GROWTH, ONE_HOST, HISTORY, UNDO, *UNDO_ROWS)

WHOLE = "whole"
REPLAY = "replay"
INCREMENTS = "increments"
RESTORE_ROWS = (WHOLE, REPLAY, INCREMENTS)
