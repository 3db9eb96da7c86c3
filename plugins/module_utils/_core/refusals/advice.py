# Copyright (c) 2026, the quorum.etcd founders
# GNU General Public License v3.0 or later (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Text whose wording depends on who runs into it: a module's user, or a playbook's on a managed or foreign cluster."""

from __future__ import annotations

import typing as t

from .remedy import Command, Remedies, Remedy, concatenated, printed, remedy_data, remedy_of

MODULE = "module"
PLAYBOOK = "playbook"
FOREIGN = "foreign"
CONTEXTS = (MODULE, PLAYBOOK, FOREIGN)

# The environment variable in which the role's actions pass the context to a module.
CONTEXT_VARIABLE = "QUORUM_ETCD_CONTEXT"
# Set if the role only asks what a module would do. The warnings of its plan would be about a change that is not made.
PROBE_VARIABLE = "QUORUM_ETCD_PROBE"
# Set if further membership changes of the same plan follow the module's.
INTERIM_VARIABLE = "QUORUM_ETCD_INTERIM"
# The private key beside `next_step` in the results that the role gets.
REMEDIES = "_remedies"


class Advice:
    """The remedies for each context. Missing ones are those of the previous context.

    `+`, `advise` and `joined` combine text within a remedy, and `in_order` and `either` list several remedies. It has
    no wording of its own, so formatting it is an error.
    """

    def __init__(self, module: Content, playbook: Content | None = None, foreign: Content | None = None) -> None:
        playbook = module if playbook is None else playbook
        foreign = playbook if foreign is None else foreign
        contents = zip(CONTEXTS, (module, playbook, foreign))
        self.remedies: dict[str, Remedies] = {context: remedies_of(content, context) for context, content in contents}

    @property
    def wordings(self) -> dict[str, str]:
        return {context: printed(remedies) for context, remedies in self.remedies.items()}

    def __add__(self, other: Text) -> Advice:
        return joined("", (self, other))

    def __radd__(self, other: str) -> Advice:
        return joined("", (other, self))

    def __eq__(self, other: object) -> bool:
        return isinstance(other, Advice) and self.remedies == other.remedies

    def __hash__(self) -> int:
        return hash(tuple(self.remedies.values()))

    def __repr__(self) -> str:
        return f"Advice{tuple(self.wordings.values())}"

    def __str__(self) -> str:
        raise TypeError(f"{self!r} needs a context")


Text = t.Union[str, Advice]
Content = t.Union[Text, Command, Remedies]


def remedies_of(content: Content, context: str) -> Remedies:
    if isinstance(content, Advice):
        return content.remedies[context]
    if isinstance(content, (str, Command)):
        return (Remedy((content,)),) if content else ()
    return content


def commands_of(text: Text, context: str) -> list[Command]:
    return [command for remedy in remedies_of(text, context) for command in remedy.commands]


def wording(text: Text, context: str) -> str:
    return printed(text.remedies[context]) if isinstance(text, Advice) else text


def advise(template: str, *values: Content) -> Advice:
    """Fills the `{}` fields of a literal template."""
    first, *literals = template.split("{}")
    contents: list[Content] = [first]
    for index, literal in enumerate(literals):
        contents += [values[index], literal]
    return joined("", contents)


def joined(separator: str, contents: t.Iterable[Content]) -> Advice:
    """Concatenates texts. Leaves out a text in the contexts in which it is empty."""
    contents = tuple(contents)
    return Advice(*(_joined_in(context, separator, contents) for context in CONTEXTS))


def _joined_in(context: str, separator: str, contents: t.Iterable[Content]) -> Remedies:
    result: Remedies = ()
    for content in contents:
        remedies = remedies_of(content, context)
        if result and remedies and separator:
            result = concatenated(result, remedies_of(separator, context))
        result = concatenated(result, remedies)
    return result


def in_order(*steps: Content) -> Advice:
    """Lists the remedies of these steps, without repeats. Each can be dropped alone."""
    return Advice(*(_listed_in(context, steps) for context in CONTEXTS))


def _listed_in(context: str, steps: t.Iterable[Content]) -> Remedies:
    distinct = dict.fromkeys(remedies_of(step, context) for step in steps)
    return tuple(remedy for remedies in distinct for remedy in remedies)


def either(*steps: Content) -> Advice:
    """Like `in_order`, for sentences that are printed as one: "Start it, or remove it."."""
    lists = []
    for context in CONTEXTS:
        remedies = _listed_in(context, steps)
        alternatives = [remedy._replace(is_alternative=True) for remedy in remedies[1:]]
        lists.append((*remedies[:1], *alternatives))
    return Advice(*lists)


def worded(data: t.Any, context: str, keeps_remedies: bool = False) -> t.Any:
    """Returns a result with each Advice replaced by its wording. Parts without any are returned as they are.

    `keeps_remedies` adds the remedies of each `next_step`, for a result that the role reads with `next_step_in`.
    """
    if not _has_advice(data):
        return data
    if isinstance(data, (list, tuple)):
        return [worded(item, context, keeps_remedies) for item in data]
    if not isinstance(data, dict):
        return wording(data, context)
    result = {key: worded(value, context, keeps_remedies) for key, value in data.items()}
    if keeps_remedies and isinstance(data.get("next_step"), Advice):
        result[REMEDIES] = [remedy_data(remedy) for remedy in remedies_of(data["next_step"], context)]
    return result


def next_step_in(reason: t.Mapping[str, t.Any]) -> Text:
    """Returns the next step of a refusal, an error or a finding in a result, with its remedies."""
    if REMEDIES in reason:
        return Advice(tuple(map(remedy_of, reason[REMEDIES])))
    return t.cast(Text, reason.get("next_step", ""))


def _has_advice(data: object) -> bool:
    values = data.values() if isinstance(data, dict) else data if isinstance(data, (list, tuple)) else ()
    return isinstance(data, Advice) or any(map(_has_advice, values))
