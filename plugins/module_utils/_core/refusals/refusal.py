# Copyright (c) 2026, the quorum.etcd founders
# GNU General Public License v3.0 or later (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Refusals: the reasons for not making a change, each with a stable code and a next step."""

from __future__ import annotations

import typing as t

from .advice import Text, in_order

if t.TYPE_CHECKING:
    from ..state.quorum import Progress, Quorum
    from .check_table import CheckResult

WOULD_LOSE_QUORUM = "would_lose_quorum"
NO_QUORUM = "no_quorum"
LAST_MEMBER = "last_member"
BELOW_MIN_FAULT_TOLERANCE = "below_min_fault_tolerance"
REMOVE_UNHEALTHY_FIRST = "remove_unhealthy_first"
MEMBER_UNSTARTED = "member_unstarted"
ANOTHER_LEARNER = "another_learner"
LEARNER_NOT_STARTED = "learner_not_started"
LEARNER_NOT_LIVE = "learner_not_live"
LEARNER_NOT_READY = "learner_not_ready"
LEARNER_STALLED = "learner_stalled"
CLUSTER_UNSETTLED = "cluster_unsettled"
AMBIGUOUS_IDENTITY = "ambiguous_identity"
AMBIGUOUS_NAME = "ambiguous_name"
MEMBER_MAY_REMAIN = "member_may_remain"
PEER_URL_IN_USE = "peer_url_in_use"
INVALID_PEER_URL = "invalid_peer_url"
PEER_URL_UNREACHABLE = "peer_url_unreachable"
ADDRESS_UNUSABLE = "address_unusable"
NOT_A_LEARNER = "not_a_learner"
MEMBER_NOT_FOUND = "member_not_found"
CLUSTER_ID_MISMATCH = "cluster_id_mismatch"
CLUSTER_NAME_MISMATCH = "cluster_name_mismatch"
SPLIT_BRAIN = "split_brain"
STALE_DATA = "stale_data"
DATA_LOST = "data_lost"
WOULD_REPLACE_DATA = "would_replace_data"
DATA_DIR_CHANGED = "data_dir_changed"
WAL_DIR_CHANGED = "wal_dir_changed"
UNTRUSTED_CERTIFICATE = "untrusted_certificate"
UNUSABLE_CERTIFICATE = "unusable_certificate"
CA_LOST = "ca_lost"
CA_STALE = "ca_stale"
WOULD_LOCK_OUT_CLIENTS = "would_lock_out_clients"
PREFIXES_NOT_ENFORCED = "prefixes_not_enforced"
ROOT_PASSWORD_UNKNOWN = "root_password_unknown"
ROOT_PASSWORD_LOST = "root_password_lost"
USER_NOT_FOUND = "user_not_found"
ROLE_NOT_FOUND = "role_not_found"
VERSION_UNSUPPORTED = "version_unsupported"
VERSION_BUG = "version_bug"
DOWNGRADE_IN_PROGRESS = "downgrade_in_progress"
V2_KEYS = "v2_keys"
V2_REQUESTS_IN_LOG = "v2_requests_in_log"
MEMBERS_NOT_STORED = "members_not_stored"
MEMBER_MARKED_REMOVED = "member_marked_removed"
RAFT_FILES_UNREAD = "raft_files_unread"
RUN_IN_PROGRESS = "run_in_progress"
LEASE_LOST = "lease_lost"
MASKED_RESULT = "masked_result"
NOT_A_VOTER = "not_a_voter"
MEMBER_UNHEALTHY = "member_unhealthy"
WOULD_STOP_WRITES = "would_stop_writes"
WOULD_NOT_START = "would_not_start"
SPACE_NOT_FREED = "space_not_freed"
QUOTA_UNKNOWN = "quota_unknown"
CORRUPTION_PASSED = "corruption_passed"
MEMBER_CORRUPT = "member_corrupt"
CORRUPTION_UNDECIDED = "corruption_undecided"
QUORUM_ALIVE = "quorum_alive"
QUORUM_CAN_RETURN = "quorum_can_return"
NO_SURVIVOR = "no_survivor"
RECOVERY_UNCONFIRMED = "recovery_unconfirmed"
SURVIVOR_BEHIND = "survivor_behind"
DATA_IN_USE = "data_in_use"
DATA_DAMAGED = "data_damaged"
SNAPSHOT_MISSING = "snapshot_missing"
NOT_A_SNAPSHOT = "not_a_snapshot"
SNAPSHOT_DAMAGED = "snapshot_damaged"
SNAPSHOT_TOO_LARGE = "snapshot_too_large"
ENCRYPTION_FAILED = "encryption_failed"
RECIPIENTS_MISSING = "recipients_missing"
IDENTITY_UNUSABLE = "identity_unusable"
WAL_INCOMPLETE = "wal_incomplete"
WAL_MISMATCH = "wal_mismatch"
AMBIGUOUS_SOURCE = "ambiguous_source"
LATER_WRITES_EXIST = "later_writes_exist"
DATA_TOO_OLD = "data_too_old"
OFFSITE_UNUSABLE = "offsite_unusable"
REPLAY_DIFFERS = "replay_differs"
ENTRY_NOT_COMMITTED = "entry_not_committed"
ALREADY_RESTORED = "already_restored"
QUOTA_EXCEEDED = "quota_exceeded"
KEYS_DIFFER = "keys_differ"
NO_KEYS_SELECTED = "no_keys_selected"
UNMATCHED_PATTERN = "unmatched_pattern"
OTHER_CLUSTER_BACKUP = "other_cluster_backup"
WOULD_BE_GARBAGE_COLLECTED = "would_be_garbage_collected"
DELETION_IN_PROGRESS = "deletion_in_progress"
ALLOCATION_CONFLICT = "allocation_conflict"
REVISION_TOO_LARGE = "revision_too_large"
REHEARSAL_FAILED = "rehearsal_failed"
RESTORE_INTERRUPTED = "restore_interrupted"
TOO_LITTLE_ROOM = "too_little_room"
PATH_UNUSABLE = "path_unusable"
LIMIT_EXCEEDED = "limit_exceeded"
FORMAT_TOO_NEW = "format_too_new"
RECORD_UNREADABLE = "record_unreadable"
MANAGED_ELSEWHERE = "managed_elsewhere"
UNCLAIMED_DATA = "unclaimed_data"
WOULD_AFFECT_OTHER_ETCD = "would_affect_other_etcd"
WOULD_DROP_SETTINGS = "would_drop_settings"
NOT_ADOPTABLE = "not_adoptable"
NOT_UNDERSTOOD = "not_understood"
SETTINGS_OVERRIDDEN = "settings_overridden"
NEEDS_ALL_HOSTS = "needs_all_hosts"
UNINSTALL_UNCONFIRMED = "uninstall_unconfirmed"
DISK_ERROR = "disk_error"
DISK_FULL = "disk_full"
DISK_READ_ONLY = "disk_read_only"
UNIT_MASKED = "unit_masked"
HOST_UNREACHABLE = "host_unreachable"
INVALID_VARIABLE = "invalid_variable"
MISSPELLED_VARIABLE = "misspelled_variable"
INVENTORY_DIFFERS = "inventory_differs"
BINARY_UNAVAILABLE = "binary_unavailable"
ANSIBLE_UNSUPPORTED = "ansible_unsupported"
PYTHON_UNSUPPORTED = "python_unsupported"
STRATEGY_UNSUPPORTED = "strategy_unsupported"
PLAY_UNSUPPORTED = "play_unsupported"
VARIABLES_NOT_LOADED = "variables_not_loaded"

# Wait policies: how long to retry after a refusal.
FINAL = "final"  # waiting does not help
ELECTION = "election"  # clears within a few election timeouts or not at all
WAIT = "wait"  # may clear by itself within the user's wait_timeout


class CodeRule(t.NamedTuple):
    """Whether the `accept` option can override a refusal code, and the code's wait policy."""

    acceptable: bool
    retry_policy: str = FINAL


# A code is acceptable only if the user can judge the risk better than the collection can. Overriding any other code
# would destroy the cluster or be rejected by etcd.
CODES: t.Mapping[str, CodeRule] = {
    WOULD_LOSE_QUORUM: CodeRule(acceptable=True),
    NO_QUORUM: CodeRule(acceptable=False, retry_policy=ELECTION),
    LAST_MEMBER: CodeRule(acceptable=False),
    BELOW_MIN_FAULT_TOLERANCE: CodeRule(acceptable=True),
    REMOVE_UNHEALTHY_FIRST: CodeRule(acceptable=True),
    MEMBER_UNSTARTED: CodeRule(acceptable=True, retry_policy=WAIT),
    ANOTHER_LEARNER: CodeRule(acceptable=True, retry_policy=WAIT),
    LEARNER_NOT_STARTED: CodeRule(acceptable=False, retry_policy=WAIT),
    LEARNER_NOT_LIVE: CodeRule(acceptable=True, retry_policy=WAIT),
    LEARNER_NOT_READY: CodeRule(acceptable=True, retry_policy=WAIT),
    LEARNER_STALLED: CodeRule(acceptable=False),
    CLUSTER_UNSETTLED: CodeRule(acceptable=False, retry_policy=WAIT),
    AMBIGUOUS_IDENTITY: CodeRule(acceptable=False),
    AMBIGUOUS_NAME: CodeRule(acceptable=True),
    MEMBER_MAY_REMAIN: CodeRule(acceptable=True),
    PEER_URL_IN_USE: CodeRule(acceptable=False),
    INVALID_PEER_URL: CodeRule(acceptable=False),
    PEER_URL_UNREACHABLE: CodeRule(acceptable=True),
    ADDRESS_UNUSABLE: CodeRule(acceptable=False),
    NOT_A_LEARNER: CodeRule(acceptable=False),
    MEMBER_NOT_FOUND: CodeRule(acceptable=False),
    CLUSTER_ID_MISMATCH: CodeRule(acceptable=False),
    CLUSTER_NAME_MISMATCH: CodeRule(acceptable=True),
    SPLIT_BRAIN: CodeRule(acceptable=False),
    NEEDS_ALL_HOSTS: CodeRule(acceptable=False),
    UNINSTALL_UNCONFIRMED: CodeRule(acceptable=False),
    STALE_DATA: CodeRule(acceptable=False),
    DATA_LOST: CodeRule(acceptable=True),
    WOULD_REPLACE_DATA: CodeRule(acceptable=False),
    DATA_DIR_CHANGED: CodeRule(acceptable=False),
    WAL_DIR_CHANGED: CodeRule(acceptable=False),
    UNTRUSTED_CERTIFICATE: CodeRule(acceptable=False),
    UNUSABLE_CERTIFICATE: CodeRule(acceptable=False),
    CA_LOST: CodeRule(acceptable=True),
    CA_STALE: CodeRule(acceptable=True),
    WOULD_LOCK_OUT_CLIENTS: CodeRule(acceptable=True),
    PREFIXES_NOT_ENFORCED: CodeRule(acceptable=True),
    ROOT_PASSWORD_LOST: CodeRule(acceptable=True),
    ROOT_PASSWORD_UNKNOWN: CodeRule(acceptable=True),
    USER_NOT_FOUND: CodeRule(acceptable=False),
    ROLE_NOT_FOUND: CodeRule(acceptable=False),
    VERSION_UNSUPPORTED: CodeRule(acceptable=False),
    VERSION_BUG: CodeRule(acceptable=True),
    DOWNGRADE_IN_PROGRESS: CodeRule(acceptable=False),
    V2_KEYS: CodeRule(acceptable=True),
    V2_REQUESTS_IN_LOG: CodeRule(acceptable=False),
    MEMBERS_NOT_STORED: CodeRule(acceptable=False),
    MEMBER_MARKED_REMOVED: CodeRule(acceptable=False),
    RAFT_FILES_UNREAD: CodeRule(acceptable=True),
    RUN_IN_PROGRESS: CodeRule(acceptable=False),
    LEASE_LOST: CodeRule(acceptable=False),
    MASKED_RESULT: CodeRule(acceptable=False),
    NOT_A_VOTER: CodeRule(acceptable=False),
    MEMBER_UNHEALTHY: CodeRule(acceptable=False, retry_policy=ELECTION),
    WOULD_NOT_START: CodeRule(acceptable=False),
    WOULD_STOP_WRITES: CodeRule(acceptable=True),
    SPACE_NOT_FREED: CodeRule(acceptable=False),
    QUOTA_UNKNOWN: CodeRule(acceptable=True),
    CORRUPTION_PASSED: CodeRule(acceptable=True),
    MEMBER_CORRUPT: CodeRule(acceptable=False),
    CORRUPTION_UNDECIDED: CodeRule(acceptable=False),
    QUORUM_ALIVE: CodeRule(acceptable=False),
    QUORUM_CAN_RETURN: CodeRule(acceptable=True),
    NO_SURVIVOR: CodeRule(acceptable=False),
    RECOVERY_UNCONFIRMED: CodeRule(acceptable=False),
    SURVIVOR_BEHIND: CodeRule(acceptable=True),
    DATA_IN_USE: CodeRule(acceptable=False),
    DATA_DAMAGED: CodeRule(acceptable=False),
    SNAPSHOT_MISSING: CodeRule(acceptable=False),
    NOT_A_SNAPSHOT: CodeRule(acceptable=False),
    SNAPSHOT_DAMAGED: CodeRule(acceptable=False),
    SNAPSHOT_TOO_LARGE: CodeRule(acceptable=False),
    ENCRYPTION_FAILED: CodeRule(acceptable=False),
    RECIPIENTS_MISSING: CodeRule(acceptable=False),
    IDENTITY_UNUSABLE: CodeRule(acceptable=False),
    WAL_INCOMPLETE: CodeRule(acceptable=False),
    WAL_MISMATCH: CodeRule(acceptable=False),
    AMBIGUOUS_SOURCE: CodeRule(acceptable=False),
    LATER_WRITES_EXIST: CodeRule(acceptable=True),
    DATA_TOO_OLD: CodeRule(acceptable=False),
    OFFSITE_UNUSABLE: CodeRule(acceptable=True),
    REPLAY_DIFFERS: CodeRule(acceptable=True),
    ENTRY_NOT_COMMITTED: CodeRule(acceptable=False),
    ALREADY_RESTORED: CodeRule(acceptable=True),
    QUOTA_EXCEEDED: CodeRule(acceptable=True),
    KEYS_DIFFER: CodeRule(acceptable=True),
    NO_KEYS_SELECTED: CodeRule(acceptable=False),
    UNMATCHED_PATTERN: CodeRule(acceptable=True),
    OTHER_CLUSTER_BACKUP: CodeRule(acceptable=True),
    WOULD_BE_GARBAGE_COLLECTED: CodeRule(acceptable=True),
    DELETION_IN_PROGRESS: CodeRule(acceptable=True),
    ALLOCATION_CONFLICT: CodeRule(acceptable=True),
    REVISION_TOO_LARGE: CodeRule(acceptable=False),
    REHEARSAL_FAILED: CodeRule(acceptable=False),
    RESTORE_INTERRUPTED: CodeRule(acceptable=False),
    TOO_LITTLE_ROOM: CodeRule(acceptable=False),
    PATH_UNUSABLE: CodeRule(acceptable=False),
    LIMIT_EXCEEDED: CodeRule(acceptable=False),
    FORMAT_TOO_NEW: CodeRule(acceptable=False),
    RECORD_UNREADABLE: CodeRule(acceptable=False),
    MANAGED_ELSEWHERE: CodeRule(acceptable=False),
    UNCLAIMED_DATA: CodeRule(acceptable=True),
    WOULD_AFFECT_OTHER_ETCD: CodeRule(acceptable=True),
    WOULD_DROP_SETTINGS: CodeRule(acceptable=True),
    NOT_ADOPTABLE: CodeRule(acceptable=False),
    NOT_UNDERSTOOD: CodeRule(acceptable=False),
    SETTINGS_OVERRIDDEN: CodeRule(acceptable=False),
    DISK_ERROR: CodeRule(acceptable=True),
    DISK_FULL: CodeRule(acceptable=True),
    DISK_READ_ONLY: CodeRule(acceptable=True),
    UNIT_MASKED: CodeRule(acceptable=False),
    HOST_UNREACHABLE: CodeRule(acceptable=False),
    INVALID_VARIABLE: CodeRule(acceptable=False),
    MISSPELLED_VARIABLE: CodeRule(acceptable=True),
    INVENTORY_DIFFERS: CodeRule(acceptable=False),
    BINARY_UNAVAILABLE: CodeRule(acceptable=False),
    ANSIBLE_UNSUPPORTED: CodeRule(acceptable=False),
    PYTHON_UNSUPPORTED: CodeRule(acceptable=False),
    STRATEGY_UNSUPPORTED: CodeRule(acceptable=False),
    PLAY_UNSUPPORTED: CodeRule(acceptable=False),
    VARIABLES_NOT_LOADED: CodeRule(acceptable=True),
}

ACCEPTABLE: tuple[str, ...] = tuple(sorted(code for code, rule in CODES.items() if rule.acceptable))


class Stall(t.NamedTuple):
    """A limit for a wait without progress: the wait ends once `state` has been unchanged for `seconds`."""

    seconds: float
    state: tuple[object, ...]


class Refusal(t.NamedTuple):
    """The reason why a change is not made.

    message: the attempted change and the cause of the refusal.
    next_step: how to resolve it, as an imperative. An Advice, if modules and playbooks need different words.
    before, after: the current quorum, and the quorum that the change would leave.
    final, passing, brief: override the code's wait policy with FINAL, WAIT or ELECTION.
    min_wait: the seconds that it can take to get the missing evidence. They are waited even beyond `wait_timeout`.
    stall: shortens the wait if the obstacle shows no progress.
    binding: `accept` cannot override this refusal, even if its code is acceptable.
    findings: the results of all related checks, including those that passed.
    progress: how far the learner to be promoted has caught up.
    """

    code: str
    message: str
    next_step: Text
    before: Quorum | None = None
    after: Quorum | None = None
    final: bool = False
    passing: bool = False
    binding: bool = False
    findings: tuple[CheckResult, ...] = ()
    brief: bool = False
    progress: Progress | None = None
    min_wait: float = 0.0
    stall: Stall | None = None

    def is_accepted(self, accept: t.Container[str]) -> bool:
        """Returns whether the codes in the user's `accept` option override this refusal."""
        return self.code in accept and self.code in ACCEPTABLE and not self.binding

    @property
    def retry_policy(self) -> str:
        """How long to retry the refused change: FINAL (not at all), ELECTION (briefly) or WAIT (until the timeout)."""
        if self.final:
            return FINAL
        if self.brief:
            return ELECTION
        if self.passing:
            return WAIT
        return CODES[self.code].retry_policy


def combine_refusals(refusals: t.Sequence[Refusal]) -> Refusal:
    """Merges refusals into one, which has the code of the first, and the messages and next steps of all."""
    first, *others = refusals
    if not others:
        return first
    lines = [first.message, *(f"Also ({refusal.code}): {refusal.message}" for refusal in others)]
    message = "\n".join([*map(as_sentence, lines[:-1]), lines[-1]])
    return first._replace(message=message, next_step=in_order(*(refusal.next_step for refusal in refusals)))


def as_sentence(message: str) -> str:
    """Appends a period to the message, unless it is a question."""
    return message if message.endswith("?") else f"{message}."


def refusals_from_problems(code: str, problems: t.Sequence[str], next_step: Text) -> list[Refusal]:
    """Returns a list with one refusal that states all problems, which are whole sentences; empty without problems."""
    if not problems:
        return []
    return [Refusal(code, "\n".join(problems).rstrip("."), next_step, binding=True)]


def invalid_variables(problems: t.Sequence[str]) -> list[Refusal]:
    """Returns a list with one refusal for all invalid role variables; empty if there are no problems.

    Each problem must name its variable and the remedy.
    """
    return refusals_from_problems(INVALID_VARIABLE, problems, "Correct the variables, and run this again.")


Check = t.Callable[[], t.Optional[Refusal]]


def run_checks(checks: t.Iterable[Check], accept: t.Container[str]) -> Refusal | tuple[str, ...]:
    """Runs the checks in order. Returns the first unaccepted refusal, or else a warning for each accepted one."""
    warnings: list[str] = []
    for check in checks:
        refusal = check()
        if refusal is None:
            continue
        if not refusal.is_accepted(accept):
            return refusal
        warnings.append(f"Accepted {refusal.code}: {refusal.message}.")
    return tuple(warnings)
