# Copyright (c) 2026, the quorum.etcd founders
# GNU General Public License v3.0 or later (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Times the runs of `restore` that find and undo a deletion, beside a plain restore playbook."""

from __future__ import annotations

import os
import re
import shutil
import statistics
import uuid
from collections import defaultdict
from collections.abc import Callable, Collection, Mapping, Sequence
from pathlib import Path
from typing import NamedTuple

from etcd_testbed import releases
from etcd_testbed.gateway import Gateway
from etcd_testbed.session import current

from . import backup_rows, plain_restore, restore, role
from .backup_site import LATER, VALUE, Site, delete_prefix, put_later_keys
from .figures import Target
from .timing import Timing

SIZE = 251
LATER_PUTS = 1000
DELETED_KEYS = 100
DELETED = "/orders/"
AFTERWARDS = "/afterwards"
PLAIN = "plain restore playbook"
UNCOMPRESSED = "plain playbook without -C"
METHOD = f"""
Hosts:  {role.SIZE} systemd containers on one disk; stock Ansible with pipelining; etcd
        with fsync, without TLS or authentication. The values have 1 to 4 KiB.
Round:  a backup to the controller, {LATER_PUTS} puts, the deletion of a prefix with
        {DELETED_KEYS} keys, of which half are newer than the backup, and one more put.
        Then each row runs once, and the plain playbook last, because it ends
        the WAL. A replay stops before the deletion. No run takes a backup first.
plain:  copy, etcdutl snapshot restore with a revision bump, stop, swap, start,
        wait. It has no replay and no rehearsal.
Result: after each run, every member must have exactly the expected keys of the
        round, the count of the others, and {restore.SAMPLED_KEYS} sampled values. Only a whole
        restore may change the cluster ID. --check must offer the right entry."""


class Outcome(NamedTuple):
    timing: Timing
    is_correct: bool


class Accident:
    """Takes a backup and deletes a prefix. Each public method is one timed run, and they are in a valid order."""

    def __init__(self, site: Site, other_keys: int) -> None:
        self._site = site
        self._other_keys = other_keys
        self._deleted = {f"{DELETED}{number}": uuid.uuid4().hex for number in range(DELETED_KEYS)}
        self._backed_up = dict(list(self._deleted.items())[::2])
        self._later = {f"{LATER}{number}": VALUE for number in range(LATER_PUTS)}
        gateway = Gateway(site.urls[0])
        for key, value in self._backed_up.items():
            gateway.put(key, value, restore.TIMEOUT)
        site.play("backup")
        self.backup = site.only_backup()
        for key in sorted(self._deleted.keys() - self._backed_up.keys()):
            gateway.put(key, self._deleted[key], restore.TIMEOUT)
        put_later_keys(site.urls[0], range(LATER_PUTS))
        status = gateway.status(restore.TIMEOUT)
        self._until = str(status["index"])
        self._cluster_id = status["cluster_id"]
        delete_prefix(gateway, DELETED)
        gateway.put(AFTERWARDS, VALUE, restore.TIMEOUT)

    def list_deletions(self) -> Outcome:
        timing = self._site.play("restore", "--check", restore_from=str(self.backup), forget="etcd")
        is_offered = self._until in re.findall(r"etcd_cluster_restore_until=(\d+)", timing.output)
        return Outcome(timing, is_offered and self._has({**self._later, AFTERWARDS: VALUE}, is_new=False))

    def restore_keys(self) -> Outcome:
        options = {"restore_from": str(self.backup), "restore_until": self._until, "restore_keys": f"{DELETED}*"}
        timing = self._site.play("restore", **options)
        return Outcome(timing, self._has({**self._deleted, **self._later, AFTERWARDS: VALUE}, is_new=False))

    def restore_whole(self) -> Outcome:
        timing = self._site.restore(self.backup, restore_until=self._until)
        return Outcome(timing, self._has({**self._deleted, **self._later}, is_new=True))

    def restore_plainly(self, *arguments: str) -> Outcome:
        timing = restore_plainly(self._site, self.backup, *arguments)
        return Outcome(timing, self._has(self._backed_up, is_new=True))

    def restore_uncompressed(self) -> Outcome:
        return self.restore_plainly(role.UNCOMPRESSED)

    def _has(self, expected: Mapping[str, str], is_new: bool) -> bool:
        return all(
            _keys_of_the_round(gateway) == expected
            and restore.is_restored(gateway, self._other_keys)
            and (gateway.status(restore.TIMEOUT)["cluster_id"] != self._cluster_id) == is_new
            for gateway in map(Gateway, self._site.urls)
        )


class Row(NamedTuple):
    """`ratio` is the limit for its time divided by that of the plain playbook."""

    name: str
    label: str
    run: Callable[[Accident], Outcome]
    ratio: float


ROWS = (
    Row(backup_rows.UNDO_CHECK, "--check that lists the deletions", Accident.list_deletions, 0.7),
    Row(backup_rows.UNDO_KEYS, f"{DELETED_KEYS} keys, with a replay", Accident.restore_keys, 1.2),
    Row(backup_rows.UNDO_WHOLE, "whole restore, with a replay", Accident.restore_whole, 2.0),
)


def measure(rounds: int, size: int, names: Collection[str], profile: bool) -> list[Target]:
    """`size` is in MiB, and `names` selects the rows."""
    print(METHOD, flush=True)
    rows = [row for row in ROWS if row.name in names]
    return report(size, rows, _run_rounds(rounds, size, rows), profile)


def _run_rounds(rounds: int, size: int, rows: Sequence[Row]) -> dict[str, list[Outcome]]:
    folder = current().new_directory()
    snapshot = folder / "snapshot.db"
    keys = restore.make_snapshot(snapshot, size)
    release = releases.find(restore.VERSION)
    runs = {row.label: row.run for row in rows}
    runs |= {PLAIN: Accident.restore_plainly, UNCOMPRESSED: Accident.restore_uncompressed}
    outcomes = defaultdict(list)
    with role.new_hosts(role.SIZE, "plaintext") as hosts:
        site = Site(hosts, folder / "backups", size)
        site.play("deploy")
        etcdutl = {"src": str(release.etcd.with_name("etcdutl")), "dest": plain_restore.ETCDUTL, "mode": "0755"}
        hosts.run_tasks([{"ansible.builtin.copy": etcdutl}])
        restore_plainly(site, snapshot, role.UNCOMPRESSED)
        for number in range(1, rounds + 1):
            accident = Accident(site, keys)
            print(f"\netcd {release.version}, {accident.backup.stat().st_size / restore.MIB:.0f} MiB, {keys} keys")
            for label, run in runs.items():
                outcome = run(accident)
                outcomes[label].append(outcome)
                verdict = "" if outcome.is_correct else ", WRONG RESULT"
                print(f"round {number}, {label}: {outcome.timing.seconds:.1f} s{verdict}", flush=True)
            accident.backup.unlink()
    shutil.rmtree(folder)
    return outcomes


def report(size: int, rows: Sequence[Row], outcomes: Mapping[str, Sequence[Outcome]], profile: bool) -> list[Target]:
    """Prints the table, and the profile of each row that misses its target. `outcomes` is by label."""
    seconds = {label: [outcome.timing.seconds for outcome in runs] for label, runs in outcomes.items()}
    ratios = {label: statistics.median(times) / statistics.median(seconds[PLAIN]) for label, times in seconds.items()}
    targets = {row.label: Target(f"{size} MiB: {row.label}", row.ratio, ratios[row.label], "× plain") for row in rows}
    for label, runs in outcomes.items():
        if profile or (label in targets and not targets[label].is_met):
            role.print_profile(label, [outcome.timing for outcome in runs])
    print(f"\n{f'{size} MiB, {len(seconds[PLAIN])} rounds, s':36}{'median':>7}{'min':>7}{'max':>7}{'ratio':>7}")
    for label, times in seconds.items():
        print(f"{label:36}{statistics.median(times):7.1f}{min(times):7.1f}{max(times):7.1f}{ratios[label]:7.2f}")
    wrong = sum(not outcome.is_correct for runs in outcomes.values() for outcome in runs)
    return [*targets.values(), Target(f"{size} MiB: wrong results after a deletion", 0, wrong, "runs")]


def restore_plainly(site: Site, snapshot: Path, *arguments: str) -> Timing:
    os.sync()
    timing = site.hosts.run_tasks(plain_restore.tasks(str(snapshot), uuid.uuid4().hex), arguments=arguments)
    site.delete_replaced_data()
    return timing


def _keys_of_the_round(gateway: Gateway) -> dict[str, str]:
    return {
        key: value
        for prefix in (DELETED, LATER, AFTERWARDS)
        for key, (value, _revision) in gateway.range(prefix, prefix=True, timeout=restore.TIMEOUT)[1].items()
    }
