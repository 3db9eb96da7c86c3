# Copyright (c) 2026, the quorum.etcd founders
# GNU General Public License v3.0 or later (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""The metrics that a host writes for node_exporter's textfile collector."""

from __future__ import annotations

import typing as t

from ..archive.health import complete_until
from ..health.job_findings import Status, is_overdue
from ..service.jobs import ARCHIVE, BACKUP
from ..state.model import CORRUPT, NOSPACE

PREFIX = "quorum_etcd_"
HELP = {
    "export_timestamp_seconds": "When these metrics were written.",
    "certificate_expiry_timestamp_seconds": "When the first certificate or CA in a file expires. 0 if unreadable.",
    "certificate_renewal_seconds": "How long before its expiry a certificate is due for renewal.",
    "task_last_success_timestamp_seconds": "When a scheduled task last succeeded on this host.",
    "task_failed": "Whether the last run of a scheduled task failed.",
    "task_overdue": "Whether a scheduled task is late, was skipped repeatedly, or has an inactive timer.",
    "damaged_members": "The number of members whose database the last backup found damaged.",
    "archive_timestamp_seconds": "Up to when the WAL archive is complete; off-site, if there is a command for that.",
    "archive_behind": "Whether the WAL archive has not been complete for several intervals.",
    "archive_gap": "Whether the WAL archive waits for a new backup.",
    "alarms_known": "Whether the cluster could be queried for its alarms.",
    "alarm": "Whether an alarm is active in the cluster.",
}
_SECONDS_PER_DAY = 86400
# A metric's name without the prefix, its labels and its value.
Sample = t.Tuple[str, t.Mapping[str, str], float]


class HostState(t.NamedTuple):
    """The state of a host's certificates, scheduled jobs and cluster alarms, from which its metrics are derived.

    Times are seconds since the epoch. `alarms` is None if the cluster could not be queried.
    """

    now: float
    renew_before_days: int
    # For each certificate: the path of its file, whether it is a CA, and its expiry.
    certificates: t.Sequence[tuple[str, bool, float]]
    jobs: t.Mapping[str, Status]
    successes: t.Mapping[str, float]
    alarms: t.Container[str] | None


def textfile_text(state: HostState, labels: t.Mapping[str, str]) -> str:
    """Returns the host's metrics in the Prometheus text format. `labels` are added to every sample."""
    families: dict[str, str] = {}
    for name, sample_labels, value in _samples(state):
        if name not in families:
            families[name] = f"# HELP {PREFIX}{name} {HELP[name]}\n# TYPE {PREFIX}{name} gauge\n"
        all_labels = {**labels, **sample_labels}
        pairs = ",".join(f'{label}="{_escape_label_value(text)}"' for label, text in all_labels.items())
        families[name] += f"{PREFIX}{name}{{{pairs}}} {int(value)}\n"
    return "".join(families.values())


def _samples(state: HostState) -> t.Iterator[Sample]:
    """Yields the name, the labels and the value of each of the host's metric samples."""
    yield "export_timestamp_seconds", {}, state.now
    yield "certificate_renewal_seconds", {}, state.renew_before_days * _SECONDS_PER_DAY
    # In descending order, the earliest expiry in a file overwrites the later ones.
    earliest = {(path, is_ca): expiry for path, is_ca, expiry in sorted(state.certificates, reverse=True)}
    for (path, is_ca), expiry in sorted(earliest.items()):
        certificate_kind = "ca" if is_ca else "leaf"
        yield "certificate_expiry_timestamp_seconds", {"path": path, "kind": certificate_kind}, expiry
    for task, time in state.successes.items():
        yield "task_last_success_timestamp_seconds", {"task": task}, time
    for task, status in state.jobs.items():
        yield "task_failed", {"task": task}, bool(status["error"])
        yield "task_overdue", {"task": task}, is_overdue(status) or not status["active"]
        if task == BACKUP:
            for subtask in ("rehearsal", "offsite"):
                yield "task_failed", {"task": subtask}, f"{subtask}_error" in status
            yield "damaged_members", {}, len(status.get("damaged_members", ()))
        if task == ARCHIVE:
            yield "archive_timestamp_seconds", {}, complete_until(status)
            yield "archive_behind", {}, status.get("behind", True)
            yield "archive_gap", {}, "gap" in status
    yield "alarms_known", {}, state.alarms is not None
    if state.alarms is not None:
        for kind in (NOSPACE, CORRUPT):
            yield "alarm", {"alarm": kind}, kind in state.alarms


def _escape_label_value(text: str) -> str:
    return text.replace("\\", "\\\\").replace('"', '\\"').replace("\n", "\\n")
