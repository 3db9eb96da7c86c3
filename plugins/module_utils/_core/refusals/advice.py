# Copyright (c) 2026, the quorum.etcd founders
# GNU General Public License v3.0 or later (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
# Note that this module util is **PRIVATE** to the collection. It can have breaking changes at any time.
# Do not use this from other collections or standalone plugins/modules!
"""Text whose wording depends on who runs into it: a module's user, or a playbook's on a managed or foreign cluster."""

from __future__ import annotations

import typing as t

MODULE = "module"
PLAYBOOK = "playbook"
FOREIGN = "foreign"
CONTEXTS = (MODULE, PLAYBOOK, FOREIGN)

# The environment variable in which the role's actions pass the context to a module.
CONTEXT_VARIABLE = "QUORUM_ETCD_CONTEXT"


class Advice:
    """One wording for each context. A missing one is that of the previous context.

    Combine it with other text by `+`, `advise` or `joined`. It has no wording of its own, so formatting it is an error.
    """

    def __init__(self, module: Text, playbook: Text | None = None, foreign: Text | None = None) -> None:
        playbook = module if playbook is None else playbook
        texts = (module, playbook, playbook if foreign is None else foreign)
        self.wordings: dict[str, str] = {context: wording(text, context) for context, text in zip(CONTEXTS, texts)}

    def __add__(self, other: Text) -> Advice:
        return joined("", (self, other))

    def __radd__(self, other: str) -> Advice:
        return joined("", (other, self))

    def __eq__(self, other: object) -> bool:
        return isinstance(other, Advice) and self.wordings == other.wordings

    def __hash__(self) -> int:
        return hash(tuple(self.wordings.values()))

    def __repr__(self) -> str:
        return f"Advice{tuple(self.wordings.values())}"

    def __str__(self) -> str:
        raise TypeError(f"{self!r} needs a context")


Text = t.Union[str, Advice]


def wording(text: Text, context: str) -> str:
    return text.wordings[context] if isinstance(text, Advice) else text


def advise(template: str, *values: Text) -> Advice:
    """Fills the `{}` fields of a literal template."""
    return Advice(*(template.format(*(wording(value, context) for value in values)) for context in CONTEXTS))


def joined(separator: str, texts: t.Iterable[Text]) -> Advice:
    """Leaves out a text in the contexts in which it is empty."""
    parts = tuple(texts)
    return Advice(*(separator.join(filter(None, (wording(one, context) for one in parts))) for context in CONTEXTS))


def worded(data: t.Any, context: str) -> t.Any:
    """A result with each Advice replaced by its wording. Parts without any are returned as they are."""
    if isinstance(data, dict):
        return {key: worded(value, context) for key, value in data.items()} if _has_advice(data) else data
    if isinstance(data, (list, tuple)):
        return [worded(one, context) for one in data] if _has_advice(data) else data
    return wording(data, context)


def _has_advice(data: object) -> bool:
    values = data.values() if isinstance(data, dict) else data if isinstance(data, (list, tuple)) else ()
    return isinstance(data, Advice) or any(map(_has_advice, values))
