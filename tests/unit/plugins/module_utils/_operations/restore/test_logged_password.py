# Copyright (c) 2026, the quorum.etcd founders
# GNU General Public License v3.0 or later (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""The root password after a replay that check mode cannot make."""

from __future__ import annotations

import base64

import pytest
from ansible_collections.quorum.etcd.plugins.module_utils._formats.wire_format import encode
from ansible_collections.quorum.etcd.plugins.module_utils._operations.restore.logged_password import match_after_writes
from ansible_collections.quorum.etcd.plugins.module_utils._operations.restore.root_password import cheap_hash

from tests.unit.plugins.module_utils._formats.database_tree import DatabaseTree


def setting(password, name="root", kind="user_change_password"):
    return {kind: {"name": name, "hash": base64.b64encode(cheap_hash(password))}}


def by(user, request):
    return {**request, "header": {"username": user}}


@pytest.mark.parametrize(
    ("stored", "requests", "expected"),
    [
        ("old", [], "neither"),
        ("old", [by("root", setting("new"))], "current"),
        ("new", [by("root", setting("other"))], "neither"),
        ("old", [by("root", setting("new")), by("root", setting("previous"))], "previous"),
        ("old", [by("root", {"user_change_password": {"name": "root", "password": "new"}})], "current"),
        ("new", [by("app", setting("other", "app"))], "current"),
        ("new", [by("app", setting("other"))], "unverifiable"),
        ("new", [by("root", setting("other", kind="user_add"))], "current"),
        ("new", [by("root", {"user_delete": {"name": "root"}})], "current"),
        ("old", [by("root", {"disable": b""})], "disabled"),
        (None, [{"enable": b""}, setting("other")], "disabled"),
        (None, [setting("other", kind="user_add"), {"enable": b""}], "neither"),
        (None, [setting("old", kind="user_add"), {"user_delete": {"name": "root"}}, {"enable": b""}], "disabled"),
    ],
)
def test_last_allowed_change_decides(tmp_path, stored, requests, expected):
    buckets = {"auth": [], "authUsers": []}
    if stored:
        root = encode("User", {"password": cheap_hash(stored)})
        buckets = {"auth": [(b"authEnabled", b"\1")], "authUsers": [(b"root", root)]}
    (tmp_path / "db").write_bytes(DatabaseTree(buckets).content)
    writes = ({"Data": encode("LoggedAuth", request)} for request in requests)

    assert match_after_writes(str(tmp_path / "db"), writes, "new", "previous") == expected
