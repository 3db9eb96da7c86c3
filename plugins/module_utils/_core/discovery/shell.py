# Copyright (c) 2026, the quorum.etcd founders
# GNU General Public License v3.0 or later (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Splits and expands simple shell commands. Any other syntax raises NotUnderstood."""

from __future__ import annotations

import re
import typing as t

from .files import NotUnderstood

# Stands for text that is known only at run time, such as the output of a command.
COMPUTED = "\0"
# Separates the fields of an unquoted expansion.
_SEPARATOR = "\1"
_SUBSTITUTION = r"\$\([^()]*\)|`[^`]*`"
_PART = re.compile(rf"""'[^']*'|"(?:{_SUBSTITUTION}|[^"\\]|\\.)*"|\\.|(?:{_SUBSTITUTION}|[^\s'"\\|&;<>()`])+""", re.S)
_TOKEN = re.compile(rf"[ \t]+|#[^\n]*|(?P<end>\n|;|&&)|(?P<word>(?:{_PART.pattern})+)|(?P<other>.)", re.S)
_EXPANSION = re.compile(rf"""\\([\\"$`])|\$(\w+)|\$\{{(\w+)(?::-([^}}$]*))?\}}|{_SUBSTITUTION}|\$.""")


def commands_of(script: str) -> list[list[str]]:
    """The words of each command, with their quotes."""
    commands: list[list[str]] = [[]]
    for token in _TOKEN.finditer(script.replace("\\\n", "")):
        if token["other"]:
            raise NotUnderstood(f"its command or script has the shell syntax '{token['other']}'")
        if token["end"]:
            commands.append([])
        elif token["word"]:
            commands[-1].append(token["word"])
    return [words for words in commands if words]


def value_of(word: str, variables: t.Mapping[str, str]) -> str:
    """The expansion of a word as the value of an assignment."""
    return _expand(word, variables).replace(_SEPARATOR, " ")


def fields_of(word: str, variables: t.Mapping[str, str], arguments: t.Sequence[str]) -> list[str]:
    """The expansion of a word of a command. `arguments` are those of the script."""
    if word.strip('"') in ("$@", "${@}", "$*"):
        return list(arguments)
    # Such as $DAEMON_ARGS. Any other undefined variable may be one that systemd or the shell sets.
    if re.fullmatch(r"\$\{?\w+\}?", word) and word.strip("${}") not in variables:
        return []
    text = _expand(word, variables)
    return [field for field in text.split(_SEPARATOR) if field] or ([""] if word[0] in "'\"" else [])


def _expand(word: str, variables: t.Mapping[str, str]) -> str:
    def expansion(found: t.Match[str]) -> str:
        value = variables.get(found[2] or found[3] or "")
        if found[4] is not None:
            return value or found[4]
        return found[1] or (COMPUTED if value is None else value)

    def part(found: t.Match[str]) -> str:
        text = found[0]
        if text[0] == "'":
            return text[1:-1]
        if text[0] == "\\":
            return text[1]
        if text[0] == '"':
            return _EXPANSION.sub(expansion, text[1:-1])
        return re.sub(r"\s+", _SEPARATOR, _EXPANSION.sub(expansion, text))

    return _PART.sub(part, word)
