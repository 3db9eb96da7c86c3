# Copyright (c) 2026, the quorum.etcd founders
# GNU General Public License v3.0 or later (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Finds a client's passwords and keys, which the output of its commands must not show."""

from __future__ import annotations

import contextlib
import json
import re
import typing as t

from ..._core.config.client_config import ENVIRONMENT_FILE, KEY_FILE
from ..host.file_facts import read_text_if_exists

_PASSWORD = re.compile(r'(?m)^ETCDCTL_PASSWORD="(.*)"$')


def secret_texts(directory: str, new_files: t.Mapping[str, str]) -> set[str]:
    """Returns the secrets in the client's installed files and in their new texts, which are by file name."""
    texts = list(new_files.items())
    for name in (KEY_FILE, ENVIRONMENT_FILE):
        with contextlib.suppress(OSError):
            texts.append((name, read_text_if_exists(f"{directory}/{name}") or ""))
    secrets: set[str] = set()
    for name, text in texts:
        if name == KEY_FILE:
            # A command may print only some of the lines, or join them.
            secrets.update(line.strip() for line in text.splitlines() if not line.startswith("-----"))
        for escaped in _PASSWORD.findall(text):
            password = re.sub(r"\\(.)", r"\1", escaped)
            in_yaml = json.dumps(password, ensure_ascii=False)[1:-1]
            # A shell joins the words of an unquoted variable with single spaces.
            secrets.update((password, escaped, in_yaml, " ".join(password.split())))
    return secrets - {""}
