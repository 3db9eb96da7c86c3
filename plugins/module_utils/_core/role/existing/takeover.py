# Copyright (c) 2026, the quorum.etcd founders
# GNU General Public License v3.0 or later (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Compares another tool's unit with the role's, for `adopt` and for a `deploy` that takes a cluster over.

Everything in the old unit is kept, or is listed in the plan, or is a loss that the user must accept.
"""

from __future__ import annotations

import re
import typing as t

from ...config import flags
from ...config.environment import features_of
from ...config.settings import RESERVED_FLAGS
from ...config.sources import changed_settings
from ...discovery.contents import Loss
from ...discovery.launch import normal_path
from ...discovery.units import assignments_of, directives_of
from ...records.options import Options
from ...refusals import refusal as codes
from ...refusals import terms
from ...refusals.advice import advise, join_advice
from ...refusals.refusal import Refusal
from ...service.jobs import KINDS
from ..run.operations import operation_of
from .selection import describe_instance, is_unconfigured
from .unit_contents import DEPENDENCY, IMPLIED, OWNED, split_directive

# The reserved flags whose loss changes how a member runs. The role replaces the others, or needs them only once.
_SIGNIFICANT = (
    "auto-tls",
    "cert-file",
    "listen-client-http-urls",
    "listen-metrics-urls",
    "peer-auto-tls",
    "peer-cert-file",
)
# The role's own certificates replace these, but those on the host may depend on them.
_SEPARATE_CERTIFICATES = ("client-cert-file", "peer-client-cert-file")
# Directives that restrict nothing, and that nothing else on the host depends on. The links of [Install] stay.
_HARMLESS = re.compile(
    r"Alias|Also|LimitNOFILE|OOMScoreAdjust|PermissionsStartOnly|Restart(Sec)?|StartLimit(Burst|Interval(Sec)?)"
    r"|SyslogIdentifier|Timeout(Start|Stop)?Sec|WantedBy|WorkingDirectory"
)
# systemd joins these allow lists with those of the role's sandbox.
_ALLOW_LISTS = ("RestrictAddressFamilies", "SystemCallArchitectures", "SystemCallFilter")
# The values of a unit's directives, by section and key.
_Values = t.Dict[t.Tuple[str, str], t.List[str]]


def replaces_unit(options: Options) -> bool:
    """Returns whether the run replaces another tool's systemd unit that has custom settings or a member to keep."""
    instance = options["instance"]
    desired = options["desired"]
    if not instance or desired["is_foreign"] or not desired["manages_certificates"]:
        return False
    return not is_unconfigured(instance) or has_member(options)


def has_member(options: Options) -> bool:
    """Returns whether another tool's etcd on the host is running or holds keys, and the run does not rebuild it."""
    instance = options["instance"]
    is_rebuilt = operation_of(options).replaces_member and options.get("member") == options["member_name"]
    return (instance["running"] or instance["has_keys"]) and not is_rebuilt


def check_losses(options: Options, unit: str) -> Refusal | None:
    """Refuses to replace another tool's systemd unit if settings would be lost. `unit` is the new unit's text."""
    losses = _losses(options, unit)
    if not losses:
        return None
    steps = list(dict.fromkeys(loss.next_step for loss in losses))
    if not operation_of(options).takes_over:
        steps.insert(0, "Run quorum.etcd.adopt, which keeps what it can.")
    return Refusal(
        codes.WOULD_DROP_SETTINGS,
        f"replacing {describe_instance(options['instance'])} would drop {'; '.join(loss.subject for loss in losses)}",
        join_advice(" ", [*steps, advise("To drop all of this, use {}.", terms.accept(codes.WOULD_DROP_SETTINGS))]),
    )


def takeover_notes(options: Options, unit: str) -> list[str]:
    """Returns the plan's lines on what changes, is dropped or stays when the role's `unit` replaces another tool's.

    Changed etcd settings are omitted, because the plan lists them anyway.
    """
    instance = options["instance"]
    old = _values_by_directive(instance["directives"])
    new = _values_by_directive(directives_of(unit))
    lines = [
        f"~ the role's unit replaces {instance['files'][0]}, which is kept",
        f"~ ExecStart={options['desired']['binary']}",
    ]
    for section, key in sorted({*old, *new}):
        if key in ("Environment", "ExecStart"):
            continue
        line = _directive_change_line(key, old.get((section, key), []), new.get((section, key), []))
        if line:
            lines.append(line)
    if not instance["enabled"]:
        lines.append("+ the unit starts at boot")
    lines += [f"- {subject}" for subject in instance["unused"]]
    lines += [f"- {loss.subject}" for loss in _losses(options, unit)]
    lines += [f"= {name} stays" for name in (*instance["drop_ins"], *options["timers"])]
    return lines


def _directive_change_line(key: str, old: t.Sequence[str], new: t.Sequence[str]) -> str:
    """Returns the plan's line for a systemd directive whose values change, or an empty string if they do not."""
    # Of two values for a key that is not a list, the last one counts.
    if not _is_list_directive(key) and old and new and old[-1] == new[-1] and set(old) <= set(new):
        return ""
    removed = ", ".join(value for value in old if value not in new)
    added = ", ".join(value for value in new if value not in old)
    if removed and added:
        return f"~ {key}={removed} -> {added}"
    if removed:
        return f"- {key}={removed}"
    if added:
        return f"+ {key}={added}"
    return ""


def _is_list_directive(key: str) -> bool:
    """Returns whether systemd accumulates the values of this directive, instead of using only the last."""
    return bool(DEPENDENCY.fullmatch(key)) or key.startswith(("Assert", "Exec", "Environment"))


def _values_by_directive(directives: t.Iterable[t.Sequence[str]]) -> _Values:
    """Returns the values of a systemd unit's directives, grouped by section and key."""
    values: _Values = {}
    for section, key, value in directives:
        values.setdefault((section, key), []).extend(split_directive(key, value))
    return values


def _losses(options: Options, unit: str) -> list[Loss]:
    """Returns the settings, directives and timer jobs that are lost if the role's `unit` replaces another tool's."""
    instance = options["instance"]
    losses = [*map(Loss._make, instance["losses"]), *_lost_flags(options), *_lost_directives(options, unit)]
    pending = changed_settings(instance["settings"], instance["next_settings"] or instance["settings"])
    if pending:
        subject = f"the changes to {', '.join(pending)} that were made since etcd started"
        losses.append(Loss(subject, "Apply them with quorum.etcd.restart first."))
    for kind in KINDS.values():
        variable = kind.variable
        if variable in instance["schedule"] and not options.get(variable) and variable not in options["explicit"]:
            losses.append(Loss(f"the {kind.title}", f"Set etcd_cluster_{variable}."))
    return losses


def _lost_directives(options: Options, unit: str) -> t.Iterator[Loss]:
    """Yields the directives and environment variables of another tool's unit that the role's `unit` does not keep."""
    instance = options["instance"]
    new_values = _values_by_directive(directives_of(unit))
    inventory_keys = set(options["unit_settings"])
    for setting in options["unit_settings"].values():
        if isinstance(setting, dict):
            inventory_keys.update(setting)
    step = "Add the directives to etcd_cluster_unit_settings."
    for (section, key), values in _values_by_directive(instance["directives"]).items():
        if key in inventory_keys and not _is_list_directive(key):
            # A directive that the inventory changes is not lost.
            continue
        if _HARMLESS.fullmatch(key) or OWNED.fullmatch(key) or section.startswith("X-"):
            continue
        kept = new_values.get((section, key), ())
        lost = [value for value in values if value not in kept and (key, value) not in IMPLIED]
        if lost:
            yield Loss(f"{key}={', '.join(lost)}", step)
    new_variables: set[str] = set()
    for line in new_values["Service", "Environment"]:
        new_variables.update(assignments_of(line))
    for name in instance["variables"]:
        if name not in new_variables:
            yield Loss(f"the variable {name}", step)
    yield from _extended_allow_lists(options)


def _extended_allow_lists(options: Options) -> t.Iterator[Loss]:
    """Yields a loss for each allow list in another tool's unit or drop-ins that the role's sandbox would widen."""
    instance = options["instance"]
    old_keys = {*instance["drop_in_keys"], *(key for _section, key, _value in instance["directives"])}
    for key in _ALLOW_LISTS:
        if key in old_keys and options["sandbox"]:
            yield Loss(f"a part of {key}, which the role's sandbox extends", "Set etcd_cluster_sandbox to false.")


def _lost_flags(options: Options) -> t.Iterator[Loss]:
    """Yields the etcd flags of another tool's member that the role would drop.

    A flag that the inventory changes, even to null, is not lost.
    """
    wanted = options["desired"]["settings"]
    wanted_flags = {flags.newest_name(flags.flag_name(name)) for name in wanted}
    features = {*features_of(wanted), *(flags.BECAME_FEATURE.get(name) for name in wanted_flags)}
    significant = set(_SIGNIFICANT)
    if options["desired"]["host_certificates"]:
        significant.update(_SEPARATE_CERTIFICATES)

    def is_dropped(name: str, value: str) -> bool:
        if name == "data-dir":
            return value != normal_path(options["data_dir"])
        if features_of({name: value}):
            return wanted.get(name, "") is not None and not features.issuperset(features_of({name: value}))
        if flags.newest_name(name) in wanted_flags:
            return False
        if name in RESERVED_FLAGS or name.endswith("client-cert-auth"):
            return name in significant and value != "false"
        return True

    step = "Add the settings to the inventory. To drop one on purpose, set it to null in etcd_cluster_settings."
    settings = sorted(options["instance"]["settings"].items())
    return (Loss(f"{name}={value}", step) for name, value in settings if is_dropped(name, value))
