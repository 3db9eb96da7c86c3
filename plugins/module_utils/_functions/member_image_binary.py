# Copyright (c) 2026, the quorum.etcd founders
# GNU General Public License v3.0 or later (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Copies the etcd binary of a static pod to the host, because a restore is rehearsed with the member's own etcd."""

from __future__ import annotations

import os

from .._operations.host.image_binary import copy_binary
from .._operations.host.programs import run_in_task
from .results import Outcome


def provide_binary(image: str, data_dir: str, dest: str, check_mode: bool = False) -> Outcome:
    """Copies the binary to `dest`, unless that exists. Raises EtcdError.

    It is that of the etcd that runs on `data_dir` or, if that is stopped, that of the image which the manifest names.
    """
    exists = os.path.exists(dest)
    if not (exists or check_mode):
        copy_binary(run_in_task, image, data_dir, dest)
    before = f"{dest}\n" if exists else ""
    return {"changed": not exists, "diff": {"before": before, "after": f"{dest}\n"}}
