# Copyright (c) 2026, the quorum.etcd founders
# GNU General Public License v3.0 or later (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Faults in the code that deletes or replaces data. The unit tests must catch them, on temporary directories."""

from __future__ import annotations

from .fault import Fault


def _in_operation(file: str, name: str, original: str, replacement: str) -> Fault:
    return Fault(f"plugins/module_utils/_operations/{file}.py", name, original, replacement)


def _in_function(file: str, name: str, original: str, replacement: str) -> Fault:
    return Fault(f"plugins/module_utils/_functions/{file}.py", name, original, replacement)


def _in_module(file: str, name: str, original: str, replacement: str) -> Fault:
    return Fault(f"plugins/module_utils/_module/{file}.py", name, original, replacement)


DATA_FAULTS = (
    Fault(
        "plugins/module_utils/_core/backup/point_in_time.py",
        "a replay leaves out the last entry of a WAL",
        'return max(log["commit"], log["last_index"])',
        'return log["commit"]',
    ),
    _in_operation(
        "archive/bucket",
        "a backup that has failed its verification still counts as restorable",
        "self.survey.damaged_backups.add(backup.backup)",
        "pass",
    ),
    _in_operation("archive/passwords", "etcd 3.4 counts as hashing its passwords", ">= (3, 5)", ">= (3, 4)"),
    _in_operation("backup/backups", "retention deletes in check mode", "if not check_mode:", "if True:"),
    _in_operation(
        "member/restart",
        "a restart does not wait for a voter to return",
        "    if awaits_return:\n",
        "    if awaits_return and member.is_learner:\n",
    ),
    _in_operation(
        "member/restart",
        "a restarted voter is awaited like a learner",
        "STARTED if member.is_learner else RUNNING",
        "STARTED",
    ),
    _in_operation(
        "restore/drill",
        "the output of a drill replaces a backup that has a record",
        "not (record and record.replay)",
        "not record",
    ),
    _in_operation(
        "restore/point_in_time",
        "a compaction may lose keys if it keeps the revision",
        "if after != before:",
        "if after[0] != before[0]:",
    ),
    _in_operation(
        "restore/point_in_time",
        "a replay is refused only if both history checks fail",
        "log_difference(ending, paths) or ",
        "log_difference(ending, paths) and ",
    ),
    _in_operation(
        "restore/swap",
        "a restore tests the lock of the wrong path",
        "is_locked(layout.database)",
        'is_locked(os.path.join(layout.member, "db"))',
    ),
    _in_operation("restore/swap", "check mode swaps the data", "    if not check:\n", "    if True:\n"),
    _in_operation(
        "restore/restore", "a restore replaces data without consent", "if not request.may_replace and", "if False and"
    ),
    _in_operation(
        "restore/restore",
        "a member that starts during the staging loses its data",
        "minutes.\n    require_stopped(layout)\n",
        "minutes.\n",
    ),
    _in_operation("restore/writer", "a restore keeps the old alarms", '    database.replace(b"alarm", {})\n', ""),
    _in_operation(
        "restore/paths",
        "a restore renames a directory of other files",
        "if _has_only_other_files(layout.wal):",
        "if False:",
    ),
    _in_operation("host/cleanup", "a cleanup deletes in check mode", "    if not check:\n", "    if True:\n"),
    _in_operation(
        "host/cleanup", "a cleanup deletes a directory with a new file", "os.rmdir(path)", "remove_tree(path)"
    ),
    _in_operation("data/member_data", "a separate WAL is not set aside", "directories.append(wal)", "pass"),
    _in_operation(
        "data/rejoin",
        "a rejoin deletes other files beside the WAL",
        'name.endswith((".wal", ".tmp", ".broken")) and ',
        "",
    ),
    _in_operation(
        "service/staged_files",
        "a discarded change loses the files for its rollback",
        "if self.phase == STAGED:",
        "if True:",
    ),
    _in_operation(
        "clients/delivery",
        "a client is reloaded at every run",
        "        remove(self._reload_marker)\n",
        "",
    ),
    _in_function(
        "ca_files", "an imported CA key is readable by all", "text.encode(), key_access", "text.encode(), _PUBLIC"
    ),
    _in_function(
        "ca_files", "a new CA certificate is copied before its key", "not pair[0].endswith", "pair[0].endswith"
    ),
    _in_module(
        "scheduled_backup",
        "a timer uploads the unencrypted backup",
        "copy_offsite(command, encrypted.path,",
        "copy_offsite(command, snapshot.path,",
    ),
    _in_module(
        "scheduled_backup",
        "a timer prunes after a failed rehearsal",
        'if not self.result["rehearsal_error"]:',
        "if True:",
    ),
    _in_function(
        "member_service",
        "data is activated under a running member",
        "            require_stopped(layout)\n",
        "            pass\n",
    ),
    _in_function("etcd_snapshot", "a snapshot prunes in check mode", "else retention, check_mode", "else retention"),
    _in_function("ca_files", "an existing CA key is replaced", 'if not os.path.lexists(f"{ca}.key"):', "if True:"),
    _in_function("member_keys", "any accepted code overwrites keys", "KEYS_DIFFER in accept", "bool(accept)"),
)
