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
from ...discovery.units import Directive, assignments_of, directives_of
from ...records.options import Options
from ...refusals import refusal as codes
from ...refusals import terms
from ...refusals.advice import advise, joined
from ...refusals.refusal import Refusal
from ...service.jobs import KINDS
from ..run.operations import operation_of
from .selection import describe, is_unconfigured
from .unit_contents import DEPENDENCY, IMPLIED, OWNED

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
_Values = t.Dict[t.Tuple[str, str], t.List[str]]


def replaces_unit(options: Options) -> bool:
    """Whether the run replaces a unit that is worth keeping."""
    instance, desired = options["instance"], options["desired"]
    if not instance or desired["is_foreign"] or not desired["manages_certificates"]:
        return False
    return not is_unconfigured(instance) or has_member(options)


def has_member(options: Options) -> bool:
    """Whether the instance has a member that the run keeps."""
    instance = options["instance"]
    is_rebuilt = operation_of(options).replaces_member and options.get("member") == options["member_name"]
    return (instance["running"] or instance["has_keys"]) and not is_rebuilt


def check_losses(options: Options, unit: str) -> Refusal | None:
    """`unit` is the text of the role's unit."""
    losses = _losses(options, unit)
    if not losses:
        return None
    steps = list(dict.fromkeys(one.next_step for one in losses))
    adopt = [] if operation_of(options).takes_over else ["Run quorum.etcd.adopt, which keeps what it can."]
    return Refusal(
        codes.WOULD_DROP_SETTINGS,
        f"replacing {describe(options['instance'])} would drop {'; '.join(one.subject for one in losses)}",
        joined(" ", [*adopt, *steps, advise("To drop all of this, use {}.", terms.accept(codes.WOULD_DROP_SETTINGS))]),
    )


def takeover_notes(options: Options, unit: str) -> list[str]:
    """What changes, goes or stays besides the settings, which the plan lists anyway."""
    instance = options["instance"]
    old, new = _values(instance["directives"]), _values(directives_of(unit))
    keys = (key for key in sorted({*old, *new}) if key[1] not in ("Environment", "ExecStart"))
    changed = filter(None, (_change(key[1], old.get(key, []), new.get(key, [])) for key in keys))
    dropped = [*instance["unused"], *(one.subject for one in _losses(options, unit))]
    return [
        f"~ the role's unit replaces {instance['files'][0]}, which is kept",
        f"~ ExecStart={options['desired']['binary']}",
        *changed,
        *([] if instance["enabled"] else ["+ the unit starts at boot"]),
        *(f"- {subject}" for subject in dropped),
        *(f"= {name} stays" for name in (*instance["drop_ins"], *options["timers"])),
    ]


def _change(key: str, old: t.Sequence[str], new: t.Sequence[str]) -> str:
    """Empty if the values are the same. Of two values for a key that is not a list, the last one counts."""
    if not _is_list(key) and old and new and old[-1] == new[-1] and set(old) <= set(new):
        return ""
    gone, added = (", ".join(one for one in first if one not in second) for first, second in ((old, new), (new, old)))
    if gone and added:
        return f"~ {key}={gone} -> {added}"
    return f"- {key}={gone}" if gone else f"+ {key}={added}" if added else ""


def _is_list(key: str) -> bool:
    return bool(DEPENDENCY.fullmatch(key)) or key.startswith(("Assert", "Exec", "Environment"))


def _values(directives: t.Iterable[t.Sequence[str]]) -> _Values:
    found: _Values = {}
    for one in map(Directive._make, directives):
        found.setdefault(one[:2], []).extend(one.value.split() if DEPENDENCY.fullmatch(one.key) else [one.value])
    return found


def _losses(options: Options, unit: str) -> list[Loss]:
    instance = options["instance"]
    found = [*map(Loss._make, instance["losses"]), *_lost_flags(options), *_lost_directives(options, unit)]
    pending = changed_settings(instance["settings"], instance["next_settings"] or instance["settings"])
    if pending:
        subject = f"the changes to {', '.join(pending)} that were made since etcd started"
        found.append(Loss(subject, "Apply them with quorum.etcd.restart first."))
    for kind in KINDS.values():
        variable = kind.variable
        if variable in instance["schedule"] and not options.get(variable) and variable not in options["explicit"]:
            found.append(Loss(f"the {kind.title}", f"Set etcd_cluster_{variable}."))
    return found


def _lost_directives(options: Options, unit: str) -> t.Iterator[Loss]:
    """A directive that the inventory changes is not lost."""
    instance, settings = options["instance"], options["unit_settings"]
    new = _values(directives_of(unit))
    given = {*settings, *(key for section in settings.values() if isinstance(section, dict) for key in section)}
    step = "Add the directives to etcd_cluster_unit_settings."
    for (section, key), values in _values(instance["directives"]).items():
        lost = [one for one in values if one not in new.get((section, key), ()) and (key, one) not in IMPLIED]
        is_changed = key in given and not _is_list(key)
        if lost and not (is_changed or _HARMLESS.fullmatch(key) or OWNED.fullmatch(key) or section.startswith("X-")):
            yield Loss(f"{key}={', '.join(lost)}", step)
    variables = {name for line in new["Service", "Environment"] for name in assignments_of(line)}
    yield from (Loss(f"the variable {name}", step) for name in instance["variables"] if name not in variables)
    keys = {*instance["drop_in_keys"], *(key for _section, key, _value in instance["directives"])}
    for key in (key for key in _ALLOW_LISTS if key in keys and options["sandbox"]):
        yield Loss(f"a part of {key}, which the role's sandbox extends", "Set etcd_cluster_sandbox to false.")


def _lost_flags(options: Options) -> t.Iterator[Loss]:
    """A setting that the inventory changes, even to null, is not lost."""
    wanted = options["desired"]["settings"]
    listed = {flags.newest_name(flags.flag_name(name)) for name in wanted}
    features = {*features_of(wanted), *(flags.BECAME_FEATURE.get(name) for name in listed)}
    significant = (*_SIGNIFICANT, *(_SEPARATE_CERTIFICATES if options["desired"]["host_certificates"] else ()))

    def is_dropped(name: str, value: str) -> bool:
        if name == "data-dir":
            return value != normal_path(options["data_dir"])
        if features_of({name: value}):
            return wanted.get(name, "") is not None and not features.issuperset(features_of({name: value}))
        is_reserved = name in RESERVED_FLAGS or name.endswith("client-cert-auth")
        return flags.newest_name(name) not in listed and (not is_reserved or (name in significant and value != "false"))

    step = "Add the settings to the inventory. To drop one on purpose, set it to null in etcd_cluster_settings."
    settings = sorted(options["instance"]["settings"].items())
    return (Loss(f"{name}={value}", step) for name, value in settings if is_dropped(name, value))
