# Copyright (c) 2026, the quorum.etcd founders
# GNU General Public License v3.0 or later (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""The users, roles and logins of the scripted cluster."""

from __future__ import annotations

from ansible_collections.quorum.etcd.plugins.module_utils._client import errors
from ansible_collections.quorum.etcd.plugins.module_utils._client.endpoint import PasswordCheck
from ansible_collections.quorum.etcd.plugins.module_utils._client.errors import EtcdError


class ScriptedAuth:
    """The part of ScriptedEndpoint that implements etcd's authentication API."""

    def _log_in(self):
        """Rejects the connection if it has a wrong password for an existing user."""
        connection = self._connection
        if self._cluster.auth_enabled and connection.username in self._cluster.users:
            password = self._cluster.users[connection.username]
            self._reject_if(password not in (connection.password, connection.previous_password), errors.AUTH_FAILED)

    def _reject_if(self, condition, code):
        if condition:
            raise EtcdError(code, f"{self.url}: {code}", self.url)

    def requires_users(self, timeout=None):
        return self._cluster.auth_enabled

    def check_password(self, user, password, timeout=None):
        if not self._cluster.auth_enabled:
            return PasswordCheck(is_enabled=False)
        stored = self._cluster.users[user]
        return PasswordCheck(is_enabled=True, matches=stored == password, is_passwordless=stored is None)

    def auth_enable(self, timeout=None):
        self._cluster.change(self.url, "enable", lambda: setattr(self._cluster, "auth_enabled", True))

    def user_list(self, timeout=None):
        return tuple(self._cluster.users)

    def user_roles(self, user, timeout=None):
        return tuple(sorted(self._cluster.user_roles.get(user, ())))

    def user_add(self, user, password, timeout=None):
        self._reject_if(user in self._cluster.users, errors.USER_EXISTS)
        self._cluster.change(self.url, "add user", lambda: self._cluster.users.update({user: password}))

    def user_delete(self, user, timeout=None):
        def delete():
            del self._cluster.users[user]
            self._cluster.user_roles.pop(user, None)

        self._cluster.change(self.url, "delete user", delete)

    def user_change_password(self, user, password, timeout=None):
        self._cluster.change(self.url, "set password", lambda: self._cluster.users.update({user: password}))

    def user_grant_role(self, user, role, timeout=None):
        self._cluster.change(self.url, "grant", lambda: self._cluster.user_roles.setdefault(user, set()).add(role))

    def user_revoke_role(self, user, role, timeout=None):
        self._cluster.change(self.url, "revoke", lambda: self._cluster.user_roles[user].remove(role))

    def role_list(self, timeout=None):
        return tuple(self._cluster.roles)

    def role_add(self, role, timeout=None):
        self._reject_if(role in self._cluster.roles, errors.ROLE_EXISTS)
        self._cluster.change(self.url, "add role", lambda: self._cluster.roles.update({role: set()}))

    def role_delete(self, role, timeout=None):
        self._reject_if(role not in self._cluster.roles, errors.ROLE_NOT_FOUND)
        self._cluster.change(self.url, "delete role", lambda: self._cluster.roles.pop(role))

    def role_permissions(self, role, timeout=None):
        return tuple(sorted(self._cluster.roles[role], key=lambda permission: permission.span))

    def role_grant_permission(self, role, permission, timeout=None):
        permissions = {role: {*self._other_ranges(role, permission), permission}}
        self._cluster.change(self.url, "grant permission", lambda: self._cluster.roles.update(permissions))

    def role_revoke_permission(self, role, permission, timeout=None):
        permissions = {role: self._other_ranges(role, permission)}
        self._cluster.change(self.url, "revoke permission", lambda: self._cluster.roles.update(permissions))

    def _other_ranges(self, role, permission):
        return {granted for granted in self._cluster.roles[role] if granted.span != permission.span}
