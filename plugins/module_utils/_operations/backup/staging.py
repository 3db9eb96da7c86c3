# Copyright (c) 2026, the quorum.etcd founders
# GNU General Public License v3.0 or later (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
# Note that this module util is **PRIVATE** to the collection. It can have breaking changes at any time.
# Do not use this from other collections or standalone plugins/modules!
"""The host's side of a snapshot's transfer through Ansible's temporary directory."""

from __future__ import annotations

import os

from .backups import remove_leftovers

# Their parent directory may be shared with other programs, as /tmp is.
_ANSIBLE_TMP_DIRS = "ansible-tmp-*"


def remove_abandoned(staging: str) -> None:
    """Removes what killed tasks have left beside the directory of this file."""
    remove_leftovers(os.path.join(os.path.dirname(os.path.dirname(staging)), _ANSIBLE_TMP_DIRS))


def give_to_owner(path: str, directory: str) -> None:
    """Ansible fetches a file as the owner of its directory, and not as root. Raises OSError."""
    if os.geteuid() == 0:
        owner = os.stat(directory)
        os.chown(path, owner.st_uid, owner.st_gid)
