# Copyright (c) 2026, the quorum.etcd founders
# GNU General Public License v3.0 or later (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""The faults to inject, as text replacements in the source."""

from __future__ import annotations

from functools import partial

from .data_faults import DATA_FAULTS
from .fault import Fault
from .option_faults import OPTION_FAULTS
from .rule_faults import RULE_FAULTS
from .step_faults import STEP_FAULTS
from .value_faults import VALUE_FAULTS

CORE = "plugins/module_utils/_core"
OPERATIONS = "plugins/module_utils/_operations"
in_model = partial(Fault, f"{CORE}/state/model.py")
in_quorum = partial(Fault, f"{CORE}/state/quorum.py")
in_decision = partial(Fault, f"{CORE}/member/decision.py")
in_planner = partial(Fault, f"{CORE}/member/planner.py")
in_addition = partial(Fault, f"{CORE}/member/addition.py")
in_promotion = partial(Fault, f"{CORE}/member/promotion.py")
in_preconditions = partial(Fault, f"{CORE}/refusals/preconditions.py")
in_join_version = partial(Fault, f"{CORE}/member/join_version.py")
in_gate = partial(Fault, f"{CORE}/member/rolling/gate.py")
in_versions = partial(Fault, f"{CORE}/state/versions.py")
in_apply = partial(Fault, f"{OPERATIONS}/member/apply.py")
in_retries = partial(Fault, f"{OPERATIONS}/member/retries.py")
in_executor = partial(Fault, f"{OPERATIONS}/member/executor.py")
in_request = partial(Fault, f"{OPERATIONS}/member/request.py")
in_lock = partial(Fault, f"{OPERATIONS}/cluster/lock.py")
in_liveness = partial(Fault, f"{OPERATIONS}/cluster/liveness.py")
in_observe = partial(Fault, f"{OPERATIONS}/cluster/observe.py")
in_waiting = partial(Fault, f"{OPERATIONS}/cluster/waiting.py")
in_promises = partial(Fault, "tests/small_scope/promises.py")
in_judgement = partial(Fault, "tests/robustness/traffic/judgement.py")
in_member_lists = partial(Fault, "tests/robustness/traffic/member_lists.py")

QUORUM_ARITHMETIC = (
    in_model(
        "learners are counted as voters",
        "return tuple(member for member in self.members if member.is_voter)",
        "return self.members",
    ),
    in_quorum("half of the voters is a quorum", "return self.voters // 2 + 1", "return (self.voters + 1) // 2"),
    in_quorum(
        "a member that follows another leader counts as healthy",
        "    if cluster.leader_id and status.leader_id != cluster.leader_id:\n",
        "    if False:\n",
    ),
    in_quorum(
        "a voter that never started counts as healthy",
        "    if not member.is_started:\n",
        "    if not member.is_started and not cluster.status_of(member.member_id):\n",
    ),
    in_quorum(
        "a voter behind a one-way partition counts as healthy",
        "    if member.member_id in cluster.one_way_partitioned_ids:\n",
        "    if False:\n",
    ),
    in_quorum(
        "a response from another cluster counts as the member's",
        "    if status.cluster_id != cluster.cluster_id:\n",
        "    if False:\n",
    ),
    in_quorum(
        "leadership moves to the voter that is furthest behind",
        "-applied_index(cluster, voter), voter.member_id",
        "applied_index(cluster, voter), voter.member_id",
    ),
    in_quorum("members that cannot reach each other are a quorum", "if not cluster.disconnected_pairs:", "if True:"),
)

PLANNER = (
    in_planner(
        "a learner that the voters cannot connect to is promoted",
        "            lambda: reachability.voters_can_connect(cluster, target),\n",
        "",
    ),
    in_planner(
        "a dead learner is promoted",
        "            lambda: promotion.learner_live(cluster, target, goal.accept),\n",
        "",
    ),
    in_planner(
        "a learner is promoted before it has caught up",
        "            lambda: promotion.learner_ready(cluster, target),\n",
        "",
    ),
    in_planner(
        "a learner that never started is promoted",
        "            lambda: promotion.learner_started(cluster, target),\n",
        "",
    ),
    in_planner(
        "a promotion may cost the quorum",
        "            lambda: promotion.promotion_keeps_quorum(cluster, step, target),\n",
        "",
    ),
    in_planner(
        "a learner is promoted while a voter has never started",
        "            lambda: pending_changes.no_unstarted_voter(cluster, step),\n",
        "",
    ),
    in_planner(
        "a member is added before the dead one is removed",
        "            lambda: addition.add_keeps_quorum(cluster, step),\n",
        "",
    ),
    in_planner(
        "two members join at once",
        "            *pending_changes.pending_join_checks(cluster, step),\n",
        "",
    ),
    in_planner(
        "the etcd version's rule on adding with dead voters is ignored",
        "            lambda: addition.version_allows_add(cluster, step),\n",
        "",
    ),
    in_planner(
        "a learner is added on a version without learners",
        "            lambda: addition.learners_supported(cluster, step),\n",
        "",
    ),
    in_planner(
        "two members get the same peer URL",
        "            *joiner_checks(cluster, step, goal),\n"
        "            lambda: url_conflicts.peer_url_free(cluster, step),\n",
        "            *joiner_checks(cluster, step, goal),\n",
    ),
    in_planner(
        "a member joins during a CORRUPT alarm",
        "            lambda: addition.no_corrupt_alarm(cluster, step),\n",
        "",
    ),
    in_planner(
        "a member joins during a downgrade",
        "        lambda: pending_changes.no_downgrade(cluster, step),\n",
        "",
    ),
    in_planner(
        "a removal may cost the quorum",
        "            lambda: removal.removal_keeps_quorum(cluster, remove, target),\n",
        "",
    ),
    in_planner(
        "min_fault_tolerance is ignored",
        "            lambda: removal.removal_keeps_tolerance(cluster, remove, target, goal.min_fault_tolerance),\n",
        "",
    ),
    in_planner(
        "the only voter is removed",
        "            lambda: removal.not_last_voter(cluster, target),\n",
        "",
    ),
    in_planner(
        "a voter is removed while another one is still joining",
        "            *pending_changes.pending_join_checks(cluster, remove, target),\n",
        "",
    ),
    in_planner(
        "the leader is removed before the leadership transfer",
        "Plan((*_transfer_steps(cluster, goal, target), remove), target, warnings)",
        "Plan((remove, *_transfer_steps(cluster, goal, target)), target, warnings)",
    ),
    in_planner(
        "leadership moves to an unhealthy voter",
        "    successor = most_caught_up(cluster, tuple(voter for voter in cluster.voters if voter is not target))\n",
        "    successor = next((voter for voter in cluster.voters if voter is not target), None)\n",
    ),
    in_planner(
        "a member gets peer URLs on which it does not listen",
        "            lambda: update.new_peer_urls_reachable(cluster, step, target),\n",
        "",
    ),
    in_planner(
        "a learner gets new peer URLs on a release that makes it a voter",
        "            lambda: update.update_keeps_learner(cluster, target),\n",
        "",
    ),
    in_decision("a cluster without a quorum is changed", "    if refusal:\n        return refusal\n", ""),
    in_decision(
        "an unhealthy voter counts as promoted",
        "goal.state == PROMOTED and target.is_voter and is_healthy(cluster, target)",
        "goal.state == PROMOTED and target.is_voter",
    ),
    in_decision(
        "a learner's liveness is never verified",
        "    if lag_of(cluster, status) > READY_LAG and codes.LEARNER_NOT_READY not in goal.accept:\n",
        "    if True:\n",
    ),
    in_promotion(
        "an unverified learner counts for the quorum",
        "    verified = is_healthy(cluster, target) and target.member_id in cluster.live_learner_ids\n",
        "    verified = is_healthy(cluster, target)\n",
    ),
    in_addition(
        "a new member counts as healthy before it has started",
        "    after = Quorum(before.voters + 1, before.healthy)\n    if after.holds:",
        "    after = Quorum(before.voters + 1, before.healthy + 1)\n    if after.holds:",
    ),
    in_preconditions(
        "a split cluster is changed",
        "return check_single_cluster(cluster) or _check_quorum(cluster)",
        "return _check_quorum(cluster)",
    ),
    in_join_version(
        "a member of an older release may join", "if cluster_minor <= joiner_minor <=", "if joiner_minor <="
    ),
    in_gate(
        "a member is stopped while another one is down",
        "    after = quorum_of(cluster, stopped_id=member.member_id)\n",
        "    after = before\n",
    ),
    in_versions(
        "a bug is thought to be fixed one release too early",
        "return patch is None or version[2] < patch",
        "return patch is None or version[2] < patch - 1",
    ),
)

APPLY_LOOP = (
    in_lock(
        "the cluster is not observed again after the lock is acquired",
        "        return False\n\n    def acquire",
        "        return True\n\n    def acquire",
    ),
    in_apply("the lock is never acquired", "            if executor.ensure_lock(cluster):", "            if True:"),
    in_apply(
        "the lock is not released",
        "            self._release_lock()\n\n    def _run",
        "            pass\n\n    def _run",
    ),
    in_apply("check mode applies the plan", "if not verdict.steps or self._check_mode:", "if not verdict.steps:"),
    in_apply(
        "the whole plan is applied without replanning",
        "                self._execute(executor, verdict.steps[0], cluster)\n",
        "                for step in verdict.steps:\n                    self._execute(executor, step, cluster)\n",
    ),
    in_apply("a removed member is still queried", "self._pool.forget(step.member_id)", "pass"),
    in_retries(
        "a change whose response was lost is not recognized as applied",
        "        if step is None or not is_done(cluster, step):",
        "        if True:",
    ),
    in_retries(
        "an unknown outcome is retried forever",
        "            return self._retry(error, step)\n",
        "            return Replan(0.0)\n",
    ),
    in_retries(
        "the retry limit is ignored", "        if self._uncertain >= MAX_UNCERTAIN_ATTEMPTS:", "        if False:"
    ),
    in_retries(
        "an unknown outcome counts as a failure",
        "        is_uncertain = error.sent or error.code in errors.UNCERTAIN\n",
        "        is_uncertain = False\n",
    ),
    in_retries(
        "another client's change counts as this run's",
        "        if error.code in CONFLICT_ERRORS and not self._is_retry:",
        "        if False:",
    ),
    in_retries("a rejected request is retried on the same member", "            self.rejections += 1\n", ""),
    in_retries(
        "a permanent error is retried",
        "        return Fail(error)\n\n    def",
        "        return self._retry(error, step)\n\n    def",
    ),
    in_retries(
        "an unsettled cluster is awaited far beyond the timeout",
        "server_message), SETTLE_TIMEOUT_SECONDS)",
        "server_message), 10_000.0)",
    ),
    in_retries(
        "an addition is retried before etcd can generate a new ID", "Replan(NEW_ID_DELAY_SECONDS)", "Replan(0.0)"
    ),
    in_executor("no pause between attempts", "            self._clock.sleep(decision.pause)\n", ""),
    in_request(
        "a member is asked to remove itself",
        "in _remaining_members(pool, cluster, step) if voter.is_voter]",
        "in cluster.voters if pool.member(voter.member_id)]",
    ),
    in_request(
        "a run does not wait for the other members to apply a change",
        "        if not behind:\n",
        "        if True:\n",
    ),
    in_lock(
        "a lock counts as held after a grant with an unknown outcome",
        "            self._uncertain_grants += 1\n",
        "            self.is_unavailable = True\n            return True\n",
    ),
    in_lock(
        "an expired lock counts as held",
        "return self.is_unavailable or self._seconds_left() > self._request_timeout",
        "return self.is_unavailable or self._granted_at is not None",
    ),
    in_lock(
        "another run's lock is ignored",
        "        elif error.code == errors.LEASE_EXISTS:\n            return False\n",
        "        elif error.code == errors.LEASE_EXISTS:\n            return True\n",
    ),
    in_liveness(
        "a partitioned learner counts as live",
        "    if is_same_member and status.raft_index >= wanted_index:\n",
        "    if is_same_member:\n",
    ),
    in_observe(
        "the member list is read from one member, not from the quorum",
        "member_list(linearizable=True, timeout=self._timeout())",
        "member_list(linearizable=False, timeout=self._timeout())",
    ),
    in_observe(
        "one-way partitions are not detected",
        "one_way_partitioned_ids=_one_way_partitioned(pool, cluster, reader.source) if cluster.has_quorum else (),",
        "one_way_partitioned_ids=(),",
    ),
    in_observe(
        "a read that was dropped after an election counts as a one-way partition",
        "        pool.at(url).alarms(timeout=SHORT_TIMEOUT_SECONDS)\n        return True\n",
        "        return False\n",
    ),
    in_observe(
        "only the given endpoints are queried",
        "            _query_listed_members(query, reader.confirmed)\n    if not query.statuses:",
        "    if not query.statuses:",
    ),
    in_waiting(
        "a stalled learner is awaited until the overall timeout",
        "        if not learner_progress.is_stalled(watch, cluster, learner_id, now, self._stall_timeout):\n",
        "        if True:\n",
    ),
)

EXHAUSTIVE_CHECK = (
    in_promises("a plan may cost the quorum", "    return after.spare >= min(before.spare, 0)\n", "    return True\n"),
    in_promises(
        "a plan may cost the last spare voter",
        "    return leaves or step.action == steps.ADD_VOTER or after.spare >= min(before.spare, 1)\n",
        "    return leaves or step.action == steps.ADD_VOTER or after.spare >= min(before.spare, 0)\n",
    ),
    in_promises("a plan may remove every voter", "    return bool(after.voters)\n", "    return bool(after.members)\n"),
    in_promises(
        "a plan may strand a learner",
        "    return not any(member.is_split for member in after.members)\n",
        "    return True\n",
    ),
    in_promises(
        "a plan may contain a request that etcd rejects",
        '            broken.append(Broken(f"etcd_accepts_what_is_planned ({words})", situation, step))\n',
        "",
    ),
    in_promises(
        "no member fails right before a request",
        "    for failed in etcd.with_a_fault(before):",
        "    for failed in ():",
    ),
    in_promises(
        "a plan may stop halfway",
        '            broken.append(Broken(f"a_plan_comes_to_its_end ({again.code})", situation, step))\n',
        "",
    ),
    in_promises(
        "an unreached goal may be reported as reached",
        "        is_reached = _is_reached(situation)\n",
        "        is_reached = True\n",
    ),
    in_promises(
        "a harmless change may be refused",
        "    if code in FOR_THE_QUORUM and is_harmless(situation):\n",
        "    if False:\n",
    ),
)

TRAFFIC = (
    in_judgement(
        "a stale read is accepted",
        "        if op.kind in LINEARIZABLE_KINDS and op.revision < known + op.changed:\n",
        "        if False:\n",
    ),
    in_judgement(
        "a read that finds no key is not checked",
        "        if (op.found, op.found_at) != (value, revision):\n",
        "        if op.found is not None and (op.found, op.found_at) != (value, revision):\n",
    ),
    in_judgement(
        "an acknowledged write may be lost",
        "            if revisions[:1] != expected:\n",
        "            if revisions and revisions[:1] != expected:\n",
    ),
    in_judgement("a write may be applied twice", "        if len(revisions) > 1:\n", "        if False:\n"),
    in_judgement(
        "a refused write may be applied",
        '        if op.outcome == "failed" and revisions:\n',
        "        if False:\n",
    ),
    in_judgement(
        "a write may be older than its request",
        "            if revision <= known:\n",
        "            if False:\n",
    ),
    in_judgement(
        "a compare-and-swap may ignore its condition",
        "        if actual != op.expected:\n",
        "        if False:\n",
    ),
    in_judgement(
        "a write that no client sent is accepted",
        "                if (change.key, value) not in requested:\n",
        "                if False:\n",
    ),
    in_judgement(
        "one delete with an unknown outcome explains any number of deletions",
        "                used[key] += 1\n",
        "                pass\n",
    ),
    in_judgement(
        "a lease may expire early",
        "        if observed_at is None or expires_at is None or observed_at >= expires_at:\n",
        "        if True:\n",
    ),
    in_judgement(
        "the members' data may differ",
        "            if first.hashes.get(method, value) != value:\n",
        "            if False:\n",
    ),
    in_judgement(
        "a watch may skip a revision",
        "        if later != earlier + 1:\n",
        "        if later <= earlier:\n",
    ),
    in_judgement("a run without traffic passes", "    if writes < least:\n", "    if False:\n"),
    in_member_lists(
        "a stale member list is accepted",
        "    return members if members == request.found else None\n",
        "    return members\n",
    ),
    in_member_lists(
        "a change whose response was lost counts as not applied",
        '        if request.kind != "add" or request.member_id:\n',
        "        if request.answered < math.inf:\n",
    ),
)

FAULTS = (
    *QUORUM_ARITHMETIC,
    *PLANNER,
    *APPLY_LOOP,
    *EXHAUSTIVE_CHECK,
    *TRAFFIC,
    *STEP_FAULTS,
    *VALUE_FAULTS,
    *DATA_FAULTS,
    *OPTION_FAULTS,
    *RULE_FAULTS,
)
