# Copyright (c) 2026, the quorum.etcd founders
# GNU General Public License v3.0 or later (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Describes the remaining steps of a certificate renewal or CA rotation."""

from __future__ import annotations

import typing as t

from .ca_state import SETTLED, SIGNING, TRUSTED
from .certificate_plan import ALL, ROTATE_CA, HostCertificates, HostPlan, RenewalIntent, changes_trust

_CREATE = "new CAs would be created"
_TRUST_BOTH = "every member would be restarted, one at a time, to trust both the old and the new CAs"
_RENEW_ALL = (
    "the keys and certificates of every host would be renewed by the new CAs, one host at a time, without a restart"
)
_TRUST_NEW = "every member would be restarted, one at a time, to trust only the new CAs"
_TRUST_CURRENT = "members would be restarted, one at a time, to trust the current CAs"
_TRUST_GIVEN = "members would be restarted, one at a time, to trust the given CAs"


def rotation_text(
    stage: str, hosts: t.Sequence[HostCertificates], plans: t.Sequence[HostPlan], intent: RenewalIntent
) -> str:
    """Returns the remaining steps of a certificate renewal or CA rotation as one sentence; empty if there are none."""
    if intent.renew == ROTATE_CA:
        steps = _ca_rotation_steps(stage, plans, intent)
    else:
        steps = _renewal_steps(hosts, plans, intent)
    if not steps:
        return ""
    text = "; ".join(steps)
    return f"{text[0].upper()}{text[1:]}."


def _renewal_steps(
    hosts: t.Sequence[HostCertificates], plans: t.Sequence[HostPlan], intent: RenewalIntent
) -> list[str]:
    """Returns a clause for each step of a certificate renewal that creates no new CAs."""
    renew_due = _due_renewal_step(plans)
    if intent.is_private and intent.renew == ALL and changes_trust(hosts, plans):
        return [*renew_due, _TRUST_CURRENT]
    if not intent.is_private and any(host.is_running and host.outdated for host in hosts):
        return [_TRUST_GIVEN, *renew_due]
    return renew_due


def _ca_rotation_steps(stage: str, plans: t.Sequence[HostPlan], intent: RenewalIntent) -> list[str]:
    """Returns a clause for each step that a CA rotation takes from this stage, up to where the user stops it."""
    renew_due = _due_renewal_step(plans)
    drop_old_cas = []
    if not intent.keep_old_ca and not intent.pause:
        drop_old_cas = [_TRUST_NEW]
    switch_to_new_cas = []
    if not intent.pause:
        switch_to_new_cas = [_RENEW_ALL, *drop_old_cas]

    is_stage_complete = all(plan.has_arrived for plan in plans)
    if stage == SETTLED and is_stage_complete:
        return [_CREATE, _TRUST_BOTH, *switch_to_new_cas]
    if stage == TRUSTED and is_stage_complete and intent.pause:
        return renew_due
    if stage == TRUSTED:
        return [_TRUST_BOTH, *switch_to_new_cas]
    if stage == SIGNING:
        return [*renew_due, *drop_old_cas]
    # The new CAs are replacing the old ones in the CA directory, or have replaced them.
    return [*renew_due, _TRUST_NEW]


def _due_renewal_step(plans: t.Sequence[HostPlan]) -> list[str]:
    """Returns one clause that names the hosts that get new certificates; no clause if there are none."""
    names = ", ".join(plan.name for plan in plans if plan.renews)
    if not names:
        return []
    return [f"the keys and certificates of {names} would be renewed, one host at a time, without a restart"]
