# Copyright (c) 2026, the quorum.etcd founders
# GNU General Public License v3.0 or later (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""A host's files, in memory."""

from __future__ import annotations

import fnmatch

from ansible_collections.quorum.etcd.plugins.module_utils._core.discovery.files import NotUnderstood


class FakeFiles:
    """A content is a text, a parsed document, or PermissionError. Files in /private are not world-readable."""

    def __init__(self, contents):
        self.contents = contents

    def read(self, path):
        if self.contents.get(path) is PermissionError:
            raise NotUnderstood(f"{path} cannot be read")
        return self.contents.get(path)

    def script(self, path):
        return self.contents[path] if str(self.contents.get(path)).startswith("#!") else ""

    def load(self, path):
        return self.contents.get(path)

    def glob(self, pattern):
        return sorted(fnmatch.filter(self.contents, pattern))

    def is_executable(self, path):
        return path.startswith("/usr/bin/")

    def is_public(self, path):
        return not path.startswith("/private")

    def owner_of(self, _path):
        return 99

    def real_path(self, path):
        return path
