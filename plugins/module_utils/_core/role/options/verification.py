# Copyright (c) 2026, the quorum.etcd founders
# GNU General Public License v3.0 or later (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Decides whether a run may continue with a host's variables, and with the etcd that was found there."""

from __future__ import annotations

import typing as t

from ...options import entry_points
from ...options.controller import Controller, absent_host_refusals
from ...options.parser import Parsed
from ...records.options import Options
from ...refusals.refusal import Refusal, combine_refusals, invalid_variables
from ..clients.prefixes import check_prefixes
from ..existing.ownership import check_ownership
from ..existing.takeover import replaces_unit, takeover_notes
from ..install.addresses import address_warnings
from ..run.operations import operation_of
from .discovered import Discovered

_REVISION_OF_WHOLE_RESTORE = (
    "etcd_cluster_restore_revision applies only to selected keys, and a whole restore has the backup's last state. "
    "Unset it, or run quorum.etcd.restore_keys with etcd_cluster_restore_keys."
)


class Inputs(t.NamedTuple):
    """A host's variables, and the facts about the host and the controller against which they are verified."""

    options: Options
    parsed: Parsed
    secrets: t.Mapping[str, t.Any]
    discovered: Discovered
    controller: Controller


class Verified(t.NamedTuple):
    """The warnings and notes about a host whose variables have passed verification."""

    warnings: list[str]
    # What changes when the role's unit replaces another tool's.
    takeover: list[str]
    # The mistakes in variables that `check` reports instead of failing.
    problems: list[str]
    # Whether all variables that the role's templates use are valid.
    can_render: bool


def verify_options(inputs: Inputs, render_unit: t.Callable[[], str]) -> Verified | Refusal:
    """Validates a host's variables, and then checks that the role may operate the etcd that was found there.

    `render_unit` returns the text of the role's systemd unit. It is called only if the variables could be parsed.
    """
    options = inputs.options
    scope = inputs.discovered.scope
    invalid = _invalid_input(inputs)
    # In an adoption, a refusal of the existing member explains why a discovered value is invalid.
    is_parsed = inputs.parsed.errors.keys().isdisjoint(scope.read + scope.checked)
    if invalid and not (is_parsed and options["adopted"]):
        return combine_refusals(invalid)

    unit = render_unit() if replaces_unit(options) else ""
    has_password = bool(inputs.secrets["etcd_cluster_root_password"])
    ownership = check_ownership(options, inputs.discovered.found, has_password, unit)
    if isinstance(ownership, Refusal):
        return ownership
    if invalid:
        return combine_refusals(invalid)

    unenforced = check_prefixes(options, has_password) if options["desired"]["manages_authentication"] else None
    if unenforced:
        return unenforced

    problems: list[str] = []
    can_render = scope.needs_all_hosts
    if operation_of(options).compares and inputs.discovered.found:
        is_foreign = options["desired"]["is_foreign"]
        problems = entry_points.comparison_problems(inputs.parsed, inputs.discovered.defaults, is_foreign)
        can_render = not (is_foreign or problems)
    return Verified(
        warnings=[
            *entry_points.warnings(scope, inputs.parsed, inputs.secrets),
            *ownership,
            *address_warnings(options),
            *_unused_confirmation_warnings(inputs),
        ],
        takeover=takeover_notes(options, unit) if unit else [],
        problems=problems,
        can_render=can_render,
    )


def _unused_confirmation_warnings(inputs: Inputs) -> t.Iterator[str]:
    """Yields a warning if a key restore has the confirmation for a whole restore, which the user may have intended."""
    if operation_of(inputs.options).copies_keys and inputs.parsed.values.get("etcd_cluster_forget"):
        yield "etcd_cluster_forget is ignored: a key restore does not replace the cluster."


def _invalid_input(inputs: Inputs) -> list[Refusal]:
    """Returns the refusals for invalid variables, and for required hosts that are not in the run."""
    scope = inputs.discovered.scope
    refusals: list[Refusal] = []
    settings = {}
    if scope.needs_all_hosts:
        refusals += absent_host_refusals(inputs.options.get("group", ""), inputs.controller)
        if not inputs.parsed.errors:
            settings = inputs.options["desired"]["settings"]
    problems = entry_points.problems(scope, inputs.parsed, inputs.secrets, settings, inputs.controller)
    if operation_of(inputs.options).restores_file and inputs.parsed.values.get("etcd_cluster_restore_revision"):
        problems.append(_REVISION_OF_WHOLE_RESTORE)
    return [*refusals, *invalid_variables(problems)]
