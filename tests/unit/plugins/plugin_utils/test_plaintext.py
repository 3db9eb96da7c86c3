# Copyright (c) 2026, the quorum.etcd founders
# GNU General Public License v3.0 or later (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""The plaintext of a killed run is deleted, and that of a live one is not."""

from __future__ import annotations

import os
import socket
from pathlib import Path

from ansible_collections.quorum.etcd.plugins.plugin_utils import _plaintext

from tests.support.checkouts import make_checkout, staged_files


def test_leftovers(tmp_path, monkeypatch):
    (tmp_path / "own").mkdir()
    monkeypatch.setattr(_plaintext.constants, "DEFAULT_LOCAL_TMP", str(tmp_path / "own"))
    live = Path(_plaintext.new_directory())
    owners = {"reused": f"{os.getpid()}_0_{socket.gethostname()}", "remote": "1_1_other_host", "old": "1_1_other"}
    for name, owner in owners.items():
        (tmp_path / name / f"quorum-etcd-plaintext_{owner}").mkdir(parents=True)
    os.utime(next((tmp_path / "old").iterdir()), (0, 0))
    _plaintext.remove_leftovers()
    assert (sorted(path.parent.name for path in tmp_path.glob("*/*")), live.exists()) == (["own", "remote"], True)
    _plaintext.remove()
    assert not live.exists()


def test_git_stages_nothing_if_ansibles_temporary_directory_is_in_a_checkout(tmp_path, monkeypatch):
    monkeypatch.setattr(_plaintext.constants, "DEFAULT_LOCAL_TMP", str(make_checkout(tmp_path)))
    Path(_plaintext.new_directory(), "snapshot.db").touch()
    assert staged_files(tmp_path) == []
