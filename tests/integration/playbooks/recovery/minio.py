# Copyright (c) 2026, the quorum.etcd founders
# GNU General Public License v3.0 or later (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""An S3 server on a test host. MinIO comes from conda-forge on first use, and is shared by all clones."""

from __future__ import annotations

import shutil
import subprocess
import tempfile
from pathlib import Path

from etcd_testbed import cache, release_cache
from etcd_testbed.backend import BackendAbsent

VERSION = "2025.01.20.14.49.07"
ACCESS_KEY = "test-only"
SECRET_KEY = "test-only-secret"
PORT = 9000
SECONDS = 600
# A directory is a bucket. The server must not look for updates.
START = f"""
mkdir -p /srv/s3/$1
systemd-run -E MINIO_ROOT_USER={ACCESS_KEY} -E MINIO_ROOT_PASSWORD={SECRET_KEY} -E MINIO_UPDATE=off \\
  -E MINIO_BROWSER=off -E HOME=/root /usr/local/bin/minio server --address :{PORT} /srv/s3
timeout 60 sh -c 'until ss -Htln sport = {PORT} | grep -q .; do sleep 0.2; done'
"""


def program():
    path = cache.folder() / "minio" / VERSION / "minio"
    with cache.locked("minio", SECONDS):
        if not path.exists():
            _download(path)
    return path


def _download(path):
    if not shutil.which("micromamba"):
        raise BackendAbsent(f"install micromamba, or put MinIO {VERSION} at {path}")
    path.parent.mkdir(parents=True, exist_ok=True)
    with tempfile.TemporaryDirectory(dir=path.parent) as temporary:
        environment = Path(temporary) / "environment"
        command = ["micromamba", "create", "--yes", "--prefix", str(environment), "--override-channels"]
        release_cache.run(
            "micromamba create", [*command, "--channel", "conda-forge", f"minio-server={VERSION}"], SECONDS
        )
        Path(shutil.copy(environment / "bin" / "minio", temporary)).replace(path)


def serve(site, name, bucket):
    """Starts the server with an empty bucket on one of a site's hosts, and returns its URL."""
    subprocess.run(["docker", "cp", "-q", program(), f"{site.containers[name].id}:/usr/local/bin/"], check=True)
    site.shell(name, START, bucket)
    return f"http://{site.address(name)}:{PORT}"
