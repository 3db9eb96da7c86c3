# Copyright (c) 2026, the quorum.etcd founders
# GNU General Public License v3.0 or later (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""The next step of a refusal or an error, in each context."""

from __future__ import annotations

from ansible_collections.quorum.etcd.plugins.module_utils._core.refusals import advice


def module_step(failure):
    return advice.wording(failure.next_step, advice.MODULE)


def playbook_step(failure):
    return advice.wording(failure.next_step, advice.PLAYBOOK)


def foreign_step(failure):
    return advice.wording(failure.next_step, advice.FOREIGN)
