# Copyright (c) 2026, the quorum.etcd founders
# GNU General Public License v3.0 or later (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""What the clients experienced in one period."""

from __future__ import annotations

from collections import Counter
from dataclasses import dataclass


@dataclass(frozen=True)
class Writes:
    """The writes of one client. Failures are error texts; `lost` and `unseen` are numbers of acknowledged writes.

    `restart_failures` went to an API server that was being restarted, and `failures` are all others.
    `unseen` writes are missing from the watch or from an API server's watch cache.
    """

    requests: int
    failures: tuple[str, ...]
    lost: frozenset[int]
    restart_failures: tuple[str, ...] = ()
    unseen: frozenset[int] = frozenset()

    def __str__(self) -> str:
        errors = Counter([*self.failures, *(f"restart: {text}" for text in self.restart_failures)])
        details = "".join(f"; {count} x {text}" for text, count in errors.items())
        return f"{errors.total()} of {self.requests} failed{details}"


@dataclass(frozen=True)
class Report:
    """`demotions` and `tls_errors` are log lines."""

    kubernetes: Writes
    postgres: Writes
    demotions: tuple[str, ...]
    tls_errors: tuple[str, ...]

    @property
    def harm(self) -> dict[str, object]:
        """Whatever no planned change may cause; empty if there was none."""
        found = {
            "lost ConfigMaps": self.kubernetes.lost,
            "unseen ConfigMaps": self.kubernetes.unseen,
            "lost rows": self.postgres.lost,
            "failed inserts": self.postgres.failures,
            "demotions": self.demotions,
            "TLS errors": self.tls_errors,
        }
        return {name: value for name, value in found.items() if value}

    def __str__(self) -> str:
        return f"kube-apiserver: {self.kubernetes}. PostgreSQL: {self.postgres}"
