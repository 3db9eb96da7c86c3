# Copyright (c) 2026, the quorum.etcd founders
# GNU General Public License v3.0 or later (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""member_image_binary: copies the etcd binary from a container image."""

from __future__ import annotations

import os
import typing as t

from .._operations.host.image_binary import copy_binary
from .._operations.host.programs import run_in_task
from .results import Result


def provide_binary(params: t.Mapping[str, t.Any], check_mode: bool) -> Result:
    """Copies the etcd binary from a container image to `dest`, unless that exists. Raises EtcdError."""
    dest = params["dest"]
    exists = os.path.exists(dest)
    if not (exists or check_mode):
        copy_binary(run_in_task, params["image"], params["data_dir"], dest)
    before = f"{dest}\n" if exists else ""
    return {"changed": not exists, "diff": {"before": before, "after": f"{dest}\n"}}
