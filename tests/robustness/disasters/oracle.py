# Copyright (c) 2026, the quorum.etcd founders
# GNU General Public License v3.0 or later (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Decides which writes a run must return, from the ledger and the files. Shares no code with the collection."""

from __future__ import annotations

from .files import BACKUP, DATABASE, DOWNLOAD, ELSEWHERE, INCREMENT, WAL
from .ledger import KEYS, TRIAL


class Oracle:
    """The judge of one request. `files` are those that it can see, and `needed` the writes that they show.

    `needed` leaves out the writes whose loss the request or an earlier restore has confirmed, other than by `accept`.
    """

    def __init__(self, site, files, request):
        self._ledger = site.ledger
        self._cluster_ids = site.cluster_ids
        self._request = request
        directories = (site.backup_dir, *(host.backup_dir for host in site.hosts.values()))
        records = [record for directory in directories for record in directory.glob("*.json")]
        # The record of a lost backup may show writes that no other file has.
        self._has_lone_record = any(not record.with_suffix("").exists() for record in records)
        self._hosts_with_wal = {
            name for name, host in site.hosts.items() if any(host.member.data_dir.glob("member/wal/*.wal"))
        }
        source, _at, label = request.get("restore_from").partition("@")
        visible = [file for file in files if _can_see(site, request, source, file)]
        self.files = [file for file in visible if file.cluster_id in site.cluster_ids]
        self._of_trial = [file for file in visible if file.cluster_id == TRIAL]
        self._has_wrong_clock = site.largest_clock_error > 0
        self._named = [file for file in self.files if file.kind == BACKUP and file.path.name == source.split("/")[-1]]
        counted = self.files
        if label:
            counted = [file for file in counted if f"{file.cluster_id:x}" == label.partition("-")[0]]
        shown = _union(counted) - self._ledger.given_up
        # No state has both sides of a fork. The side that the cluster has continued counts, if a file shows it.
        last_continued = max(shown - self._ledger.abandoned, default=0)
        self.forked = {number for number in shown & self._ledger.abandoned if number < last_continued}
        self.needed = (self._unforgotten(site, counted) & shown) - self.forked

    def _unforgotten(self, site, files):
        """Returns the writes in these files, without those in the members' data that `forget` gives up."""
        if not self._request.get("forget"):
            return _union(files)
        with_database = {file.place for file in self.files if file.kind == DATABASE}
        members = [file for file in self.files if file.kind in (DATABASE, WAL) and file.place in with_database]
        if not self._request.get("restore_until"):
            return _union(files) - _union(members)
        # With a target, it gives up only other clusters than the restored one.
        sources = self._named or [file for file in files if file.place == DOWNLOAD]
        restored = max((file.cluster_id for file in sources), key=site.cluster_ids.index, default=None)
        forgotten = _union(file for file in members if file.cluster_id != restored)
        return _union(file for file in files if file.cluster_id == restored) | (_union(files) - forgotten)

    def lacking(self, data):
        """Returns the needed writes that a result lacks, unless the request names an entry or accepts a loss."""
        request = self._request
        if request.get("restore_until").isdigit() or "later_writes_exist" in request.get("accept"):
            return frozenset()
        return self.needed - data.writes

    def is_other_history(self, data):
        """Returns whether a result has the writes of a trial or of a neighbor."""
        return any(self._ledger.writes[number].cluster_id not in self._cluster_ids for number in data.writes)

    def is_real_state(self, data):
        """Returns whether the cluster once had exactly these writes, values and users."""
        last = self._ledger.writes.get(max(data.writes, default=0))
        values = {key: value for key, value in data.keys.items() if key.startswith(KEYS)}
        return (
            last is not None
            and data.writes == last.before | {max(data.writes)}
            and values == self._ledger.values_after(data.writes)
            and data.users == self._ledger.users_after(data.writes)
        )

    def left_behind(self, writes, gathers=False):
        """Returns the further writes of a state that the files lead to, and that has all needed ones of `writes`.

        The backup and its increments must be in one place, unless the operator `gathers` them.
        """
        have = writes & self.needed
        better = [state & self.needed for state in self._reachable(gathers) if state & self.needed > have]
        return max(better, key=len, default=have) - have

    def own_writes(self):
        """Returns the needed writes of the latest state to which the request's own source leads, or None if to none."""
        request = self._request
        if self._named and not request.get("restore_until"):
            return self.needed & self._named[0].writes
        source = request.get("restore_from")
        bases = [file for file in self._named if str(file.path) == source or file.place != DOWNLOAD] or self._named
        if not bases:
            is_base = (lambda file: file.place == DOWNLOAD) if source else (lambda file: file.kind in (DATABASE, WAL))
            bases = list(filter(is_base, self.files))
        states = [state & self.needed for state in self._reachable(gathers=False, bases=bases)]
        return max(states, key=lambda state: max(state, default=0), default=None)

    def is_beyond_doubt(self):
        """Returns whether the request's own source has every needed write, and nothing visible could hide another.

        A damaged file of the cluster hides none, because its name shows its writes, which are then needed.
        """
        with_wal = {file.place for file in self.files if file.kind == WAL}
        lacks_wal = any(file.kind == DATABASE and file.place not in with_wal for file in self.files)
        # Only its content or its time tells a trial's file from a later one.
        may_be_later = any(not file.is_intact or self._has_wrong_clock for file in self._of_trial)
        # The backup of a replaced cluster undoes that restore, and no current WAL continues it.
        uploads = [file for file in self.files if file.place == DOWNLOAD and file.kind == BACKUP and file.is_intact]
        sources = {file.cluster_id for file in self._named or uploads}
        is_replaced = bool(sources) and self._cluster_ids[-1] not in sources and self._request.entry_point == "restore"
        is_replaced |= any(file.cluster_id != self._cluster_ids[-1] for file in self._named)
        is_confirmed = self._request.get("forget") and not self._request.get("restore_until")
        # `forget` gives up only readable databases, and a WAL does not show whether its last entries are writes.
        with_database = {file.place for file in self.files if file.kind == DATABASE}
        has_bare_wal = bool(is_confirmed and self._hosts_with_wal - with_database)
        doubts = (
            self.forked,
            lacks_wal,
            has_bare_wal,
            self._has_lone_record,
            may_be_later,
            is_replaced and not is_confirmed,
        )
        return self.own_writes() == self.needed and not any(doubts)

    def _reachable(self, gathers, bases=None):
        intact = [file for file in self.files if file.is_intact]
        wals = [file for file in intact if file.kind == WAL]
        for base in intact if bases is None else filter(intact.__contains__, bases):
            if base.kind == DATABASE:
                yield self._continued(base, base.writes, [wal for wal in wals if wal.place == base.place])
            elif base.kind == WAL and not self._ledger.writes[min(base.writes)].before:
                yield self._continued(base, frozenset(), [base])
            elif base.kind == BACKUP:
                increments = [
                    file for file in intact if file.kind == INCREMENT and (gathers or file.place == base.place)
                ]
                archived = self._continued(base, base.writes, increments if self._are_linked(base, increments) else [])
                yield archived
                yield from (self._continued(base, archived, [wal]) for wal in wals)

    def _are_linked(self, base, increments):
        """Returns whether an increment has a backup's last write, or was saved for a backup with the same writes."""
        times = {
            file.path.name.split(".")[0] for file in self.files if file.kind == BACKUP and file.writes == base.writes
        }
        return any(max(base.writes) in file.writes or file.path.name.split(".")[0] in times for file in increments)

    def _continued(self, base, state, logs):
        """Returns the state to which these logs lead. At a fork, that is the later branch."""
        logged = _union(log for log in logs if log.cluster_id == base.cluster_id)
        while following := [number for number in logged if self._ledger.writes[number].before == state]:
            state |= {max(following)}
        return state


def _can_see(site, request, source, file):
    if file.place == ELSEWHERE:
        return str(file.path) == source
    if request.entry_point == "etcd_data_dir_snapshot":
        return file.place == request.get("host") and file.kind in (DATABASE, WAL)
    if request.entry_point in ("drill", "etcd_snapshot_restore"):
        return file.place == DOWNLOAD and source.startswith(str(site.bucket))
    return file.place != DOWNLOAD or source.startswith(str(site.bucket))


def _union(files):
    return frozenset().union(*(file.writes for file in files))
