# Copyright (c) 2026, the quorum.etcd founders
# GNU General Public License v3.0 or later (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""The known reasons for which etcd exits, by the line that it or systemd logs."""

from __future__ import annotations

import re
import typing as t

from ..refusals import terms
from ..refusals.advice import Advice, Text, advise


class Exit(t.NamedTuple):
    """A known reason for which etcd exits, and the regular expression that recognizes it in a log line.

    `remedy` must precede the next start. Without one, the member cannot start again with its data.
    """

    code: str
    pattern: str
    summary: str
    remedy: Text = ""


IN_UNIT = Advice("in its unit", "in etcd_cluster_unit_settings", "in its unit")
_IN_SETTINGS = Advice("in its settings", "in etcd_cluster_settings", "in its settings")

REMOVED = Exit(
    "member_removed",
    "permanently removed",
    "it was removed from the cluster",
    advise("If that cluster runs on other hosts, set {} to its client URLs.", terms.option("endpoints")),
)
OUT_OF_MEMORY = Exit(
    "out_of_memory",
    r"OOM killer|'oom-kill'|[Oo]ut of memory|cannot allocate memory|Killed process \d+",
    "it has run out of memory",
    "Give it more memory: check the host, and the limits of its unit or pod.",
)
WRONG_OWNERSHIP = Exit(
    "wrong_ownership",
    "[Pp]ermission denied|operation not permitted",
    "it cannot access its files",
    "Give etcd's user access to that path: check the owners, the modes and the SELinux labels.",
)
# The evidence about the file comes first. These lines also cover the unit's other commands.
UNUSABLE_BINARY = Exit(
    "binary_unusable",
    "Failed at step EXEC |status=203/EXEC",
    "a program of its unit cannot be executed",
    "Make sure that the program is intact, and that the unit's user may execute it: check the directories above it, "
    "SELinux, fapolicyd and NoExecPaths.",
)
# Only the lines that have no other cause. After any other, the files decide.
DAMAGED = Exit(
    "data_damaged",
    r"crc mismatch|\bwal(pb)?: |invalid database|checksum error|freepages|invalid (freelist )?page|Page expected"
    r"|file size too small|failed to find database snapshot|database file .*missing|failed to unmarshal mvccpb"
    r"|store\.keyindex",
    "its data is damaged",
)
# etcd logs the same if it can read only the first part of its WAL.
OUTDATED = Exit(
    "data_outdated",
    r"tocommit\(\d+\) is out of range|has already been bootstrapped",
    "its data is missing, or older than the writes that it has acknowledged",
)
# etcd logs this if the hash of any running member differs, whichever of them is wrong.
CHECK_FAILED = Exit(
    "corruption_check_failed", "data inconsistency with peers", "its data differs from that of a running member"
)
OF_DATA = (DAMAGED, OUTDATED, CHECK_FAILED)
UNRESOLVED = Exit(
    "name_unresolved",
    r"no such host|lookup \S+( on \S+)?: |failed to resolve",
    "a member's host name does not resolve",
    "Repair name resolution: check the DNS records, /etc/resolv.conf and /etc/hosts.",
)
UNKNOWN = Exit("cause_unknown", "", "the cause is unknown", "Find the cause in its log, and correct it.")

# The first match counts. An error of the host comes first, because etcd wraps it in a message about its data.
_EXITS = (
    REMOVED,
    OUT_OF_MEMORY,
    Exit(
        "disk_full",
        "[Nn]o space left on device|disk quota exceeded",
        "its disk was full",
        "Make sure that the disk has free space and inodes. Delete none of etcd's files.",
    ),
    Exit(
        "disk_read_only",
        "[Rr]ead-only file system",
        "its disk was read-only",
        "Make sure that the file system is mounted read-write, and that the unit may write to it.",
    ),
    Exit("disk_error", "input/output error", "its disk has failed a request", "Check the kernel log and the disk."),
    UNUSABLE_BINARY,
    WRONG_OWNERSHIP,
    Exit("port_in_use", "address already in use", "its port is in use", "Stop the process that has it (ss -ltnp)."),
    Exit("data_in_use", "file already locked", "another process uses its data", "Stop the other etcd on that host."),
    Exit(
        "address_changed",
        "cannot assign requested address",
        "the host lacks the address on which it listens",
        "Give the host that address again.",
    ),
    Exit(
        "version_incompatible",
        r'version "[\d.]+" is not supported|invalid downgrade|cannot be downgraded|unmarshal should never fail'
        r"|non-metadata legacy v2 request|disallowed (v2|custom content)|illegal v2store"
        r"|incompatible with current running cluster",
        "its etcd version does not fit its data or the cluster",
        "Install the version that it ran before, or that of the cluster for a new member.",
    ),
    Exit(
        "version_incompatible",
        "discovery failed: membership: too many learner members",
        "its database lists more learners than max-learners allows",
        "If it ran an etcd before 3.5.20, which stores no promotions there, install that version again. "
        "Otherwise, raise max-learners " + _IN_SETTINGS + ".",
    ),
    OUTDATED,
    CHECK_FAILED,
    UNRESOLVED,
    Exit(
        "join_failed",
        "member count is unequal|could not retrieve cluster information|error validating peerURLs|find local name",
        "it could not join the cluster",
        "Make sure that it reaches the peer URLs, and that its initial-cluster lists the current members.",
    ),
    Exit(
        "certificate_unusable",
        r"tls: |x509: |\.(crt|key|pem): no such file",
        "it cannot load its TLS files",
        "Correct the certificate and its key.",
    ),
    Exit(
        "invalid_settings",
        r"verify(ing)? flags|flag provided but|flag needs an|invalid (boolean )?value|conflicting environment"
        r"|unknown (auto-compaction|log format|level)|unrecognized level|Failed at step|Failed to load environment",
        "its settings or its unit are invalid",
        "Correct the setting in that line.",
    ),
    Exit(
        "limit_reached",
        "too many open files|file too large|file descriptor limit",
        "it has reached a limit",
        advise("Raise the limit {}.", IN_UNIT),
    ),
    Exit(
        "limit_reached",
        "failed to create new OS thread|pthread_create failed",
        "it cannot create a thread, for lack of tasks or of memory",
        "Compare TasksMax, LimitNPROC and LimitAS of its unit (systemctl show), and raise the low one " + IN_UNIT + ".",
    ),
    DAMAGED,
)


def classify_exit(line: str) -> Exit:
    """Returns the reason for etcd's exit that a log line shows, or UNKNOWN."""
    for reason in _EXITS:
        if re.search(reason.pattern, line):
            return reason
    return UNKNOWN
