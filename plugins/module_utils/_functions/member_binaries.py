# Copyright (c) 2026, the quorum.etcd founders
# GNU General Public License v3.0 or later (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Verifies a release archive, and stages or installs its binaries."""

from __future__ import annotations

import os
import shutil
import typing as t

from .._core.state.versions import is_same_release
from .._operations.host import release_archive
from .._operations.host.atomic import remove_tree
from .._operations.host.host_files import Access, Directory, HostFileProblem, Rename, ensure_files
from .._operations.host.programs import binary_version, run_in_task
from .._operations.host.selinux import restore_contexts
from .host_files import Requested, ensure
from .results import Failed, Outcome


class Unpacked(Outcome):
    # The names of the binaries, and the version of etcd. Empty in check mode.
    binaries: list[str]
    version: str


def unpack(
    archive: str,
    checksum: str,
    staging_dir: str,
    dest: str = "",
    version: str = "",
    host_files: Requested | None = None,
    check_mode: bool = False,
) -> Unpacked:
    """Verifies an archive on this host, creates the `host_files`, and unpacks the binaries in `staging_dir`/unpacked.

    With `dest`, which must be on the same file system, moves them there and deletes `staging_dir`. A failure leaves no
    unpacked file. Check mode does not read the archive.
    """
    if check_mode:
        return {"changed": True, "binaries": [], "version": ""}
    try:
        _verify_checksum(archive, checksum)
        diff = ensure(**(host_files or {}))["diff"]
        return {**_stage_and_install(archive, staging_dir, dest, version), "diff": diff}
    except HostFileProblem as problem:
        raise Failed(f"{problem}.") from problem
    except OSError as error:
        raise Failed(f"{error.filename or staging_dir}: {error.strerror}.") from error


def _stage_and_install(archive: str, staging_dir: str, dest: str, version: str) -> Unpacked:
    """Unpacks the archive, and installs its binaries if `dest` is set.

    Raises HostFileProblem or OSError, after it has deleted the staging directory.
    """
    try:
        result = _stage_binaries(archive, staging_dir, version)
        if dest:
            _install_binaries(result["binaries"], f"{staging_dir}/unpacked", dest)
            remove_tree(staging_dir)
    except (HostFileProblem, OSError):
        shutil.rmtree(staging_dir, ignore_errors=True)
        raise
    return result


def _verify_checksum(archive: str, checksum: str) -> None:
    """Raises HostFileProblem unless the archive has the checksum, which is given as `algorithm:digest`."""
    if "://" in checksum:
        # The step has get_url verify a checksum that is a URL.
        return
    algorithm = checksum.partition(":")[0]
    actual = release_archive.checksum_of(archive, algorithm)
    if actual.lower() != checksum.lower():
        raise HostFileProblem(
            f"The archive has the checksum {actual}, but {checksum} was expected",
            "Correct etcd_cluster_archive or etcd_cluster_archive_checksum",
        )


def _stage_binaries(archive: str, staging_dir: str, requested_version: str) -> Unpacked:
    """Unpacks the archive in `staging_dir`. Raises HostFileProblem unless its etcd runs and has the right version."""
    unpacked = f"{staging_dir}/unpacked"
    access = Access(str(os.geteuid()), str(os.getegid()), 0o700)
    ensure_files([Directory(staging_dir, access, is_exclusive=True), Directory(unpacked, access)], ())
    names = release_archive.unpack(run_in_task, archive, unpacked)
    version = binary_version(run_in_task, f"{unpacked}/etcd")
    if not version:
        raise HostFileProblem(
            f"The archive's etcd does not run in {staging_dir}",
            f"Set etcd_cluster_archive to one for {os.uname().machine}, and use a file system without noexec",
        )
    if requested_version and not is_same_release(version, requested_version):
        raise HostFileProblem(
            f"The archive's binary is etcd {version}, but etcd {requested_version} was requested",
            "Set etcd_cluster_archive to the archive of that version",
        )
    return {"changed": True, "binaries": names, "version": version}


def _install_binaries(names: t.Sequence[str], source: str, dest: str) -> None:
    """Moves the named binaries from the directory `source` to `dest`, and restores their SELinux contexts."""
    # The reverse order puts etcd last, because a run that finds it does not install again.
    ensure_files((), (), renames=[Rename(f"{source}/{name}", f"{dest}/{name}") for name in sorted(names, reverse=True)])
    restore_contexts([dest])
