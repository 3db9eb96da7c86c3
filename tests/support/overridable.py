# Copyright (c) 2026, the quorum.etcd founders
# GNU General Public License v3.0 or later (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Values for `accept`, to test that a refusal is overridden by its own code and by no other."""

from __future__ import annotations

from ansible_collections.quorum.etcd.plugins.module_utils._core.refusals.refusal import ACCEPTABLE


def every_code_except(code: str) -> list[str]:
    assert code in ACCEPTABLE
    return [other for other in ACCEPTABLE if other != code]
