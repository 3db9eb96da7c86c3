# Copyright (c) 2026, the quorum.etcd founders
# GNU General Public License v3.0 or later (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
# Note that this plugin util is **PRIVATE** to the collection. It can have breaking changes at any time.
# Do not use this from other collections or standalone plugins/modules!
"""Keeps data from being evaluated as a template."""

from __future__ import annotations

import importlib
import typing as t

from ansible import template


def as_data(value: t.Any) -> t.Any:
    """Since ansible-core 2.19, only marked text is a template. 2.18 has no public way to mark the opposite."""
    if hasattr(template, "trust_as_template"):
        return value
    return importlib.import_module("ansible.utils.unsafe_proxy").wrap_var(value)
