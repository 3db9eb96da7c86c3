# Copyright (c) 2026, the quorum.etcd founders
# GNU General Public License v3.0 or later (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""The user's command that copies a backup off-site. It gets one file at a time."""

from __future__ import annotations

import json
import re
import typing as t

from .converters import ConversionError, command

# The subcommands that copy one file, and delete nothing.
_COPY = {"rclone": ["copy"], "aws": ["s3", "cp"], "gsutil": ["cp"], "rsync": [], "scp": [], "cp": []}
_DESTINATION = re.compile(r"(/|(s3|gs)://|[\w.@-]+:(?!//))[\w./-]*")


def convert(value: t.Any) -> list[str]:
    """Converts a list, or its JSON text, to the arguments of an off-site command."""
    arguments = command(value)
    problem = problem_of(arguments)
    if problem:
        raise ConversionError(problem)
    return arguments


def problem_of(arguments: t.Sequence[str]) -> str:
    """Returns why a command is not one for a single file, and what to use instead; empty if it is one, or is empty."""
    if any("{directory}" in word for word in arguments):
        cause = "It has {directory}, which is not supported"
    elif arguments and not any("{path}" in word for word in arguments):
        cause = "It lacks {path}, the file to upload"
    else:
        return ""
    return (
        f"{cause}: a copy of the whole directory can upload plain backups, or delete the off-site ones. "
        f"Use {json.dumps(_for_one_file(arguments))}, with any options that the program needs to connect."
    )


def _for_one_file(arguments: t.Sequence[str]) -> list[str]:
    """Returns a command that uploads `{path}` instead. It has no argument of the user's that could be a secret."""
    program = arguments[0]
    subcommand = _COPY.get(program.rpartition("/")[2])
    if subcommand is None:
        return [program, "...", "{path}", "..."]
    followers = (after for word, after in zip(arguments, arguments[1:]) if "{directory}" in word)
    destination = next(followers, "")
    if not _DESTINATION.fullmatch(destination):
        destination = "DESTINATION"
    return [program, *subcommand, "{path}", destination if destination.endswith((":", "/")) else f"{destination}/"]
