# Copyright (c) 2026, the quorum.etcd founders
# GNU General Public License v3.0 or later (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
# Note that this module util is **PRIVATE** to the collection. It can have breaking changes at any time.
# Do not use this from other collections or standalone plugins/modules!
"""Where programs are looked up on a host."""

from __future__ import annotations

import os

# sudo's secure_path omits /usr/local on RHEL, and a user's PATH omits sbin on Debian.
_DIRECTORIES = ("/usr/local/sbin", "/usr/local/bin", "/usr/sbin", "/usr/bin", "/sbin", "/bin", "/opt/bin", "/snap/bin")


def search_path() -> str:
    """PATH, followed by the usual directories that it lacks."""
    return os.pathsep.join(dict.fromkeys(filter(None, (*os.get_exec_path(), *_DIRECTORIES))))
