# Copyright (c) 2026, the quorum.etcd founders
# GNU General Public License v3.0 or later (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""release_archive, from its arguments to the cached archive."""

import hashlib
import http.client
import io
import os

import pytest
from ansible.module_utils import urls
from ansible_collections.quorum.etcd.plugins.module_utils._functions.release_archive import download

from tests.integration.modules.driver import call_function
from tests.support.trees import read_tree, write_tree
from tests.unit.plugins.module_utils._module.host_tasks import fake_function, in_both_modes

NAME = "etcd-v3.6.9-linux-arm64.tar.gz"
DIGEST = hashlib.sha256(b"new").hexdigest()
MIRROR = "https://mirror.invalid"
RELEASE = {f"v3.6.9/{NAME}": b"new", "v3.6.9/SHA256SUMS": f"00  other.tar.gz\n{DIGEST}  {NAME}\n".encode()}


@pytest.fixture(autouse=True)
def _mirror(monkeypatch):
    contents = {f"{MIRROR}/{path}": content for path, content in RELEASE.items()}
    monkeypatch.setattr(urls, "open_url", lambda url, **_options: io.BytesIO(contents[url]))


def provide(dest, mirror=MIRROR, **options):
    return call_function(download, version="3.6.9", architecture="arm64", mirror=mirror, dest=dest, **options)


@in_both_modes
def test_archive_is_downloaded_once_unless_in_check_mode(tmp_path, check_mode):
    assert [provide(tmp_path, check_mode=check_mode).changed for _run in range(2)] == [True, check_mode]
    assert read_tree(tmp_path) == ({} if check_mode else {NAME: b"new"})


def test_archive_in_a_directory_is_verified_in_place(tmp_path):
    write_tree(tmp_path, RELEASE)
    assert provide(tmp_path / "cache", mirror=tmp_path)["path"] == str(tmp_path / "v3.6.9" / NAME)
    assert not provide(tmp_path / "cache", mirror=tmp_path, checksum="sha256:00").ok
    assert read_tree(tmp_path) == RELEASE


def test_download_replaces_the_cached_archive_only_after_its_verification(tmp_path):
    kept = {"other.tar.gz": b"", ".running.partial": b""}
    write_tree(tmp_path, {**kept, NAME: b"old", ".killed.partial": b""})
    for old in ("other.tar.gz", ".killed.partial"):
        os.utime(tmp_path / old, (0, 0))
    assert not provide(tmp_path, checksum="sha256:00").ok
    assert read_tree(tmp_path) == {**kept, NAME: b"old"}
    assert provide(tmp_path, checksum=f"sha256:{DIGEST}").changed
    assert read_tree(tmp_path) == {**kept, NAME: b"new"}


@pytest.mark.parametrize(
    ("password", "error"),
    [
        ("sesame", urls.ConnectionError("no route to https://user:sesame@mirror.invalid")),
        ("sesame@sesame", OSError("refused")),
        ("sesame/sesame", http.client.InvalidURL("nonnumeric port: 'sesame'")),
        ("sesame#sesame", http.client.InvalidURL("nonnumeric port: 'sesame'")),
        ("[sesame]", ValueError("'sesame' does not appear to be an IPv4 or IPv6 address")),
    ],
)
def test_failure_shows_no_part_of_the_password(tmp_path, monkeypatch, password, error):
    fake_function(monkeypatch, urls, "open_url", error)
    result = provide(tmp_path, mirror=f"https://user:{password}@mirror.invalid")
    assert f"cannot read {MIRROR}/v3.6.9/SHA256SUMS" in result.message
    assert "sesame" not in str(result.json)
