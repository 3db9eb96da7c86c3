# Copyright (c) 2026, the quorum.etcd founders
# GNU General Public License v3.0 or later (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""The structure of advice: a next step is a list of remedies, of which the operator takes the first that applies."""

from __future__ import annotations

import typing as t

# The actions that are not playbooks.
RERUN = "rerun"  # run the refused playbook again, with more variables
WAIT = "wait"  # resolve another finding first
START = "start"
STOP = "stop"
FIRST_START = "first_start"
PROMOTE = "promote"
ADD = "add"
REMOVE = "remove"
REBUILD = "rebuild"
DISARM = "disarm"
DEFRAGMENT = "defragment"
CANCEL_DOWNGRADE = "cancel_downgrade"
BRING_BACK = "bring_back"
ADD_HOST = "add_host"
DROP_HOST = "drop_host"
REPLACE_HOSTS = "replace_hosts"
SET_NAME = "set_name"


class Command(t.NamedTuple):
    """A playbook run or a manual action that advice asks the operator to carry out.

    text: how it is printed.
    action: the name of a playbook, or one of this module's constants, such as RERUN or START.
    targets: the members or hosts that it acts on, unless it acts on the whole group.
    variables: role variables without their prefix, and their values.
    discards: whether it discards data or a member.
    """

    text: str
    action: str
    targets: tuple[str, ...] = ()
    variables: tuple[tuple[str, str], ...] = ()
    discards: bool = False


Part = t.Union[str, Command]


class Remedy(t.NamedTuple):
    """One way to resolve a problem: sentences that are kept or dropped together, with commands to run in order.

    With `is_alternative`, the text continues the last sentence of the previous remedy with "or".
    """

    parts: tuple[Part, ...]
    is_alternative: bool = False

    @property
    def commands(self) -> list[Command]:
        return [part for part in self.parts if isinstance(part, Command)]

    @property
    def discards(self) -> bool:
        """Whether following this remedy discards data or a member."""
        return any(command.discards for command in self.commands)

    @property
    def text(self) -> str:
        return "".join(part.text if isinstance(part, Command) else part for part in self.parts)


Remedies = t.Tuple[Remedy, ...]


def format_remedies(remedies: t.Sequence[Remedy]) -> str:
    """Returns the remedies as one paragraph, in which alternatives are joined with `or`."""
    text = ""
    for remedy in remedies:
        if not text:
            text = remedy.text
        elif remedy.is_alternative:
            text = f"{text.rstrip('.')}, or {remedy.text[0].lower()}{remedy.text[1:]}"
        else:
            text = f"{text} {remedy.text}"
    return text


def concatenate_remedies(first: Remedies, second: Remedies) -> Remedies:
    """Concatenates two pieces of advice, merging the last remedy of `first` with the first remedy of `second`."""
    if not (first and second):
        return first or second
    *before, end = first[-1].parts
    start, *after = second[0].parts
    if isinstance(end, str) and isinstance(start, str):
        middle: list[Part] = [end + start]
    else:
        middle = [end, start]
    merged = Remedy((*before, *middle, *after), first[-1].is_alternative)
    return (*first[:-1], merged, *second[1:])


def drop_remedies(remedies: t.Sequence[Remedy], is_dropped: t.Callable[[Remedy], bool]) -> Remedies:
    """Returns the remedies for which `is_dropped` is false.

    If the start of an "A, or B" sentence is dropped, the first remaining alternative begins the sentence.
    """
    kept = []
    begins_sentence = True
    for remedy in remedies:
        begins_sentence = begins_sentence or not remedy.is_alternative
        if not is_dropped(remedy):
            kept.append(remedy._replace(is_alternative=not begins_sentence))
            begins_sentence = False
    return tuple(kept)


def sentences_of(remedies: t.Sequence[Remedy]) -> list[Remedies]:
    """Groups the remedies into sentences: each has a first choice, followed by its alternatives."""
    sentences: list[Remedies] = []
    for remedy in remedies:
        if remedy.is_alternative and sentences:
            sentences[-1] += (remedy,)
        else:
            sentences.append((remedy,))
    return sentences


def remedy_data(remedy: Remedy) -> dict[str, t.Any]:
    """Converts a remedy to JSON."""
    parts = [_command_data(part) if isinstance(part, Command) else part for part in remedy.parts]
    return {"parts": parts, "is_alternative": remedy.is_alternative}


def _command_data(command: Command) -> dict[str, t.Any]:
    return {**command._asdict(), "targets": list(command.targets), "variables": list(map(list, command.variables))}


def remedy_of(data: t.Mapping[str, t.Any]) -> Remedy:
    """Parses a remedy from the JSON form that `remedy_data` returns."""
    parts = tuple(part if isinstance(part, str) else _command_of(part) for part in data["parts"])
    return Remedy(parts, data["is_alternative"])


def _command_of(data: t.Mapping[str, t.Any]) -> Command:
    """Parses a command from the JSON form that `_command_data` returns."""
    variables = tuple((name, value) for name, value in data["variables"])
    return Command(data["text"], data["action"], tuple(data["targets"]), variables, data["discards"])
