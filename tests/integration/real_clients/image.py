# Copyright (c) 2026, the quorum.etcd founders
# GNU General Public License v3.0 or later (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""The image of the hosts. It is built on first use, and shared by all clones."""

from __future__ import annotations

import hashlib
import shutil
import sys
import tempfile
from pathlib import Path

from etcd_testbed import cache, release_cache
from etcd_testbed.docker.preflight import engine_for_labs
from etcd_testbed.images import build, recipe

WHEELS = ("patroni==4.1.5", "ydiff==1.4.2")
DOCKERFILE = Path(__file__).with_name("Dockerfile")
SECONDS = 600


def clients_image() -> str:
    """The name of the test bed's systemd image with PostgreSQL and Patroni added."""
    base = recipe.image_name("systemd")
    client = engine_for_labs([base]).client
    digest = hashlib.sha256(f"{base} {WHEELS} {DOCKERFILE.read_text()}".encode())
    name = f"{recipe.REPOSITORY}:clients-{digest.hexdigest()[:12]}"
    with cache.locked("clients", SECONDS), tempfile.TemporaryDirectory() as context:
        if not build.image_id(client, name):
            shutil.copy(DOCKERFILE, context)
            # The controller downloads the wheels, because only it has pip's index settings.
            download = [sys.executable, "-m", "pip", "wheel", "--no-deps", "--wheel-dir", context, *WHEELS]
            release_cache.run("pip wheel", download, SECONDS)
            client.images.build(
                path=context,
                tag=name,
                buildargs={"BASE": base},
                labels={recipe.LABEL: recipe.recipe_hash()},
                rm=True,
                forcerm=True,
                timeout=SECONDS,
            )
    return name
