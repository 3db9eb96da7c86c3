# Copyright (c) 2026, the quorum.etcd founders
# GNU General Public License v3.0 or later (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Renders a module's advice for the context that the role's actions pass in the environment."""

from __future__ import annotations

import os
import typing as t

from .._core.refusals.advice import CONTEXT_VARIABLE, CONTEXTS, INTERIM_VARIABLE, MODULE, PROBE_VARIABLE, worded


def advice_context() -> str:
    context = os.environ.get(CONTEXT_VARIABLE, MODULE)
    return context if context in CONTEXTS else MODULE


def is_probe() -> bool:
    return PROBE_VARIABLE in os.environ


def is_interim() -> bool:
    return INTERIM_VARIABLE in os.environ


def in_context(data: t.Any) -> t.Any:
    context = advice_context()
    return worded(data, context, keeps_remedies=context != MODULE)
