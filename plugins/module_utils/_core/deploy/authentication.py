# Copyright (c) 2026, the quorum.etcd founders
# GNU General Public License v3.0 or later (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Plans the steps that enable authentication, or set the root password.

While authentication is disabled, etcd accepts every client and cannot verify a password. Once it is enabled, clients
without a user are locked out and only root can disable it, so all checks run first.
"""

from __future__ import annotations

import typing as t
from dataclasses import dataclass

from ..refusals import refusal as codes
from ..refusals import terms
from ..refusals.advice import advise
from ..refusals.refusal import Refusal, run_checks

ROOT = "root"
# A marker role without permissions. While it exists, the root user belongs to an unfinished run, and its password may
# be set without confirmation.
UNFINISHED_ROLE = "quorum_etcd_unfinished"
# The revision of a store that was never written to.
FIRST_REVISION = 1
# bcrypt's limit. Depending on its version, etcd rejects a longer password or ignores the rest.
MAX_PASSWORD_BYTES = 72

MARK_UNFINISHED = "mark_unfinished"
ADD_ROOT = "add_root"
SET_ROOT_PASSWORD = "set_root_password"
GRANT_ROLE_ROOT = "grant_role_root"
ENABLE = "enable"
UNMARK = "unmark"


@dataclass(frozen=True)
class Authentication:
    """A cluster's authentication state and current store revision."""

    is_enabled: bool
    users: tuple[str, ...] = ()
    roles: tuple[str, ...] = ()
    root_roles: tuple[str, ...] = ()
    revision: int = FIRST_REVISION
    # Whether etcd rejects the desired password. This is known only while authentication is enabled.
    has_other_password: bool = False

    @property
    def has_root(self) -> bool:
        return ROOT in self.users

    @property
    def is_unfinished(self) -> bool:
        """Whether an earlier run began to enable authentication, and has not yet deleted its marker role."""
        return UNFINISHED_ROLE in self.roles


@dataclass(frozen=True)
class AuthenticationPlan:
    """The ordered steps that enable authentication or set the root password, and warnings for accepted refusals."""

    steps: tuple[str, ...] = ()
    warnings: tuple[str, ...] = ()


def check_new_root_password(password: str) -> Refusal | None:
    """Refuses to give root a password that bcrypt would cut. One that root already has needs no check."""
    if len(password.encode("utf-8", "replace")) <= MAX_PASSWORD_BYTES:
        return None
    return Refusal(
        codes.LIMIT_EXCEEDED,
        f"the new root password is longer than etcd's limit of {MAX_PASSWORD_BYTES} bytes",
        advise("Set {} to a shorter one.", terms.option("root_password")),
    )


def plan_authentication(state: Authentication, password: str, accept: t.Container[str]) -> AuthenticationPlan | Refusal:
    """Plans enabling authentication with this root password."""
    sets_password = state.has_other_password or not state.is_enabled
    refusal = check_new_root_password(password) if sets_password else None
    if refusal:
        return refusal
    if state.is_enabled:
        steps = []
        if state.has_other_password:
            steps.append(SET_ROOT_PASSWORD)
        if state.is_unfinished:
            steps.append(UNMARK)
        return AuthenticationPlan(tuple(steps))
    verdict = run_checks((lambda: _check_client_lockout(state), lambda: _check_existing_root(state)), accept)
    if isinstance(verdict, Refusal):
        return verdict
    return AuthenticationPlan(_steps_to_enable(state), warnings=verdict)


def plan_password_reset(state: Authentication, cluster_id: str, expected_id: str) -> AuthenticationPlan | Refusal:
    """Plans setting the root password if it differs. Refuses if `cluster_id` is not that of the expected cluster."""
    # The CA may serve several clusters, so an accepted certificate does not identify the cluster.
    if cluster_id != expected_id:
        return Refusal(
            codes.CLUSTER_ID_MISMATCH,
            f"cannot reset the root password: cluster {cluster_id} responds, but the data is of cluster {expected_id}",
            "Correct etcd_cluster_client_urls and etcd_cluster_endpoints, so that they belong to one cluster.",
        )
    if state.has_other_password:
        return AuthenticationPlan((SET_ROOT_PASSWORD,))
    return AuthenticationPlan()


def _steps_to_enable(state: Authentication) -> tuple[str, ...]:
    """Returns the steps that set up the root user and enable authentication."""
    steps = []
    if not state.is_unfinished:
        steps.append(MARK_UNFINISHED)
    if state.has_root:
        steps.append(SET_ROOT_PASSWORD)
    else:
        steps.append(ADD_ROOT)
    if ROOT not in state.root_roles:
        steps.append(GRANT_ROLE_ROOT)
    return (*steps, ENABLE, UNMARK)


def _check_client_lockout(state: Authentication) -> Refusal | None:
    """Refuses to enable authentication on a cluster that clients have written to."""
    # Clients that only read or watch an empty store are undetectable.
    if state.revision <= FIRST_REVISION:
        return None
    client_users = [user for user in state.users if user != ROOT]
    users_text = f"its users are {', '.join(client_users)}" if client_users else "it has no users for them"
    return Refusal(
        codes.WOULD_LOCK_OUT_CLIENTS,
        f"cannot enable authentication: the cluster is in use (revision {state.revision}), and clients that do not "
        f"authenticate would be locked out; {users_text}",
        advise(
            "Create a user with the required roles for every client, and configure the client with a password or with "
            "a certificate whose common name is that user. Then use {}.",
            terms.accept(codes.WOULD_LOCK_OUT_CLIENTS),
        ),
    )


def _check_existing_root(state: Authentication) -> Refusal | None:
    """Refuses to overwrite the password of an existing root user, unless the user belongs to an unfinished run."""
    if not state.has_root or state.is_unfinished:
        return None
    return Refusal(
        codes.ROOT_PASSWORD_UNKNOWN,
        "cannot enable authentication: the root user already exists and may have a different password, which etcd "
        "cannot verify while authentication is disabled",
        advise(
            "If the old password is no longer needed, overwrite it ({}).", terms.accept(codes.ROOT_PASSWORD_UNKNOWN)
        ),
    )


def diff_text(state: Authentication) -> str:
    """Returns the authentication state as one side of an Ansible diff."""
    mode = "enabled" if state.is_enabled else "disabled"
    users = ", ".join(state.users) or "none"
    text = f"authentication: {mode}\nusers: {users}\n"
    if state.has_other_password:
        text += "root password: previous\n"
    return text


def state_after_enabling(state: Authentication) -> Authentication:
    """Returns the state that is expected once authentication has been enabled."""
    users = state.users
    if not state.has_root:
        users = tuple(sorted((*users, ROOT)))
    return Authentication(is_enabled=True, users=users, root_roles=(ROOT,), revision=state.revision)
