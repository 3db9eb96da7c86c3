# Copyright (c) 2026, the quorum.etcd founders
# GNU General Public License v3.0 or later (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later

from __future__ import annotations

DOCUMENTATION = r"""
name: backup_program
short_description: The program that takes backups on a host by itself
version_added: 0.1.0
author:
  - The quorum.etcd founders (@quorum-etcd)
description:
  - Makes one file of those parts of this collection that take and verify a snapshot. The file is a zip application,
    which Python 3.8 or newer runs without anything else.
  - The role P(quorum.etcd.etcd_cluster#role) installs it on the hosts if C(etcd_cluster_backup_schedule) is set.
  - The same parts always make the same file.
seealso:
  - module: quorum.etcd.etcd_host_files
"""

EXAMPLES = r"""
- name: Install the program
  quorum.etcd.etcd_host_files:
    files:
      - path: /etc/etcd/backup.pyz
        program: "{{ lookup('quorum.etcd.backup_program') }}"
"""

RETURN = r"""
_raw:
  description: The file, encoded with Base64.
  type: list
  elements: str
"""

import base64
import io
import re
import typing as t
import zipfile
from pathlib import Path, PurePosixPath

from ansible.plugins.lookup import LookupBase

PARTS = Path(__file__).resolve().parents[1] / "module_utils"
ENTRY = "_module.scheduled_backup"
PACKAGE = "quorum_etcd"
MAIN = f"""\
# Made by the collection quorum.etcd, of its own parts.
import sys

from {PACKAGE}.{ENTRY} import main

raise SystemExit(main(sys.argv[1:]))
"""
# What is imported for types alone is not needed on a host.
FOR_TYPES = re.compile(r"^if t\.TYPE_CHECKING:\n(?:(?: +.*)?\n)+", re.MULTILINE)
IMPORT = re.compile(r"^ *from (\.+)([\w.]*) import ([\w, ]+|\([^)]*\))", re.MULTILINE)


def needed(name: str) -> dict[str, str]:
    """The text of a part, and of all that it imports of ours, by their names below PARTS."""
    found: dict[str, str] = {}
    missing = [name]
    while missing:
        one = missing.pop()
        if one not in found and _file_of(one).is_file():
            found[one] = _file_of(one).read_text("utf-8")
            missing += _imports(one, found[one])
    return found


def _file_of(name: str) -> Path:
    return PARTS / f"{name.replace('.', '/')}.py"


def _imports(name: str, text: str) -> t.Iterator[str]:
    """What may be a part: `from .model import Member` names one before `import`, `from . import model` after it."""
    for dots, module, names in IMPORT.findall(FOR_TYPES.sub("", text)):
        package = [*name.split(".")[: -len(dots)], *filter(None, [module])]
        yield ".".join(package)
        yield from (".".join([*package, one]) for one in re.findall(r"\w+", names))


def program() -> bytes:
    """Not compressed, since not every zlib makes the same of a text."""
    parts = needed(ENTRY)
    folders = {str(PACKAGE / folder) for name in parts for folder in PurePosixPath(*name.split(".")).parents}
    files = {
        "__main__.py": MAIN,
        **{f"{folder}/__init__.py": "" for folder in folders},
        **{f"{PACKAGE}/{name.replace('.', '/')}.py": text for name, text in parts.items()},
    }
    made = io.BytesIO()
    with zipfile.ZipFile(made, "w") as archive:
        for path in sorted(files):
            archive.writestr(zipfile.ZipInfo(path), files[path])
    return made.getvalue()


class LookupModule(LookupBase):  # type: ignore[misc]
    """Ansible's way of finding the lookup."""

    def run(self, _terms: list[t.Any], _variables: t.Any = None, **_options: t.Any) -> list[str]:
        return [base64.b64encode(program()).decode("ascii")]
