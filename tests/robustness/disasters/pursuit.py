# Copyright (c) 2026, the quorum.etcd founders
# GNU General Public License v3.0 or later (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Runs a request and then the printed commands, as an operator would, and checks each of these runs."""

from __future__ import annotations

import re
from collections import defaultdict

from . import operator
from .entry_points import PLAYBOOKS, Request
from .leases import lease_problem
from .oracle import Oracle

LATER_WRITES = "later_writes_exist"
# These ask for a consent that the run needs whatever the files show.
CONFIRMATIONS = ("recovery_unconfirmed", "would_replace_data", "already_restored")
_OTHER_HISTORY = re.compile(r"\b(another|other|different) (history|cluster)\b")
_REVOKING = ("restore", "recover", "etcd_snapshot_restore")
_MAX_RUNS = 8


class Violation(Exception):
    pass


class Pursuit:
    """The runs that follow from one request. `run` is a function that returns a request's outcome.

    `trace` describes them, and `codes` has their refusals by entry point. `incomplete` are the printed commands that
    lack a confirmation.
    """

    def __init__(self, site, files, run):
        self.trace = []
        self.codes = defaultdict(set)
        self.incomplete = []
        self._site = site
        self._files = files
        self._run = run
        # For each printed command, the request and the outcome that have printed it first.
        self._origins = {}

    def follow(self, request):
        """Returns the first request that succeeds and its data, or two None. Raises Violation."""
        tried, untried = [], [request]
        while untried and len(tried) < _MAX_RUNS:
            request = min(untried, key=operator.loss_of)
            tried.append(request)
            outcome = self._traced(request)
            if outcome.data and self._is_wanted(request, outcome.data):
                return request, outcome.data
            if outcome.code:
                self._note_refusal(request, outcome.code)
            following = list(operator.next_requests(self._site, self._files, request, outcome))
            for candidate in following:
                if candidate not in tried:
                    self._origins.setdefault(candidate, (request, outcome))
            untried = [candidate for candidate in (*following, *untried) if candidate not in tried]
        return None, None

    def _traced(self, request):
        outcome = self._run(request)
        self.trace.append(f"$ {request}\n    {sorted(outcome.data.writes) if outcome.data else outcome.message}")
        self.trace += [f"  {line.strip()}" for line in outcome.output.splitlines() if "ansible-playbook" in line]
        return outcome

    def _is_wanted(self, request, data):
        """Returns whether a result is of the operator's cluster. Raises Violation if it loses a write unasked."""
        if request.entry_point == "restore_keys":
            return True
        oracle = Oracle(self._site, self._files, request)
        if not oracle.is_real_state(data):
            raise Violation("the cluster never had this state")
        if oracle.is_other_history(data):
            if not self._is_announced(request):
                raise Violation("the result is of another history, and no message has said so")
            return False
        if lacking := oracle.lacking(data):
            raise Violation(f"the result lacks the writes {sorted(lacking)}")
        if request.entry_point in _REVOKING and (problem := lease_problem(self._site, self._files, request, data)):
            raise Violation(problem)
        return True

    def _is_announced(self, request):
        """Returns whether a refusal that has led to a request says that it may be for another history."""
        if request not in self._origins:
            return False
        refused, refusal = self._origins[request]
        has_same_source = refused.get("restore_from") == request.get("restore_from")
        return bool(_OTHER_HISTORY.search(refusal.message)) or (has_same_source and self._is_announced(refused))

    def _note_refusal(self, request, code):
        self.codes[request.entry_point].add(code)
        # Without a survivor, `recover` is meant to do no more than name one.
        if request not in self._origins or request == Request.of("recover"):
            return
        refused, refusal = self._origins[request]
        is_confirmation = code in (*CONFIRMATIONS, "other_cluster_backup") or code == refusal.code == LATER_WRITES
        # A module knows neither the hosts nor the cluster's name.
        if is_confirmation and refused.entry_point in PLAYBOOKS:
            self.incomplete.append(request)
