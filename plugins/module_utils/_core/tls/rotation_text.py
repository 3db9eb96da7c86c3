# Copyright (c) 2026, the quorum.etcd founders
# GNU General Public License v3.0 or later (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Describes the remaining steps of a certificate renewal or CA rotation."""

from __future__ import annotations

import typing as t

from .ca_state import SETTLED, SIGNING, TAKING_OVER, TRUSTED
from .certificate_plan import ALL, ROTATE_CA, HostCertificates, HostPlan, Intent, changes_trust

_CREATE = "new CAs would be created"
_TRUST_BOTH = "every member would be restarted, one at a time, to trust both the old and the new CAs"
_RENEW_ALL = (
    "the keys and certificates of every host would be renewed by the new CAs, one host at a time, without a restart"
)
_TRUST_NEW = "every member would be restarted, one at a time, to trust only the new CAs"
_TRUST_CURRENT = "members would be restarted, one at a time, to trust the current CAs"
_TRUST_GIVEN = "members would be restarted, one at a time, to trust the given CAs"


def rotation_text(stage: str, hosts: t.Sequence[HostCertificates], plans: t.Sequence[HostPlan], intent: Intent) -> str:
    """The steps of a rotation as one sentence; empty where there is nothing to do."""
    steps = "; ".join(_steps(stage, hosts, plans, intent))
    return f"{steps[0].upper()}{steps[1:]}." if steps else ""


def _steps(
    stage: str, hosts: t.Sequence[HostCertificates], plans: t.Sequence[HostPlan], intent: Intent
) -> tuple[str, ...]:
    due = ", ".join(plan.name for plan in plans if plan.renews)
    leaves = f"the keys and certificates of {due} would be renewed, one host at a time, without a restart"
    renew_due = (leaves,) if due else ()
    if intent.is_private and intent.renew == ALL and changes_trust(hosts, plans):
        return (*renew_due, _TRUST_CURRENT)
    if intent.renew != ROTATE_CA:
        is_outdated = any(host.is_running and host.outdated for host in hosts)
        return (_TRUST_GIVEN, *renew_due) if is_outdated and not intent.is_private else renew_due
    drop = () if intent.keep_old_ca or intent.pause else (_TRUST_NEW,)
    switch = () if intent.pause else (_RENEW_ALL, *drop)
    has_arrived = all(plan.has_arrived for plan in plans)
    if stage == SETTLED and has_arrived:
        return (_CREATE, _TRUST_BOTH, *switch)
    return {
        TRUSTED: renew_due if has_arrived and intent.pause else (_TRUST_BOTH, *switch),
        SIGNING: (*renew_due, *drop),
        TAKING_OVER: (*renew_due, _TRUST_NEW),
        SETTLED: (*renew_due, _TRUST_NEW),
    }[stage]
