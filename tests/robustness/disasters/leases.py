# Copyright (c) 2026, the quorum.etcd founders
# GNU General Public License v3.0 or later (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Decides which leases a restored cluster must have and must lack. Shares no code with the collection."""

from __future__ import annotations

from .files import BACKUP, ELSEWHERE, INCREMENT
from .ledger import LEASE

# The lowest age of data whose age no record proves.
_UNPROVEN_AGE = 3600
# The time that a restore may take.
_MARGIN = 120
# For the real time that passes within an event and a run.
_TOLERANCE = 300
_REPLAYED = ".until-"


def lease_problem(site, files, request, data):
    """Describes the leases that a result wrongly has or lacks, or returns ""."""
    ledger = site.ledger
    granted = {ledger.writes[number].ttl for number in data.writes if ledger.writes[number].kind == LEASE}
    if not granted:
        return ""
    lowest, highest = _possible_ages(site, files, request, data.writes)
    tolerance = _TOLERANCE + site.largest_clock_error
    lost = [ttl for ttl in granted - data.lease_ttls - ledger.revoked_ttls if ttl > highest + _MARGIN + tolerance]
    expired = [ttl for ttl in data.lease_ttls if ttl < lowest + _MARGIN - tolerance]
    if not (lost or expired):
        return ""
    return (
        f"data of {lowest:.0f} to {highest:.0f} s lacks the leases with the TTLs {lost}, and has those with {expired}"
    )


def _possible_ages(site, files, request, writes):
    """Returns the lowest and the highest age, in seconds, that the run may assume for the data with these writes."""
    now = site.clock.now
    name = request.get("restore_from").split("/")[-1]
    named = next((file for file in files if file.kind == BACKUP and file.path.name == name), None)
    if named and not (request.get("restore_until") or _REPLAYED in name):
        age = now - named.saved_at
        unproven = max(age, _UNPROVEN_AGE)
        if named.place == ELSEWHERE or ".stale" in name:
            return unproven, unproven
        # A time in the future proves no age.
        return (age, age) if age >= 0 else (0, _UNPROVEN_AGE)
    ledger = site.ledger
    true_age = now - ledger.current_until.get(writes, ledger.writes[max(writes)].time)
    return min(true_age, _UNPROVEN_AGE), max(now - _proven_time(ledger, files, request, writes), _UNPROVEN_AGE)


def _proven_time(ledger, files, request, writes):
    """Returns the earliest time to which a source of a replay or a recovery may date the state with these writes."""
    # A WAL has no time for an entry before its last, and the saved result of a replay has that of its backup.
    if request.get("restore_until").isdigit() or _REPLAYED in request.get("restore_from"):
        return ledger.writes[min(writes)].time
    # An increment proves only that its writes were made after the previous one.
    increments = [file for file in files if file.kind == INCREMENT and max(writes) in file.writes]
    previous = [max(ledger.writes[min(file.writes)].before, default=min(writes)) for file in increments]
    return ledger.writes[min(previous, default=max(writes))].time
