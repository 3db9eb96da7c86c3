# Copyright (c) 2026, the quorum.etcd founders
# GNU General Public License v3.0 or later (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""The backup copies that leave the cluster: in the controller's directory, or uploaded off-site."""

from __future__ import annotations

from collections.abc import Iterator, Mapping

from .probe import ENCRYPTED, PLAIN

Copies = Mapping[str, Mapping[str, str]]
"""The kind of each copy (PLAIN or ENCRYPTED), by source and path. A source is a host or a controller's directory."""


class Encryption:
    """A tracker that infers from the backup copies alone whether the cluster encrypts its backups."""

    def __init__(self) -> None:
        self.sources: set[str] = set()
        """The sources that have made an encrypted copy since the operator last ended encryption."""

    def end(self) -> None:
        """Records that the operator has turned encryption off."""
        self.sources.clear()

    def record(self, before: Copies, after: Copies, has_recipients: bool) -> Iterator[tuple[str, str]]:
        """Yields a violation for each new plain copy, if the inventory or a source in `after` encrypts."""
        must_encrypt = has_recipients or bool(self.sources & after.keys())
        for source, copies in after.items():
            for path, kind in sorted(copies.items() - before[source].items()):
                if kind == ENCRYPTED:
                    self.sources.add(source)
                if kind == PLAIN and must_encrypt:
                    yield "encryption", f"{source} has made the plain copy {path}"
