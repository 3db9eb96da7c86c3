# Copyright (c) 2026, the quorum.etcd founders
# GNU General Public License v3.0 or later (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Creates, changes or deletes a role."""

from __future__ import annotations

import time
import typing as t

from ..._core.access import roles
from ..._core.access.plan import ROOT, AccessPlan, AccessStep
from ..._core.access.roles import Role, RoleGoal
from .auth_store import AuthChange, Outcome

if t.TYPE_CHECKING:
    from ..._client.endpoint import Endpoint
    from ..._core.refusals.refusal import Refusal
    from ..cluster.endpoint_pool import EndpointPool


def ensure_role(pool: EndpointPool, goal: RoleGoal, wait_timeout: float, check_mode: bool) -> Outcome[Role, AccessPlan]:
    """Creates, changes or deletes an etcd role to match `goal`. Raises Refused, EtcdError, ApplyFailed."""
    return _RoleChange(pool, goal, wait_timeout).run(check_mode)


class _RoleChange(AuthChange[Role, AccessPlan]):
    def __init__(self, pool: EndpointPool, goal: RoleGoal, wait_timeout: float) -> None:
        super().__init__(pool, f"change the role {goal.name}", wait_timeout, time)
        self._goal = goal

    def _read_state(self, endpoint: Endpoint) -> Role:
        name = self._goal.name
        exists = name in endpoint.role_list()
        if name == ROOT:
            # Its permissions have no effect, and 3.6 reports one that it does not store.
            return Role(exists, is_auth_enabled=endpoint.requires_users())
        permissions = endpoint.role_permissions(name) if exists else ()
        return Role(exists, permissions)

    def _plan(self, state: Role) -> AccessPlan | Refusal:
        return roles.plan_role(state, self._goal)

    def _expected_state(self, state: Role) -> Role:
        return roles.expected_role(state, self._goal)

    def _send(self, endpoint: Endpoint, step: AccessStep) -> None:
        name = self._goal.name
        if step.permission is None:
            if step.action == roles.ADD_ROLE:
                endpoint.role_add(name)
            else:
                endpoint.role_delete(name)
        elif step.action == roles.GRANT_PERMISSION:
            endpoint.role_grant_permission(name, step.permission)
        else:
            endpoint.role_revoke_permission(name, step.permission)
