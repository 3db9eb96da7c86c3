# Copyright (c) 2026, the quorum.etcd founders
# GNU General Public License v3.0 or later (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""The type of a mount."""

import typing as t


class Mount(t.NamedTuple):
    """A mount: the directory `root` of the file system on `device` appears at `point`."""

    device: str
    root: str
    point: str
    file_system: str = ""
