# Copyright (c) 2026, the quorum.etcd founders
# GNU General Public License v3.0 or later (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Release archives: the download to the controller from a mirror on loopback, and the unpacking on a host."""

from __future__ import annotations

import hashlib
import io
import tarfile

import pytest
import yaml
from ansible_collections.quorum.etcd.plugins.module_utils._functions import member_binaries
from ansible_collections.quorum.etcd.plugins.module_utils._functions.release_archive import MirrorError, Release

from tests.integration.modules.driver import call_function
from tests.support.ansible_playbook import run
from tests.support.mirror import serving
from tests.support.step_parts import step_part

ETCD = b'#!/bin/sh\necho "etcd Version: 3.6.16"\n'


def packed(files, mode="w:gz"):
    buffer = io.BytesIO()
    with tarfile.open(fileobj=buffer, mode=mode) as archive:
        for name, content in files.items():
            entry = tarfile.TarInfo(name)
            entry.size = len(content)
            archive.addfile(entry, io.BytesIO(content))
    return buffer.getvalue()


def checksum(content):
    return f"sha256:{hashlib.sha256(content).hexdigest()}"


ARCHIVE = packed({"release/etcd": ETCD, "release/etcdctl": b"client", "release/README.md": b"text"})


@pytest.fixture
def mirror(tmp_path):
    with serving(tmp_path / "mirror") as served:
        served.add("3.6.16", b"another architecture", "amd64")
        served.path = served.add("3.6.16", ARCHIVE, "arm64")
        yield served


def provide(source, directory, pinned="", version="3.6.16", architecture="arm64", check=False):
    release = Release(str(source), version, architecture)
    return release.provide(release.checksum(pinned), str(directory), check)


def test_an_archive_is_downloaded_once_and_again_if_the_copy_is_damaged(mirror, tmp_path):
    copy = tmp_path / "cache" / mirror.path.name
    assert provide(mirror.url, copy.parent, check=True) == (str(copy), True)
    assert not copy.parent.exists()
    assert [provide(f"{mirror.url}/", copy.parent)[1] for _ in range(2)] == [True, False]
    copy.write_bytes(b"damaged")
    assert provide(mirror.url, copy.parent)[1]
    assert (copy.read_bytes(), len(mirror.downloads), list(copy.parent.iterdir())) == (ARCHIVE, 2, [copy])


def test_with_a_pinned_checksum_a_cached_archive_needs_no_mirror(mirror, tmp_path):
    for _ in range(2):
        provide(mirror.url, tmp_path / "cache", checksum(ARCHIVE))
    assert len(mirror.requests) == 1


@pytest.mark.parametrize("form", ["{root}", "{root}/v3.6.16", "file://{root}"])
def test_a_directory_is_used_in_place(mirror, tmp_path, form):
    assert provide(form.format(root=mirror.directory), tmp_path / "cache") == (str(mirror.path), False)


@pytest.mark.parametrize("is_local", [False, True])
@pytest.mark.parametrize(
    ("options", "word"),
    [
        ({"version": "3.6.99"}, "SHA256SUMS"),
        ({"architecture": "s390x"}, "does not list"),
        ({"pinned": checksum(b"other")}, checksum(ARCHIVE)),
        ({"pinned": checksum(ARCHIVE), "version": "3.6.99"}, "etcd-v3.6.99"),
    ],
    ids=["version", "architecture", "checksum", "pinned-version"],
)
def test_a_failure_names_its_cause_and_no_password_and_keeps_no_file(mirror, tmp_path, is_local, options, word):
    source = mirror.directory if is_local else mirror.url.replace("://", "://user:sesame@")
    with pytest.raises(MirrorError, match=word) as failure:
        provide(source, tmp_path / "cache", **options)
    assert "sesame" not in str(failure.value)
    assert list(tmp_path.glob("cache/*")) == []


def test_a_tampered_archive_is_rejected_by_the_published_checksum(mirror, tmp_path):
    mirror.path.write_bytes(ARCHIVE + b"more")
    with pytest.raises(MirrorError, match=checksum(ARCHIVE)):
        provide(mirror.url, tmp_path / "cache")


def unpack(folder, content, **options):
    (folder / "archive").write_bytes(content)
    paths = {
        "archive": str(folder / "archive"),
        "staging_dir": str(folder / "bin" / ".staging"),
        "dest": str(folder / "bin"),
    }
    return call_function(member_binaries.unpack, **{**paths, "checksum": checksum(content), **options})


@pytest.mark.parametrize("content", [ARCHIVE, packed({"../etcd": ETCD, "./etcdctl": b""}, "w:xz")], ids=["gzip", "xz"])
def test_only_the_binaries_are_installed(tmp_path, content):
    assert unpack(tmp_path, content, version="3.6.16").ok
    assert {path.name: path.stat().st_mode & 0o777 for path in (tmp_path / "bin").iterdir()} == dict.fromkeys(
        ("etcd", "etcdctl"), 0o755
    )


@pytest.mark.parametrize(
    ("content", "options", "word"),
    [
        (ARCHIVE, {"checksum": checksum(b"other")}, checksum(ARCHIVE)),
        (ARCHIVE, {"version": "3.7.3"}, "3.6.16"),
        (ARCHIVE[:60], {}, "tar archive"),
        (b"<html>Not found</html>", {}, "tar archive"),
        (packed({"release/etcd.exe": ETCD}), {}, "no file named etcd"),
        (packed({"release/etcd": b"\x7fELF for another machine"}), {}, "does not run"),
    ],
    ids=["checksum", "version", "truncated", "html", "windows", "architecture"],
)
def test_a_wrong_archive_installs_nothing(tmp_path, content, options, word):
    result = unpack(tmp_path, content, **options)
    assert (result.ok, word in result.message, list(tmp_path.glob("bin/*"))) == (False, True, [])


def test_a_host_downloads_an_archive_that_is_given_by_its_url(mirror, tmp_path):
    options = {
        "archive": f"{mirror.url}/v3.6.16/{mirror.path.name}",
        "checksum": f"sha256:{mirror.url}/v3.6.16/SHA256SUMS",
        "staging_dir": str(tmp_path / "staging"),
    }
    tasks = [step_part("unpack", **options)]
    (tmp_path / "play.yml").write_text(yaml.safe_dump([{"hosts": "localhost", "gather_facts": False, "tasks": tasks}]))
    (unpacked,) = run([str(tmp_path / "play.yml")], tmp_path)
    assert (unpacked.result["version"], len(mirror.downloads)) == ("3.6.16", 1)
