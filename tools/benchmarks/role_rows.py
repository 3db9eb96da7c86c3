# Copyright (c) 2026, the quorum.etcd founders
# GNU General Public License v3.0 or later (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""The rows of the role benchmark, and their targets on three hosts."""

from __future__ import annotations

from dataclasses import dataclass
from typing import Literal

Setup = Literal["plaintext", "tls", "full"]
"""`full` is TLS, a root password, one client on a separate host, and a backup schedule."""


@dataclass(frozen=True)
class Row:
    """One operation of the role, and the plain playbook that it is compared with."""

    name: str
    setup: Setup
    playbook: str
    plain: str | None = None
    ratio: float | None = None
    """The limit for the role's time divided by that of the plain playbook."""
    tasks: int | None = None
    """The limit for the number of tasks shown."""
    repeatable: bool = True
    """Whether the same hosts can serve for another round."""


DEPLOY = Row("deploy", "plaintext", "deploy", "deploy", ratio=1.75, tasks=25, repeatable=False)
INVENTORY = Row("no-op-inventory", "plaintext", "deploy")
UPGRADE = Row("upgrade", "plaintext", "upgrade", "upgrade", ratio=1.35, tasks=25, repeatable=False)
TLS_DEPLOY = Row("tls-deploy", "tls", "deploy", "deploy", repeatable=False)
ROWS = (
    DEPLOY,
    Row("no-op", "plaintext", "deploy", "deploy", ratio=0.5, tasks=8),
    INVENTORY,
    Row("restart", "plaintext", "restart", "restart", ratio=1.7, tasks=15),
    UPGRADE,
    TLS_DEPLOY,
    Row("rotate", "tls", "rotate_certificates", "rotate"),
    Row("no-op-full", "full", "deploy", tasks=12),
)
"""The rows of one setup run on the same hosts, in this order."""
