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
    """Splits a shell script into commands, and each command into words that still have their quotes."""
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
    """Expands a shell word as the value of an assignment, which is not split into fields."""
    return _expand(word, variables).replace(_SEPARATOR, " ")


def fields_of(word: str, variables: t.Mapping[str, str], arguments: t.Sequence[str]) -> list[str]:
    """Expands a word of a shell command, and splits it into fields. `arguments` are those of the script, for `$@`."""
    if word.strip('"') in ("$@", "${@}", "$*"):
        return list(arguments)
    # An undefined variable that is a whole word, such as $DAEMON_ARGS, is empty. Any other undefined variable may be
    # one that systemd or the shell sets.
    if re.fullmatch(r"\$\{?\w+\}?", word) and word.strip("${}") not in variables:
        return []
    fields = [field for field in _expand(word, variables).split(_SEPARATOR) if field]
    if not fields and word[0] in "'\"":
        # A quoted word is a field even if it is empty.
        return [""]
    return fields


def _expand(word: str, variables: t.Mapping[str, str]) -> str:
    """Removes the quotes of a shell word, and expands its variables.

    COMPUTED stands for text that is unknown until run time, and _SEPARATOR for unquoted whitespace.
    """

    def substitute(match: t.Match[str]) -> str:
        """Returns the text for an escape, `$NAME`, `${NAME}`, `${NAME:-default}` or a command substitution."""
        escaped_character, name, braced_name, default = match.groups()
        if escaped_character:
            return escaped_character
        value = variables.get(name or braced_name or "")
        if default is not None:
            return value or default
        if value is None:
            return COMPUTED
        return value

    def expand_part(match: t.Match[str]) -> str:
        """Returns the text for a single-quoted, escaped, double-quoted or unquoted part of a shell word."""
        text = match[0]
        if text[0] == "'":
            return text[1:-1]
        if text[0] == "\\":
            return text[1]
        if text[0] == '"':
            return _EXPANSION.sub(substitute, text[1:-1])
        return re.sub(r"\s+", _SEPARATOR, _EXPANSION.sub(substitute, text))

    return _PART.sub(expand_part, word)
