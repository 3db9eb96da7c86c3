# Copyright (c) 2026, the quorum.etcd founders
# GNU General Public License v3.0 or later (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""The Kubernetes programs and the node image. Both are obtained on first use, and shared by all clones."""

from __future__ import annotations

import hashlib
import shutil
import tempfile
from pathlib import Path

from etcd_testbed import cache, release_cache
from etcd_testbed.backend import BackendAbsent
from etcd_testbed.docker.preflight import engine_for_labs
from etcd_testbed.images import build, recipe

VERSION = "1.34.3"
PROGRAMS = ("kubeadm", "kubectl", "kubelet", "kube-apiserver", "kube-controller-manager")
NODE_IMAGE = Path(__file__).with_name("node_image")
SECONDS = 600


def programs():
    """The directory with `PROGRAMS`, from conda-forge."""
    directory = cache.folder() / "kubernetes" / VERSION
    with cache.locked("kubernetes", SECONDS):
        if not all((directory / program).exists() for program in PROGRAMS):
            download(directory)
    return directory


def download(directory):
    if not shutil.which("micromamba"):
        raise BackendAbsent(f"install micromamba, or put {', '.join(PROGRAMS)} {VERSION} into {directory}")
    directory.mkdir(parents=True, exist_ok=True)
    with tempfile.TemporaryDirectory(dir=directory.parent) as temporary:
        work = Path(temporary)
        command = ["micromamba", "create", "--yes", "--prefix", str(work / "environment"), "--override-channels"]
        command += ["--channel", "conda-forge", f"kubernetes-server={VERSION}", f"kubernetes-client={VERSION}"]
        release_cache.run("micromamba create", command, SECONDS)
        for program in PROGRAMS:
            shutil.copy(work / "environment" / "bin" / program, work)
            (work / program).replace(directory / program)


def node_image():
    """The name of the test bed's systemd image with containerd, runc and Docker added."""
    base = recipe.image_name("systemd")
    client = engine_for_labs([base]).client
    digest = hashlib.sha256(b"".join([base.encode(), *(file.read_bytes() for file in sorted(NODE_IMAGE.iterdir()))]))
    name = f"{recipe.REPOSITORY}:kubernetes-node-{digest.hexdigest()[:12]}"
    with cache.locked("kubernetes", SECONDS):
        if not build.image_id(client, name):
            client.images.build(
                path=str(NODE_IMAGE),
                tag=name,
                buildargs={"BASE": base},
                labels={recipe.LABEL: recipe.recipe_hash()},
                rm=True,
                forcerm=True,
                timeout=SECONDS,
            )
    return name
