# Copyright (c) 2026, the quorum.etcd founders
# GNU General Public License v3.0 or later (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Plays one disaster, runs each entry point on what is left, follows the refusals, and judges the results."""

from __future__ import annotations

import re
import shutil
from collections import Counter
from random import Random

from . import operator
from .entry_points import Request
from .files import BACKUP, CONTROLLER, DATABASE, DOWNLOAD, INCREMENT, WAL, find_files
from .ledger import KEYS
from .oracle import Oracle
from .plan import HOSTS
from .play import CLUSTER_NAME

COMPLETE = "complete"
CONTINUED = "after a fork"
FOLLOWED = "refused and followed"
GATHERED = "files gathered"
NOTHING_LEFT = "nothing left"
FALSE_REFUSAL = "false refusals"
WRONG = "wrong results"
VERDICTS = (COMPLETE, CONTINUED, FOLLOWED, GATHERED, NOTHING_LEFT, FALSE_REFUSAL, WRONG)
# These ask for a consent that every such run needs.
_CONFIRMATIONS = ("advice", "recovery_unconfirmed", "would_replace_data", "already_restored")
_OTHER_HISTORY = re.compile(r"\b(another|other|different) (history|cluster)\b")
_MAX_RUNS = 8


class Violation(Exception):
    pass


class Trial:
    """`counts` has the verdicts by kind of run, and `violations` describes each false refusal and wrong result."""

    def __init__(self, disaster, site):
        self.disaster = disaster
        self.site = site
        self.counts = Counter()
        self.violations = []
        self._random = Random(disaster.seed)
        self._outcomes = {}
        self._files = []
        self._trace = []

    def play(self):
        try:
            for event in self.disaster.events:
                self.site.clock.advance(event.pause)
                getattr(self if event.action == "restore" else self.site, event.action)(*event.arguments)
        except Violation as violation:
            self._trace.insert(0, str(violation))
            self._count("installed", WRONG)
            return
        self._look()
        for kind, request in self._requests():
            self._judge(kind, request)

    def restore(self, how, fraction):
        """Replaces the cluster in the course of its life. The writes that this run sees and leaves are given up."""
        site = self.site
        variables = {"forget": CLUSTER_NAME, "restore_again": f"after-{len(site.ledger.writes)}"}
        from_bucket = Request.of("restore", **variables, restore_from=str(site.bucket), restore_until="end")
        backups = self._backups(find_files(site))
        source = operator.path_of(backups[int(fraction * len(backups))])
        if how == "rollback":
            request = Request.of("restore", **variables, restore_from=source, accept="later_writes_exist")
        elif how == "under writes":
            request = self._random.choice([from_bucket, from_bucket.changed(restore_from=source)])
        else:
            site.crash()
            for host in self._random.sample(HOSTS, 3 if how == "total loss" else 2):
                (site.lose_host if fraction < 0.5 else site.lose_data)(host)
            request = from_bucket if how == "total loss" else Request.of("recover")
        self._look()
        self._trace = []
        request, planned = self._follow(request)
        if request is None:
            raise Violation(f"the {how} is impossible")
        is_busy = how == "under writes" and request.get("restore_until") == "end" and planned.writes == site.state
        oracle = Oracle(site, self._files, request)
        outcome, acknowledged = site.install(request, is_busy)
        if not outcome.data:
            raise Violation(f"{request} has failed: {outcome.message}")
        expected = acknowledged if is_busy else planned.writes
        site.ledger.given_up |= {number for file in oracle.files for number in file.writes} | expected
        site.ledger.given_up -= site.state
        is_right = outcome.data.writes == expected and oracle.is_real_state(outcome.data)
        if not is_right:
            self._trace.insert(0, f"the new cluster lacks the writes {sorted(expected - site.state)}, or differs")
        self._count("installed, under writes" if is_busy else "installed", COMPLETE if is_right else WRONG)

    def _look(self):
        self.site.clear_inspections()
        self._files = find_files(self.site)
        self._outcomes = {}

    def _backups(self, files):
        own = [file for file in files if file.kind == BACKUP and file.cluster_id in self.site.cluster_ids]
        return sorted((file for file in own if file.is_intact), key=lambda file: (max(file.writes), file.place))

    def _requests(self):
        """Yields each kind of run that the disaster leaves possible, with its request."""
        site = self.site
        backups = self._backups(self._files)
        forget = {"forget": CLUSTER_NAME} if site.has_former_member else {}
        # Nothing shows that the files in a bucket are all of the wrong cluster.
        if any(file.place == DOWNLOAD and file.cluster_id in site.cluster_ids for file in self._files):
            latest = {"restore_from": str(site.bucket), "restore_until": "end"}
            yield "drill", Request.of("drill", **latest)
            yield "restore, directory", Request.of("restore", **latest, **forget)
        for kind, places in (("controller", (CONTROLLER, DOWNLOAD)), ("host", HOSTS)):
            for file in self._choose([file for file in backups if file.place in places]):
                named = {"restore_from": operator.path_of(file), **forget}
                yield f"restore, on {kind}", Request.of("restore", **named)
                yield f"restore, on {kind}, end", Request.of("restore", **named, restore_until="end")
        for file in self._choose([file for file in backups if file.place == DOWNLOAD]):
            yield "etcd_snapshot_restore", Request.of("etcd_snapshot_restore", restore_from=str(file.path))
        if self.disaster.is_accident:
            current = [file for file in backups if file.cluster_id == site.cluster_ids[-1] and file.writes < site.state]
            for file in self._choose(current):
                variables = {"restore_from": operator.path_of(file), "restore_keys": f"{KEYS}*"}
                yield "restore_keys", Request.of("restore_keys", **variables)
            return
        yield "recover", Request.of("recover")
        yield "status", Request.of("status")
        with_data = sorted({file.place for file in self._files if file.kind in (DATABASE, WAL)})
        for host in self._choose([host for host in with_data if not site.hosts[host].member.is_running]):
            yield "etcd_data_dir_snapshot", Request.of("etcd_data_dir_snapshot", host=host)

    def _choose(self, choices):
        """Returns one of the choices in a list, if there are any. Half of the time, that is the last."""
        return choices and [choices[-1] if self._random.random() < 0.5 else self._random.choice(choices)]

    def _judge(self, kind, request):
        self._trace = []
        try:
            verdict = self._key_verdict(request) if kind == "restore_keys" else self._verdict(request)
        except Violation as violation:
            verdict = WRONG
            self._trace.insert(0, str(violation))
        self._count(kind, verdict)

    def _count(self, kind, verdict):
        self.counts[kind, verdict] += 1
        if verdict in (FALSE_REFUSAL, WRONG):
            self.violations.append("\n  ".join([f"{kind}: {verdict}", *self._trace]))

    def _verdict(self, request):
        oracle = Oracle(self.site, self._files, request)
        _last, data = self._follow(request)
        refusals = [code for code in self._codes if code not in _CONFIRMATIONS]
        writes = data.writes if data else frozenset()
        if left := oracle.left_behind(writes):
            raise Violation(f"the printed commands leave the writes {sorted(left)} behind")
        if oracle.left_behind(writes, gathers=True):
            _last, data = self._follow(self._gather(oracle.files))
            if left := oracle.left_behind(data.writes if data else frozenset(), gathers=True):
                raise Violation(f"the gathered files leave the writes {sorted(left)} behind")
            return GATHERED
        if not data:
            return NOTHING_LEFT
        if refusals and not self.disaster.faults and request.entry_point != "status" and oracle.can_be_complete():
            return FALSE_REFUSAL
        if refusals:
            return FOLLOWED
        return CONTINUED if oracle.forked else COMPLETE

    def _key_verdict(self, request):
        ledger = self.site.ledger
        expected = ledger.values_after(ledger.writes[max(self.site.state)].before)
        named = next(file for file in self._files if operator.path_of(file) == request.get("restore_from"))
        _last, data = self._follow(request)
        restored = data and {key: value for key, value in data.keys.items() if key.startswith(KEYS)}
        if restored != expected:
            raise Violation(f"the keys are {restored}, and were {expected}")
        if not self._codes:
            return COMPLETE
        is_needless = not self.disaster.faults and ledger.values_after(named.writes) == expected
        return FALSE_REFUSAL if is_needless else FOLLOWED

    def _gather(self, files):
        """Copies the backups and increments of all places to one directory, and returns the request to restore it."""
        directory = self.site.folder / "gathered" / "files"
        shutil.rmtree(directory, ignore_errors=True)
        for file in (file for file in files if file.kind in (BACKUP, INCREMENT)):
            (directory / file.place).mkdir(parents=True, exist_ok=True)
            shutil.copy2(file.path, directory / file.place)
        self._outcomes = {key: outcome for key, outcome in self._outcomes.items() if str(directory) not in str(key)}
        return Request.of("restore", restore_from=str(directory), restore_until="end", forget=CLUSTER_NAME)

    def _follow(self, request):
        """Runs a request and then the printed commands. Returns the first that succeeds and its data, or two None."""
        self._codes = []
        tried, untried = [], [request]
        printed_by = {}
        while untried and len(tried) < _MAX_RUNS:
            request = min(untried, key=operator.loss_of)
            tried.append(request)
            outcome = self._run(request)
            if outcome.data and not Oracle(self.site, self._files, request).is_other_history(outcome.data):
                return request, outcome.data
            if outcome.data and not _says_other_history(printed_by.get(request)):
                raise Violation("the result is of another history, and no message has said so")
            following = list(operator.next_requests(self.site, self._files, request, outcome))
            printed_by = {**dict.fromkeys(following, outcome), **printed_by}
            self._codes += filter(None, [outcome.code])
            untried = [*following, *untried]
            untried = [candidate for candidate in untried if candidate not in tried]
        return None, None

    def _run(self, request):
        """Runs a request, unless its outcome is known. Raises Violation if it loses a write without consent."""
        if request not in self._outcomes:
            self._outcomes[request] = self.site.run(request)
        outcome = self._outcomes[request]
        data = outcome.data
        self._trace.append(f"$ {request}\n    " + (str(sorted(data.writes)) if data else outcome.message))
        self._trace += [f"  {line.strip()}" for line in outcome.output.splitlines() if "ansible-playbook" in line]
        if data and request.entry_point != "restore_keys":
            oracle = Oracle(self.site, self._files, request)
            if not oracle.is_real_state(data):
                raise Violation("the cluster never had this state")
            if not oracle.is_other_history(data) and (lacking := oracle.lacking(data)):
                raise Violation(f"the result lacks the writes {sorted(lacking)}")
        return outcome


def _says_other_history(refusal):
    """Returns whether the outcome that has printed a command, if any, says that it may lead to another history."""
    return bool(refusal) and (refusal.code == "ambiguous_source" or bool(_OTHER_HISTORY.search(refusal.message)))
