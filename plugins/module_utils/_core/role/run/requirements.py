# Copyright (c) 2026, the quorum.etcd founders
# GNU General Public License v3.0 or later (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""The versions of ansible-core and Python that the collection supports."""

from __future__ import annotations

import re

from ...refusals import refusal as codes
from ...refusals.refusal import Refusal

OLDEST_ANSIBLE_CORE = "2.14"
NEWEST_ANSIBLE_CORE = "2.22"
OLDEST_HOST_PYTHON = "3.8"


def check_ansible_core(version: str) -> Refusal | None:
    """Refuses an ansible-core that is too old for the action plugins."""
    if _major_and_minor(version) >= _major_and_minor(OLDEST_ANSIBLE_CORE):
        return None
    return Refusal(
        codes.ANSIBLE_UNSUPPORTED,
        f"quorum.etcd needs ansible-core {OLDEST_ANSIBLE_CORE} or newer, but this is {version}",
        "With Python 3.9 or newer, run python3 -m venv ~/ansible && ~/ansible/bin/pip install ansible-core, and use "
        "~/ansible/bin/ansible-playbook. Debian 12, Ubuntu 24.04 and RHEL 9 have a suitable ansible-core package.",
    )


def ansible_core_warnings(version: str) -> list[str]:
    """Returns a warning if ansible-core is newer than the tested versions, because the role uses its private API."""
    if _major_and_minor(version) <= _major_and_minor(NEWEST_ANSIBLE_CORE):
        return []
    warning = (
        f"quorum.etcd is tested with ansible-core {OLDEST_ANSIBLE_CORE} to {NEWEST_ANSIBLE_CORE}, but this is "
        f"{version}. The role uses internals of Ansible that may have changed. Update the collection, or use "
        f"ansible-core {NEWEST_ANSIBLE_CORE}."
    )
    return [warning]


def check_host_python(host: str, interpreter: str, version: str) -> Refusal | None:
    """Refuses a Python that is too old for the modules, although an old ansible-core supports it."""
    if _major_and_minor(version) >= _major_and_minor(OLDEST_HOST_PYTHON):
        return None
    return Refusal(
        codes.PYTHON_UNSUPPORTED,
        f"quorum.etcd needs Python {OLDEST_HOST_PYTHON} or newer, but {interpreter} on {host} is Python {version}",
        f"Install a newer Python on {host}, and set ansible_python_interpreter to its path.",
    )


def _major_and_minor(version: str) -> list[int]:
    numbers = re.findall(r"\d+", version)
    return [int(number) for number in numbers[:2]]
