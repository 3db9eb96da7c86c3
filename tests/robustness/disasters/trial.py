# Copyright (c) 2026, the quorum.etcd founders
# GNU General Public License v3.0 or later (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Plays one disaster, runs each entry point on what is left, follows the refusals, and judges the results."""

from __future__ import annotations

import shutil
from collections import Counter
from random import Random

from . import operator
from .entry_points import Request
from .files import BACKUP, CONTROLLER, DATABASE, DOWNLOAD, ELSEWHERE, INCREMENT, WAL, find_files
from .leases import lease_problem
from .ledger import KEYS
from .oracle import Oracle
from .plan import HOSTS, PAUSES
from .play import CLUSTER_NAME
from .pursuit import CONFIRMATIONS, Pursuit, Violation

COMPLETE = "complete"
CONTINUED = "after a fork"
FOLLOWED = "refused and followed"
GATHERED = "files gathered"
NOTHING_LEFT = "nothing left"
FALSE_REFUSAL = "false refusals"
SECOND_REFUSAL = "second refusals"
WRONG = "wrong results"
_FAILURES = (FALSE_REFUSAL, SECOND_REFUSAL, WRONG)
VERDICTS = (COMPLETE, CONTINUED, FOLLOWED, GATHERED, NOTHING_LEFT, *_FAILURES)
_SOURCES = {"on controller": (CONTROLLER, DOWNLOAD), "on host": HOSTS, "of etcdctl": (ELSEWHERE,)}


class Trial:
    """`counts` has the verdicts by kind of run, and `violations` describes each failure.

    `files` are those that were left before the last runs.
    """

    # Whether the operator copies all files to one directory if no printed command reaches their writes.
    gathers = True

    def __init__(self, disaster, site):
        self.disaster = disaster
        self.site = site
        self.counts = Counter()
        self.violations = []
        self._random = Random(disaster.seed)
        self._outcomes = {}
        self.files = []
        self._pursuit = None

    def play(self):
        try:
            for event in self.disaster.events:
                self.site.pause(event.pause)
                getattr(self if event.action == "restore" else self.site, event.action)(*event.arguments)
        except Violation as violation:
            self._count("installed", WRONG, violation)
            return
        self.site.pause(self._random.choice(PAUSES))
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
        request, planned = self._new_pursuit().follow(request)
        if request is None:
            raise Violation(f"the {how} is impossible")
        is_busy = how == "under writes" and request.get("restore_until") == "end" and planned.writes == site.state
        oracle = Oracle(site, self.files, request)
        outcome, acknowledged = site.install(request, is_busy)
        if not outcome.data:
            raise Violation(f"{request} has failed: {outcome.message}")
        expected = acknowledged if is_busy else planned.writes
        site.ledger.given_up |= {number for file in oracle.files for number in file.writes} | expected
        site.ledger.given_up -= site.state
        if outcome.data.writes == expected and oracle.is_real_state(outcome.data):
            problem = lease_problem(site, self.files, request, outcome.data)
        else:
            problem = f"the new cluster lacks the writes {sorted(expected - site.state)}, or differs"
        site.ledger.revoked_ttls |= {write.ttl for write in site.ledger.writes.values()} - outcome.data.lease_ttls
        self._count("installed, under writes" if is_busy else "installed", WRONG if problem else COMPLETE, problem)

    def _look(self):
        self.site.clear_inspections()
        self.files = find_files(self.site)
        self._outcomes = {}

    def _backups(self, files):
        own = [file for file in files if file.kind == BACKUP and file.cluster_id in self.site.cluster_ids]
        return sorted((file for file in own if file.is_intact), key=lambda file: (max(file.writes), file.place))

    def _forget(self):
        return {"forget": CLUSTER_NAME} if self.site.has_former_member else {}

    def _requests(self):
        """Yields each kind of run that the disaster leaves possible, with its request."""
        site = self.site
        backups = self._backups(self.files)
        forget = self._forget() if self._random.random() < 0.7 else {}
        # Nothing shows that the files in a bucket are all of the wrong cluster.
        if any(file.place == DOWNLOAD and file.cluster_id in site.cluster_ids for file in self.files):
            latest = {"restore_from": str(site.bucket), "restore_until": "end"}
            yield "drill", Request.of("drill", **latest)
            yield "restore, directory", Request.of("restore", **latest, **forget)
        for kind, places in _SOURCES.items():
            for file in self._choose([file for file in backups if file.place in places]):
                named = {"restore_from": operator.path_of(file), **forget}
                yield f"restore, {kind}", Request.of("restore", **named)
                yield f"restore, {kind}, end", Request.of("restore", **named, restore_until="end")
        plain = [file for file in backups if file.place in (DOWNLOAD, ELSEWHERE) and file.path.suffix == ".db"]
        for file in self._choose(plain):
            yield "etcd_snapshot_restore", Request.of("etcd_snapshot_restore", restore_from=str(file.path))
        if self.disaster.is_accident:
            current = [file for file in backups if file.cluster_id == site.cluster_ids[-1] and file.writes < site.state]
            for file in self._choose(current):
                variables = {"restore_from": operator.path_of(file), "restore_keys": f"{KEYS}*"}
                yield "restore_keys", Request.of("restore_keys", **variables)
            return
        yield "recover", Request.of("recover")
        yield "status", Request.of("status")
        with_data = sorted({file.place for file in self.files if file.kind in (DATABASE, WAL)})
        for host in self._choose([host for host in with_data if not site.hosts[host].member.is_running]):
            yield "etcd_data_dir_snapshot", Request.of("etcd_data_dir_snapshot", host=host)

    def _choose(self, choices):
        """Returns one of the choices in a list, if there are any. Half of the time, that is the last."""
        return choices and [choices[-1] if self._random.random() < 0.5 else self._random.choice(choices)]

    def _judge(self, kind, request):
        pursuit = self._new_pursuit()
        verdict_of = self._key_verdict if request.entry_point == "restore_keys" else self._verdict
        try:
            verdict = verdict_of(pursuit, request)
        except Violation as violation:
            self._count(kind, WRONG, violation)
        else:
            self._count(kind, verdict)

    def _new_pursuit(self):
        self._pursuit = Pursuit(self.site, self.files, self._run)
        return self._pursuit

    def _count(self, kind, verdict, cause=""):
        """Counts the verdict on the last pursuit, and describes a failure."""
        if self._pursuit.incomplete and verdict not in _FAILURES:
            verdict = SECOND_REFUSAL
            cause = f"this printed command lacks a confirmation: {self._pursuit.incomplete[0]}"
        self.counts[kind, verdict] += 1
        if verdict in _FAILURES:
            self.violations.append("\n  ".join(filter(None, [f"{kind}: {verdict}", str(cause), *self._pursuit.trace])))

    def _verdict(self, pursuit, request):
        # The operator confirms the replacement of the members' data as soon as a run asks for that.
        confirmed = request.changed(**self._forget()) if request.entry_point == "restore" else request
        oracle = Oracle(self.site, self.files, confirmed)
        expected_codes = self._expected_codes()
        _last, data = pursuit.follow(request)
        writes = data.writes if data else frozenset()
        if left := oracle.left_behind(writes):
            raise Violation(f"the printed commands leave the writes {sorted(left)} behind")
        if left := (oracle.own_writes() or frozenset()) - writes:
            raise Violation(f"the printed command lacks the writes {sorted(left)}, which the refused one would keep")
        refused = {entry_point for entry_point, codes in pursuit.codes.items() if codes - expected_codes}
        if self.gathers and oracle.left_behind(writes, gathers=True):
            _last, data = pursuit.follow(self._gather(oracle.files))
            if left := oracle.left_behind(data.writes if data else frozenset(), gathers=True):
                raise Violation(f"the gathered files leave the writes {sorted(left)} behind")
            return GATHERED
        if not data:
            return NOTHING_LEFT
        # Another entry point may see more files.
        if request.entry_point in refused and oracle.is_beyond_doubt():
            return FALSE_REFUSAL
        if refused:
            return FOLLOWED
        return CONTINUED if oracle.forked else COMPLETE

    def _expected_codes(self):
        """Returns the codes with which a run may end although its source has every write."""
        codes = {"advice", *CONFIRMATIONS}
        if len({file.cluster_id for file in self.files if file.place == DOWNLOAD}) > 1:
            codes.add("ambiguous_source")
        if len({file.cluster_id for file in self.files if file.kind in (DATABASE, WAL)}) > 1:
            codes.add("cluster_id_mismatch")
        if self.site.resumed_data():
            codes.add("quorum_can_return")
        return codes

    def _key_verdict(self, pursuit, request):
        ledger = self.site.ledger
        expected = ledger.values_after(ledger.writes[max(self.site.state)].before)
        named = next(file for file in self.files if operator.path_of(file) == request.get("restore_from"))
        _last, data = pursuit.follow(request)
        restored = data and {key: value for key, value in data.keys.items() if key.startswith(KEYS)}
        if restored != expected:
            raise Violation(f"the keys are {restored}, and were {expected}")
        if not pursuit.codes:
            return COMPLETE
        may_hide_put = ledger.abandoned or not all(file.is_intact for file in self.files)
        return FALSE_REFUSAL if ledger.values_after(named.writes) == expected and not may_hide_put else FOLLOWED

    def _gather(self, files):
        """Copies the backups and increments of all places to one directory, and returns the request to restore it."""
        directory = self.site.folder / "gathered" / "files"
        shutil.rmtree(directory, ignore_errors=True)
        for file in (file for file in files if file.kind in (BACKUP, INCREMENT)):
            (directory / file.place).mkdir(parents=True, exist_ok=True)
            shutil.copy2(file.path, directory / file.place)
        self._outcomes = {key: outcome for key, outcome in self._outcomes.items() if str(directory) not in str(key)}
        return Request.of("restore", restore_from=str(directory), restore_until="end", forget=CLUSTER_NAME)

    def _run(self, request):
        """Runs a request, unless its outcome is known."""
        if request not in self._outcomes:
            self._outcomes[request] = self.site.run(request)
        return self._outcomes[request]
