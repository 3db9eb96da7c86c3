# Copyright (c) 2026, the quorum.etcd founders
# GNU General Public License v3.0 or later (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Copies a release archive to a host and unpacks it there, as a part of other steps."""

from __future__ import annotations

import os
import re
import typing as t

from ...module_utils._core.refusals.refusal import BINARY_UNAVAILABLE, Refusal
from ...module_utils._core.role.install import installation
from ...module_utils._functions import member_binaries
from .._call import Call
from .._progress import progress
from .._staging import Staging
from .._step import End, Step

if t.TYPE_CHECKING:
    from ...module_utils._functions.host_files import Requested


def unpack_archive(step: Step, dest: str = "", host_files: Requested | None = None) -> list[str]:
    """Unpacks the release in the host's staging directory, and returns the names of its binaries.

    With `dest`, installs them there. `host_files` are created once the archive is verified.
    """
    desired = step.run.desired
    archive = installation.host_archive(step.run)
    names = []
    try:
        if step.may_write:
            with step.staging(name="archive.tar.gz") as staging:
                _transfer(step, archive["path"], archive["checksum"], staging)
                call = Call(
                    member_binaries.unpack,
                    archive=staging.path,
                    checksum=archive["checksum"],
                    staging_dir=desired["staging_dir"],
                    dest=dest,
                    version=desired["archive_version"],
                    host_files=host_files,
                )
                names = step.call(call)["binaries"]
    except End as end:
        message = f"Cannot stage the etcd binaries on {step.host}. No member was restarted. "
        raise End({"failed": True, "msg": message + end.result.get("msg", "")}) from None
    diff = {"before": "", "after": f"the binaries of the archive in {dest or desired['staging_dir']}\n"}
    step.collect({"changed": True, "diff": diff})
    return names


def _transfer(step: Step, source: str, checksum: str, staging: Staging) -> None:
    """Uploads the archive to the host, or has the host download it."""
    is_url = re.match("(https?|ftp)://", source)
    if not (is_url or os.path.isfile(source)):
        message = f"there is no file {source} on the controller"
        step.refuse(Refusal(BINARY_UNAVAILABLE, message, "Correct etcd_cluster_archive."))
    if not is_url:
        staging.upload(source, "the archive", is_compressed=True)
    # get_url also verifies an uploaded archive whose checksum is a URL.
    if is_url or "://" in checksum:
        url = source if is_url else f"file://{staging.path}"
        with progress(lambda: f"Downloading the archive to {step.host}"):
            step.module("ansible.builtin.get_url", {"url": url, "dest": staging.path, "checksum": checksum})
