# Copyright (c) 2026, the quorum.etcd founders
# GNU General Public License v3.0 or later (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Finds the files that a host's off-site command needs, and refuses a host that lacks them."""

from __future__ import annotations

import re
import typing as t

from ..refusals import refusal as codes
from ..refusals import terms
from ..refusals.advice import advise
from ..refusals.refusal import Refusal

_CONFIG_OPTION = re.compile(r"--config(?:-?file)?=(/[^{]*)")
# The paths in their arguments are in another file system, or are read by another user.
_LAUNCHERS = ("ssh", "docker", "podman", "nerdctl", "chroot", "nsenter", "sudo")


def required_files(command: t.Sequence[str]) -> list[str]:
    """Returns the command's program, followed by its configuration files. Its other arguments may be secret."""
    if command[0].rpartition("/")[2] in _LAUNCHERS:
        return [command[0]]
    joined = (f"{option}={value}" for option, value in zip(command, command[1:]) if "=" not in option)
    matches = map(_CONFIG_OPTION.fullmatch, (*command[1:], *joined))
    # For rclone, that name means no file.
    return [command[0], *(match[1] for match in matches if match and not match[1].endswith("/notfound"))]


def unusable(host: str, problem: str, user: str, group: str) -> Refusal:
    return Refusal(
        codes.OFFSITE_UNUSABLE,
        f"the off-site command cannot run on {host}: {problem}",
        advise(
            "Install the program and its configuration for the user {}. On a new host, create the system group {} "
            "first, and let it read the configuration. To continue with failing uploads, use {}.",
            user,
            group,
            terms.accept(codes.OFFSITE_UNUSABLE),
        ),
    )
