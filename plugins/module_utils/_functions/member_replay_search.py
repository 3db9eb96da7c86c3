# Copyright (c) 2026, the quorum.etcd founders
# GNU General Public License v3.0 or later (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""The states `compared` and `searched` of member_replay."""

from __future__ import annotations

import typing as t

from .._formats.bbolt.key_history import HistorySample
from .._operations.data.raft_files import Unreadable
from .._operations.keys.outline import Outline, load_outline, outline_of
from .._operations.keys.search import search_log
from .._operations.restore.history_check import log_difference, sample_database, sample_difference
from .._operations.restore.member_logs import Paths
from .._operations.restore.replay_source import Source, archive_difference
from .results import Result


def _compare_histories(backup: str | None, outline: Outline, paths: Paths | None) -> Result:
    """Returns in `difference` how a member's data diverges from a backup's history; empty if it does not.

    `backup` is None if the controller has the file, and compares it with the returned `history` itself. `paths` is
    None if the member's data is not used.
    """
    if paths is None:
        return {"difference": "", "history": HistorySample()._asdict()}
    history = sample_database(paths, outline.ending.revision)
    difference = log_difference(outline.ending, paths)
    if backup and not difference:
        difference = sample_difference(backup, history)
    return {"difference": difference, "history": history._asdict()}


def compare_and_search(params: t.Mapping[str, t.Any], source: Source) -> Result:
    """Compares the log with a backup's history, and in the state `searched` finds the deletions after the backup.

    In the result, `difference` says how the histories diverge, and `gap` why the log cannot be read.
    """
    backup = params["path"]
    outline = outline_of(backup, params["patterns"]) if backup else load_outline(params["staging"])
    result: Result = {**_compare_histories(backup, outline, source.paths), "gap": "", "found": None}
    try:
        result["difference"] = result["difference"] or archive_difference(source)
        if params["state"] == "searched" and not result["difference"]:
            result["found"] = search_log(
                outline,
                source,
                last_index=params["last_index"],
                committed=params["committed"],
                patterns=params["patterns"],
                source_entry=params["source_entry"],
            )
    except Unreadable as error:
        result["gap"] = str(error)
    return result
