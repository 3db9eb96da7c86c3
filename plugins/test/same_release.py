# Copyright (c) 2026, the quorum.etcd founders
# GNU General Public License v3.0 or later (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later

from __future__ import annotations

DOCUMENTATION = r"""
name: same_release
short_description: "Internal: Test whether a version string matches an etcd version"
version_added: 0.1.0
deprecated:
  removed_in: 10.0.0
  why: The role no longer uses it.
  alternative: Use P(ansible.builtin.version#test).
author:
  - The quorum.etcd founders (@quorum-etcd)
description:
  - Compares etcd versions, ignoring vendor and distribution suffixes. For example, C(3.5.21+vendor) matches 3.5.21.
  - A pre-release such as C(3.6.0-rc.1) does not match 3.6.0.
extends_documentation_fragment:
  - quorum.etcd._building_block
options:
  _input:
    description:
      - The version reported by a binary or member. V(null) does not match any version.
    type: str
    required: true
  release:
    description:
      - The expected version, for example V(3.5.21).
    type: str
    required: true
"""

EXAMPLES = r"""
- name: Read the installed etcd version
  quorum.etcd.etcd_host_info:
    name: n1
    peer_urls: [https://10.0.0.1:2380]
    data_dir: /var/lib/etcd
  register: found

- name: Fail if a different version is installed
  ansible.builtin.fail:
    msg: The installed version is etcd {{ found.version }}.
  when: found.version is not quorum.etcd.same_release('3.5.21')
"""

RETURN = r"""
_value:
  description: Whether the versions match.
  type: bool
"""

import typing as t


def same_release(version: str | None, release: str) -> bool:
    """Returns whether an etcd version is the given release, ignoring a vendor suffix."""
    # Imported lazily, because every Ansible worker loads test plugins again.
    from ansible_collections.quorum.etcd.plugins.module_utils._core.state import versions

    return versions.is_same_release(str(version or ""), str(release))


class TestModule:
    def tests(self) -> dict[str, t.Callable[..., bool]]:
        return {"same_release": same_release}
