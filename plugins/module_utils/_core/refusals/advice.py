# Copyright (c) 2026, the quorum.etcd founders
# GNU General Public License v3.0 or later (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Advice to the operator, whose wording depends on the context of the run.

The contexts are a module in the user's own task (MODULE), a playbook of the collection (PLAYBOOK), and such a playbook
on a cluster that another tool manages (FOREIGN).
"""

from __future__ import annotations

import typing as t

from .remedy import Command, Remedies, Remedy, concatenate_remedies, format_remedies, remedy_data, remedy_of

MODULE = "module"
PLAYBOOK = "playbook"
FOREIGN = "foreign"
CONTEXTS = (MODULE, PLAYBOOK, FOREIGN)

# The private key beside `next_step` in the results that the role gets.
REMEDIES = "_remedies"


class Advice:
    """Text for the operator in three wordings: for a module, a playbook, and a playbook on another tool's cluster.

    An omitted wording defaults to the previous argument. Each is stored as a list of remedies. `+`, `advise` and
    `join_advice` combine text within a remedy, and `in_order` and `either` list several remedies. Formatting an Advice
    as a string is an error: use `wording` to select a context.
    """

    def __init__(self, module: Content, playbook: Content | None = None, foreign: Content | None = None) -> None:
        if playbook is None:
            playbook = module
        if foreign is None:
            foreign = playbook
        contents = zip(CONTEXTS, (module, playbook, foreign))
        self.remedies: dict[str, Remedies] = {context: remedies_of(content, context) for context, content in contents}

    @property
    def wordings(self) -> dict[str, str]:
        """The printed text of the advice, keyed by context."""
        return {context: format_remedies(remedies) for context, remedies in self.remedies.items()}

    def __add__(self, other: Text) -> Advice:
        return join_advice("", (self, other))

    def __radd__(self, other: str) -> Advice:
        return join_advice("", (other, self))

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
    """Converts any form of advice to its remedies in one context. A nonempty string or a command is one remedy."""
    if isinstance(content, Advice):
        return content.remedies[context]
    if not isinstance(content, (str, Command)):
        return content
    if not content:
        return ()
    return (Remedy((content,)),)


def commands_of(text: Text, context: str) -> list[Command]:
    """Returns the commands that a next step tells the operator to run in this context."""
    commands = []
    for remedy in remedies_of(text, context):
        commands.extend(remedy.commands)
    return commands


def wording(text: Text, context: str) -> str:
    """Returns the text of an Advice for one of CONTEXTS. A plain string is returned unchanged."""
    if isinstance(text, Advice):
        return format_remedies(text.remedies[context])
    return text


def advise(template: str, *values: Content) -> Advice:
    """Fills the `{}` fields of a literal template like `str.format`, with values whose wording may vary by context."""
    first, *literals = template.split("{}")
    contents: list[Content] = [first]
    for index, literal in enumerate(literals):
        contents += [values[index], literal]
    return join_advice("", contents)


def join_advice(separator: str, contents: t.Iterable[Content]) -> Advice:
    """Joins pieces of advice like `str.join`, separately for each context. Skips a piece wherever it is empty."""
    contents = tuple(contents)
    return Advice(*(_join_for_context(context, separator, contents) for context in CONTEXTS))


def _join_for_context(context: str, separator: str, contents: t.Iterable[Content]) -> Remedies:
    """Joins the pieces of advice that are not empty in this context, with the separator between them."""
    result: Remedies = ()
    for content in contents:
        remedies = remedies_of(content, context)
        if result and remedies and separator:
            result = concatenate_remedies(result, remedies_of(separator, context))
        result = concatenate_remedies(result, remedies)
    return result


def in_order(*steps: Content) -> Advice:
    """Combines next steps into a list without repeats. Their remedies stay separate, so each can be dropped later."""
    return Advice(*(_distinct_remedies(context, steps) for context in CONTEXTS))


def _distinct_remedies(context: str, steps: t.Iterable[Content]) -> Remedies:
    """Returns the remedies that these next steps have in one context, skipping repeated steps."""
    distinct_steps = dict.fromkeys(remedies_of(step, context) for step in steps)
    remedies: Remedies = ()
    for step_remedies in distinct_steps:
        remedies += step_remedies
    return remedies


def either(*steps: Content) -> Advice:
    """Combines next steps into alternatives that are printed as one sentence, such as `Start it, or remove it`."""
    remedies_per_context = []
    for context in CONTEXTS:
        remedies = _distinct_remedies(context, steps)
        alternatives = [remedy._replace(is_alternative=True) for remedy in remedies[1:]]
        remedies_per_context.append((*remedies[:1], *alternatives))
    return Advice(*remedies_per_context)


def render_advice(data: t.Any, context: str, keeps_remedies: bool = False) -> t.Any:
    """Returns nested result data with each Advice replaced by its text for `context`. Other data is unchanged.

    `keeps_remedies` adds the structured form of each `next_step`, which the role reads with `next_step_in`.
    """
    if not _has_advice(data):
        return data
    if isinstance(data, (list, tuple)):
        return [render_advice(element, context, keeps_remedies) for element in data]
    if not isinstance(data, dict):
        return wording(data, context)
    result = {key: render_advice(value, context, keeps_remedies) for key, value in data.items()}
    if keeps_remedies and isinstance(data.get("next_step"), Advice):
        result[REMEDIES] = [remedy_data(remedy) for remedy in remedies_of(data["next_step"], context)]
    return result


def next_step_in(reason: t.Mapping[str, t.Any]) -> Text:
    """Returns the next step of a refusal, an error or a finding in a result, with its remedies."""
    if REMEDIES in reason:
        return Advice(tuple(map(remedy_of, reason[REMEDIES])))
    return t.cast(Text, reason.get("next_step", ""))


def _has_advice(data: object) -> bool:
    """Returns whether the value is an Advice, or contains one at any depth."""
    if isinstance(data, dict):
        return any(map(_has_advice, data.values()))
    if isinstance(data, (list, tuple)):
        return any(map(_has_advice, data))
    return isinstance(data, Advice)
