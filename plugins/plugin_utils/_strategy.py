# Copyright (c) 2026, the quorum.etcd founders
# GNU General Public License v3.0 or later (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
# Note that this plugin util is **PRIVATE** to the collection. It can have breaking changes at any time.
# Do not use this from other collections or standalone plugins/modules!
"""Refuses a plan in a play whose strategy would let every host carry out a plan of its own."""

from __future__ import annotations

import typing as t

# They run `run_once` tasks on every host (ansible-core lib/ansible/plugins/strategy/free.py).
_WITHOUT_RUN_ONCE = ("free", "host_pinned")


def strategy_problems(task: t.Any) -> t.Iterator[str]:
    strategy = str(task.get_play().strategy)
    if task.run_once and strategy.rpartition(".")[2] in _WITHOUT_RUN_ONCE:
        yield (
            f"The play runs with strategy {strategy}, which ignores run_once, so every host would apply the plan for "
            "the whole group. Set strategy: linear for this play, or in ansible.cfg."
        )
