# Copyright (c) 2026, the quorum.etcd founders
# GNU General Public License v3.0 or later (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Generates a disaster from a seed: the life of a cluster, its end, and the damage to what is left."""

from __future__ import annotations

from dataclasses import dataclass
from random import Random

HOSTS = ("h1", "h2", "h3")
PAUSES = (0, 0, 20, 60, 600, 3600)
CLOCK_ERRORS = (-86400, -3600, -90, 90, 3600, 86400)
LEASE_TTLS = (900, 2400, 3 * 3600, 8 * 3600, 30 * 86400)
FILE_DAMAGE = ("truncated", "emptied", "flipped", "unfinished")
LIFE_FAULTS = (
    "partition",
    "stale member",
    "removed member",
    "reverted member",
    "reverted cluster",
    "restore",
    "restore under writes",
    "neighbor",
    "clock",
)
# The faults that take a member away, with the events that begin and end them.
_ABSENCES = {
    "partition": ("cut_off", "bring_back"),
    "stale member": ("stop", "bring_back"),
    "removed member": ("remove_member", "add_member"),
}
# The faults after the end of the cluster, with their events. The first also happen to a cluster that survives.
FILE_FAULTS = {"lost file": "lose_file", "damaged file": "damage_file", "expiry": "expire_files"}
END_FAULTS = {
    **FILE_FAULTS,
    "damaged database": "damage_database",
    "lost WAL": "lose_wal",
    "reverted disk": "revert_disk",
}


@dataclass(frozen=True)
class Event:
    """A call of the method `action` of a Site, `pause` seconds after the previous event."""

    action: str
    arguments: tuple = ()
    pause: int = 0

    def __str__(self):
        return f"{self.action}({', '.join(map(str, self.arguments))})"


@dataclass(frozen=True)
class Disaster:
    """The events of one seed. Without `faults`, hosts may still be lost, but every job has run and no file is harmed.

    With `shares_prefix`, all hosts upload to one directory. With `is_accident`, the cluster survives and loses keys.
    """

    seed: int
    faults: tuple[str, ...]
    shares_prefix: bool
    is_accident: bool
    is_encrypted: bool
    events: tuple[Event, ...]


def generate(seed, without=()):
    """Returns the disaster of a seed, `without` the faults of these kinds."""
    return _Generator(seed).disaster(without)


class _Generator:
    def __init__(self, seed):
        self.seed = seed
        self.random = Random(seed)
        self.events = []
        self.away = ""

    def disaster(self, without):
        random = self.random
        is_accident = random.random() < 0.2
        kinds = [*LIFE_FAULTS, "restore", "rebuilt", "rebuilt", *(FILE_FAULTS if is_accident else END_FAULTS)]
        kinds = [kind for kind in kinds if kind not in without]
        faults = random.choices(kinds, k=random.choice((0, 1, 2, 2, 3, 3, 4)))
        if "rebuilt" in faults:
            self._add_trial()
        self._begin(3)
        self._add("copy_disks")
        self._work()
        in_life = [fault for fault in faults if fault in LIFE_FAULTS]
        for number, fault in enumerate(in_life, 1):
            self._add_life_fault(fault, may_last=number == len(in_life) and not is_accident)
        self._add_end(is_accident, [fault for fault in faults if fault in END_FAULTS])
        return Disaster(
            self.seed,
            tuple(faults),
            shares_prefix=random.random() < 0.5,
            is_accident=is_accident,
            is_encrypted=random.random() < 0.25,
            events=tuple(self.events),
        )

    def _add(self, action, *arguments):
        self.events.append(Event(action, arguments, self.random.choice(PAUSES)))

    def _fraction(self):
        return self.random.randrange(100) / 100

    def _begin(self, write_count):
        self._add("add_user")
        if self.random.random() < 0.5:
            self._add("grant_leases", LEASE_TTLS)
        self._add("write", write_count)
        for host in HOSTS:
            self._add("back_up", host)
        self._add("back_up_to_controller")
        self._work()

    def _add_trial(self):
        """Adds a cluster that is wiped. It may get further than the real one in term, index and revision."""
        if self.random.random() < 0.3:
            self._add("crash")
            self._add("start")
        self._begin(self.random.choice((1, 3, 10, 40, 80)))
        self._add("rebuild", self.random.random() < 0.5)

    def _change_users(self):
        if self.random.random() < 0.5:
            self._add("add_user")
        else:
            self._add("delete_user", self._fraction())

    def _work(self, hosts=HOSTS):
        """Adds writes, between which some of these hosts run their timers."""
        random = self.random
        for _round in range(random.randint(1, 3)):
            self._add("write", random.randint(1, 4))
            if random.random() < 0.3:
                self._change_users()
            for host in random.sample(hosts, random.randint(1, len(hosts))):
                self._add("archive" if random.random() < 0.8 else "back_up", host)
            if random.random() < 0.2:
                self._add("back_up_to_controller")
            if random.random() < 0.1:
                self._add("save_snapshot", self._fraction())

    def _add_life_fault(self, fault, may_last):
        """Adds a fault of the running cluster. With `may_last`, a member may stay away until the end."""
        random = self.random
        host = random.choice(HOSTS)
        if fault in _ABSENCES:
            leave, come_back = _ABSENCES[fault]
            self._add(leave, host)
            self._work([peer for peer in HOSTS if peer != host])
            for _run in range(random.randint(0, 2)):
                self._add(random.choice(("back_up", "archive")), host)
            if may_last and random.random() < 0.7:
                self.away = host
                return
            self._add(come_back, host)
        elif fault in ("reverted member", "reverted cluster"):
            self._add("copy_disks")
            self._work()
            self._add("revert", (host,) if fault == "reverted member" else HOSTS, random.random() < 0.5)
        elif fault == "restore":
            self._add("restore", random.choice(("rollback", "total loss", "recovery")), self._fraction())
            if may_last and random.random() < 0.2:
                return
        elif fault == "restore under writes":
            self._add("restore", "under writes", self._fraction())
        elif fault == "neighbor":
            self._add("run_neighbor", random.randint(1, 30))
        else:
            self._add("set_clock", host, random.choice(CLOCK_ERRORS))
        self._work()

    def _add_last_change_of_users(self):
        """Adds a change after the last increments, which a later backup shows only by its authentication revision."""
        hosts = [host for host in HOSTS if host != self.away]
        for host in hosts:
            self._add("archive", host)
        self._change_users()
        if self.random.random() < 0.75:
            self._add("back_up_to_controller")
        else:
            self._add("back_up", self.random.choice(hosts))

    def _add_end(self, is_accident, faults):
        random = self.random
        ending = random.random()
        lost_counts = (1, 2, 2, 3) if faults else (2, 2, 3, 3)
        if ending < 0.45:
            self._add("write", random.randint(1, 3))
        elif ending < 0.7:
            self._add_last_change_of_users()
            # Any WAL would show it too.
            lost_counts = (2, 3, 3)
        if random.random() < 0.15:
            self._add("save_snapshot", self._fraction())
        if is_accident:
            self._add("delete_keys")
        else:
            self._add("crash")
            lost = random.sample(HOSTS, random.choice(lost_counts))
            if self.away and random.random() < 0.6:
                lost = [host for host in HOSTS if host != self.away]
            for host in lost:
                self._add(random.choice(("lose_host", "lose_data")), host)
        for fault in faults:
            how = (random.choice(FILE_DAMAGE),) if fault == "damaged file" else ()
            for _time in range(random.randint(1, 3)):
                self._add(END_FAULTS[fault], self._fraction(), *how)
