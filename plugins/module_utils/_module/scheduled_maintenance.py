# Copyright (c) 2026, the quorum.etcd founders
# GNU General Public License v3.0 or later (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""The scheduled job that disarms alarms and defragments from a host, by the rules of the playbook `maintain`."""

from __future__ import annotations

import time
import typing as t

from .._core.health.alarms import DisarmOptions, plan_disarming
from .._core.health.defragmentation import Threshold, plan_defragmentation
from .._core.health.space import Space, rooms_of
from .._core.health.unattended import (
    SKIPPED_CODES,
    TURN_SECONDS,
    check_no_run,
    check_not_corrupt,
    check_unattended_plan,
    plan_for_own_member,
)
from .._core.member.plan import Verdict
from .._core.refusals.refusal import Refusal
from .._core.state.model import Cluster
from .._core.state.sizes import SLOWEST_BYTES_PER_SECOND
from .._core.state.steps import DEFRAGMENT, Step
from .._operations.admin.maintenance import maintain
from .._operations.cluster.endpoint_pool import EndpointPool
from .._operations.cluster.exceptions import ApplyFailed, Refused
from .._operations.cluster.observe import observe
from .._operations.cluster.unauthenticated import with_metrics
from .._operations.data.key_usage import usage_reader
from .._operations.host.disks import find_disks
from .._operations.lease import lease_file
from .job import Job, error_text, job_connection

_BASE_SECONDS = 3600
# Each of the two phases may wait for another timer, and then work for as long itself.
_PERIODS = 4


class Maintenance(Job):
    def work(self) -> str:
        """Maintains the cluster, or records why the run is skipped. Returns the completed steps for the log."""
        self._done: list[Step] = []
        # Older settings files have no data directory.
        self._data_dir = self.settings.get("data_dir")
        self._usage = usage_reader(self._data_dir)
        self._due: set[Step] = set()
        self._due_since = time.monotonic()
        self.limit_time(_BASE_SECONDS)
        try:
            with job_connection(self.settings["connection"]) as connection, EndpointPool(connection) as pool:
                self._maintain(pool)
        except Refused as refused:
            if refused.refusal.code not in SKIPPED_CODES:
                raise
            outcome = self._record_skip(refused)
        else:
            outcome = "The cluster needs no further maintenance."
            self.result.update(succeeded_at=int(time.time()), skipped=None, skipped_at=None, first_skipped_at=None)
        return "".join(f"{line}\n" for line in (*self._done, outcome))

    def _record_skip(self, refused: Refused) -> str:
        """Records that a refusal has made the job skip this run, and returns the line for the log."""
        now = int(time.time())
        reason = f"{refused.refusal.code}: {error_text(refused)}"
        # The error of an earlier run is kept.
        del self.result["error"]
        self.result.update(skipped=reason, skipped_at=now, first_skipped_at=self.previous.get("first_skipped_at", now))
        return f"Skipped: {reason}"

    def _maintain(self, pool: EndpointPool) -> None:
        """Disarms the alarms and then defragments, within a time limit that grows with the databases."""
        cluster = observe(pool)
        size = len(cluster.members) * max((status.db_size for status in cluster.statuses), default=0)
        seconds = self.settings["wait_timeout"] + size // SLOWEST_BYTES_PER_SECOND + TURN_SECONDS * len(cluster.members)
        self.limit_time(_BASE_SECONDS + _PERIODS * seconds)
        try:
            disarming = maintain(pool, self._plan_disarming, seconds, check_mode=False, observer=_observe_with_quotas)
            self._done += disarming.done
            defragmentation = maintain(pool, self._plan_defragmentation, seconds, check_mode=False)
            self._done += defragmentation.done
        except ApplyFailed as failure:
            self._done += failure.done
            raise failure.cause from None

    def _plan_disarming(self, cluster: Cluster, done: t.Sequence[Step]) -> Verdict:
        options = DisarmOptions(self.settings["compact"], self.settings["accept"])
        verdict = check_not_corrupt(cluster) or plan_disarming(cluster, options, (), done)
        return self._restrict_to_this_host(verdict, cluster, done)

    def _plan_defragmentation(self, cluster: Cluster, done: t.Sequence[Step]) -> Verdict:
        threshold = Threshold(self.settings["defrag_threshold"], self.settings["defrag_min_size"])
        verdict = plan_defragmentation(cluster, (), threshold, self.settings["accept"], done)
        return self._restrict_to_this_host(verdict, cluster, done)

    def _restrict_to_this_host(self, verdict: Verdict, cluster: Cluster, done: t.Sequence[Step]) -> Verdict:
        """Returns the part of a plan that this host's timer may apply now, or the refusal that prevents it."""
        # The lease is only read, before each step, so a playbook is never refused because of a timer.
        lease_check = lease_file.update_lease(lease_file.DIRECTORY, self.settings["service"], check_no_run, check=True)
        other_run = lease_check if isinstance(lease_check, Refusal) else None
        member = self.settings["member"]
        verdict = check_unattended_plan(verdict, cluster, other_run, self.settings["accept"])
        disks = find_disks(self._data_dir) if self._data_dir else []
        space = Space(rooms_of(member, disks), self._usage)
        return plan_for_own_member(
            space.check_plan(verdict, cluster, done), cluster, member, self._seconds_unchanged(verdict)
        )

    def _seconds_unchanged(self, verdict: Verdict) -> float:
        """Remembers the plan's defragmentation steps, and returns for how many seconds they have been the same."""
        due: set[Step] = set()
        if not isinstance(verdict, Refusal):
            due = {step for step in verdict.steps if step.action == DEFRAGMENT}
        if due != self._due:
            self._due = due
            self._due_since = time.monotonic()
        return time.monotonic() - self._due_since


def _observe_with_quotas(pool: EndpointPool) -> Cluster:
    return with_metrics(pool, observe(pool))
