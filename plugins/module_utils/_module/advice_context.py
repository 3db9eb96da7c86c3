# Copyright (c) 2026, the quorum.etcd founders
# GNU General Public License v3.0 or later (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Access to the environment variables in which the role tells a module how to word its advice and warnings."""

from __future__ import annotations

import os
import typing as t

from .._core.refusals.advice import CONTEXT_VARIABLE, CONTEXTS, INTERIM_VARIABLE, MODULE, PROBE_VARIABLE, render_advice


def advice_context() -> str:
    """Returns whom to word advice for: the context that the role has set, or by default a user of the module."""
    context = os.environ.get(CONTEXT_VARIABLE, MODULE)
    if context in CONTEXTS:
        return context
    return MODULE


def is_probe() -> bool:
    """Returns whether the role only asks what the module would do, so that its warnings do not apply."""
    return PROBE_VARIABLE in os.environ


def is_interim() -> bool:
    """Returns whether the role will make further membership changes after this module's change."""
    return INTERIM_VARIABLE in os.environ


def render_for_task(data: t.Any) -> t.Any:
    """Returns `data` with each Advice replaced by its wording for the module's caller: a user's task or the role."""
    context = advice_context()
    return render_advice(data, context, keeps_remedies=context != MODULE)
