# Copyright (c) 2026, the quorum.etcd founders
# GNU General Public License v3.0 or later (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Gets a release archive from a mirror, which is a URL or a directory. Runs only on the controller."""

from __future__ import annotations

import contextlib
import http.client
import os
import re
import tempfile
import time
import typing as t
import urllib.parse

from .._core.refusals.file_errors import file_remedy
from .._core.state.text import decode_text
from .._formats.bounded import MAX_DATA_BYTES, open_file, read_chunks, read_stream
from .._operations.host.atomic import rename
from .._operations.host.release_archive import checksum_of
from .results import Failed, Outcome

_CHECKSUM_FILE = "SHA256SUMS"
_STALL_SECONDS = 60
# A partial file of this age is that of a killed run.
_ABANDONED_SECONDS = 3600
PARTIAL_SUFFIX = ".partial"
# A password may contain a slash that its user has not encoded.
_CREDENTIALS = re.compile("(?<=://)([^/]*:.*|[^/]*)@")


class Archive(Outcome):
    path: str
    # As `algorithm:digest`.
    checksum: str


def download(
    version: str, architecture: str, mirror: str, dest: str, checksum: str = "", check_mode: bool = False
) -> Archive:
    """Downloads a release to the directory `dest`, unless that has it already, and verifies it.

    The mirror has a directory such as v3.6.18 for each release. `checksum` is as for `Release.checksum`. The URLs may
    contain credentials, which no message shows. The proxies and the trusted CAs are those of the environment.
    """
    release = Release(mirror, version, architecture)
    expected = release.checksum(checksum)
    path, changed = release.provide(expected, os.path.expanduser(dest), check_mode)
    return {"changed": changed, "path": path, "checksum": expected, "diff": {"before": "", "after": f"{path}\n"}}


class MirrorError(Failed):
    """A failure to get or verify a release archive."""


class Release:
    """The etcd release archive for one version and architecture on a mirror. Methods raise MirrorError."""

    def __init__(self, mirror: str, version: str, architecture: str) -> None:
        self._name = f"etcd-v{version}-linux-{architecture}.tar.gz"
        if mirror.startswith("file://"):
            mirror = urllib.parse.unquote(mirror[len("file://") :])
        self._is_local = "://" not in mirror
        root = os.path.abspath(os.path.expanduser(mirror)) if self._is_local else mirror.rstrip("/")
        self._base = f"{root}/v{version}"
        # A local mirror may hold the files directly, without a directory for each version.
        if self._is_local and not os.path.isdir(self._base):
            self._base = root

    def checksum(self, pinned: str) -> str:
        """Returns the archive's expected checksum as `algorithm:digest`.

        `pinned` is such a checksum, or `algorithm:URL` for a list of checksums, or empty for the mirror's list.
        """
        algorithm, _colon, source = (pinned or f"sha256:{self._base}/{_CHECKSUM_FILE}").partition(":")
        if "/" not in source:
            return pinned.lower()
        with _open_source(source) as file:
            text = decode_text(read_stream(file, _hide_credentials(source)), "replace")
        for line in text.splitlines():
            words = line.split()
            # A line has a digest and a path, which `*` precedes in binary mode.
            if len(words) == 2 and words[1].lstrip("*").rpartition("/")[2] == self._name:
                return f"{algorithm}:{words[0].lower()}"
        raise MirrorError(
            f"{_hide_credentials(source)} does not list {self._name}. Check etcd_cluster_version and "
            "etcd_cluster_mirror, or set etcd_cluster_archive_checksum."
        )

    def provide(self, checksum: str, directory: str, check: bool) -> tuple[str, bool]:
        """Downloads the archive to `directory` if needed, and verifies it. Returns its path and whether it is new.

        A local mirror's archive is used in place. `check` skips the download.
        """
        source = f"{self._base}/{self._name}"
        path = os.path.join(directory, self._name)
        if self._is_local:
            with _open_source(source):
                _verify_checksum(source, source, checksum)
            return source, False
        try:
            if os.path.isfile(path) and checksum_of(path, checksum.partition(":")[0]) == checksum:
                return path, False
            if not check:
                self._download(source, path, checksum)
        except OSError as error:
            raise MirrorError(
                f"Cannot write to {directory}: {error.strerror}. {file_remedy(error)}. "
                "Or set etcd_cluster_download_dir."
            ) from error
        return path, True

    def _download(self, source: str, path: str, checksum: str) -> None:
        """Downloads `source` to a temporary file, and renames that to `path` once its checksum is verified."""
        directory = os.path.dirname(path)
        os.makedirs(directory, exist_ok=True)
        _remove_abandoned(directory)
        descriptor, partial = tempfile.mkstemp(dir=directory, prefix=".", suffix=PARTIAL_SUFFIX)
        try:
            with os.fdopen(descriptor, "wb") as file:
                file.writelines(_read_chunks(source))
            _verify_checksum(partial, source, checksum)
            rename(partial, path)
        finally:
            with contextlib.suppress(FileNotFoundError):
                os.unlink(partial)


def _remove_abandoned(directory: str) -> None:
    """Deletes the partial downloads that killed runs have left in a directory."""
    with os.scandir(directory) as entries, contextlib.suppress(FileNotFoundError):
        for entry in entries:
            if entry.name.endswith(PARTIAL_SUFFIX) and time.time() - entry.stat().st_mtime > _ABANDONED_SECONDS:
                os.unlink(entry.path)


def _read_chunks(source: str) -> t.Iterator[bytes]:
    with _open_source(source) as file:
        yield from read_chunks(file, _hide_credentials(source), MAX_DATA_BYTES)


@contextlib.contextmanager
def _open_source(source: str) -> t.Iterator[t.BinaryIO]:
    """Yields a URL or a local file, opened for reading. Converts errors, also those in the block, to MirrorError."""
    try:
        with _open_url_or_file(source) as file:
            yield file
    except (OSError, ValueError, http.client.HTTPException) as error:
        raise MirrorError(
            f"The controller cannot read {_hide_credentials(source)}: {_cause_of(error, source)}. "
            "Check etcd_cluster_version, or set etcd_cluster_mirror to a URL or a directory that has the release."
        ) from error


def _cause_of(error: Exception, source: str) -> str:
    """Returns why a source cannot be read, without its credentials."""
    is_invalid = isinstance(error, (ValueError, http.client.InvalidURL)) and not isinstance(error, OSError)
    if is_invalid and _CREDENTIALS.search(source):
        # These errors quote a part of the URL, which may be a part of the password.
        return "the URL is invalid, or its credentials have a character that must be percent-encoded"
    return _hide_credentials(str(getattr(error, "strerror", "") or error))


def _open_url_or_file(source: str) -> t.BinaryIO:
    if "://" not in source:
        return open_file(source, MAX_DATA_BYTES)
    # The controller has Ansible. Its steps import this file without downloading anything.
    from ansible.module_utils import urls  # pylint: disable=import-outside-toplevel

    try:
        return t.cast(t.BinaryIO, urls.open_url(source, timeout=_STALL_SECONDS))
    except urls.ConnectionError as error:
        raise OSError(str(error)) from error


def _verify_checksum(path: str, source: str, checksum: str) -> None:
    """Raises MirrorError unless the file at `path` has the checksum. The message names `source` as its origin."""
    actual = checksum_of(path, checksum.partition(":")[0])
    if actual != checksum:
        raise MirrorError(
            f"{_hide_credentials(source)} has the checksum {actual}, but {checksum} was expected. "
            "Check the mirror, and etcd_cluster_archive_checksum if it is set."
        )


def _hide_credentials(text: str) -> str:
    """Returns the text without the `user:password@` of any URL in it."""
    return _CREDENTIALS.sub("", text)
