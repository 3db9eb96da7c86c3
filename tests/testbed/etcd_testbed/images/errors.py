# Copyright (c) 2026, the quorum.etcd founders
# GNU General Public License v3.0 or later (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Image build errors."""

from __future__ import annotations

from ..backend import BackendAbsent, BackendUnavailable


class ImageError(BackendUnavailable):
    """An image cannot be built. The one-line message gives the cause and the fix."""

    def __init__(self, reason: str, next_step: str) -> None:
        super().__init__(f"{' '.join(reason.split())}; {next_step}")


class PieceMissing(ImageError, BackendAbsent):
    """A prerequisite is missing: a registry, a Debian mirror, or mmdebstrap."""
