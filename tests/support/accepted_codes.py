# Copyright (c) 2026, the quorum.etcd founders
# GNU General Public License v3.0 or later (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""The values of `accept` that must not override a refusal."""

from ansible_collections.quorum.etcd.plugins.module_utils._core.refusals.refusal import ACCEPTABLE


def all_codes_but(code):
    """Returns every acceptable code except this one."""
    assert code in ACCEPTABLE
    return [acceptable for acceptable in ACCEPTABLE if acceptable != code]
