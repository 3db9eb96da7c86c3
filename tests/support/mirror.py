# Copyright (c) 2026, the quorum.etcd founders
# GNU General Public License v3.0 or later (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""A mirror of etcd's releases on loopback, with the layout of the official download site."""

from __future__ import annotations

import functools
import hashlib
import http.server
import platform
import threading
from contextlib import contextmanager
from pathlib import Path

from etcd_testbed import archives
from etcd_testbed.official_archive import ARCHITECTURES

ARCHITECTURE = ARCHITECTURES[platform.machine()]


class Mirror:
    """The mirror's files and the requested paths. Clearing the event `sends_archives` stalls archive downloads."""

    def __init__(self, directory: Path) -> None:
        self.directory, self.url, self.requests = directory, "", []
        self.sends_archives = threading.Event()
        self.sends_archives.set()
        directory.mkdir()

    def add(self, version: str, content: bytes | None = None, architecture: str = ARCHITECTURE) -> Path:
        """Publishes an archive with this content, or with the real binaries. Returns its path."""
        path = self.directory / f"v{version}" / f"etcd-v{version}-linux-{architecture}.tar.gz"
        path.parent.mkdir(exist_ok=True)
        path.write_bytes(archives.pack(self.directory, version).read_bytes() if content is None else content)
        with path.with_name("SHA256SUMS").open("a") as sums:
            print(f"{hashlib.sha256(path.read_bytes()).hexdigest()}  {path.name}", file=sums)
        return path

    @property
    def downloads(self):
        return [path.rpartition("/")[2] for path in self.requests if path.endswith(".tar.gz")]


@contextmanager
def serving(directory):
    """Yields an empty Mirror that is served over HTTP during the block."""
    mirror = Mirror(directory)

    class Handler(http.server.SimpleHTTPRequestHandler):
        def log_message(self, *_arguments):
            pass

        def send_head(self):
            mirror.requests.append(self.path)
            if self.path.endswith(".tar.gz"):
                mirror.sends_archives.wait()
            return super().send_head()

    handler = functools.partial(Handler, directory=str(directory))
    with http.server.ThreadingHTTPServer(("127.0.0.1", 0), handler) as server:
        mirror.url = f"http://127.0.0.1:{server.server_port}"
        threading.Thread(target=server.serve_forever, args=(0.01,), daemon=True).start()
        try:
            yield mirror
        finally:
            server.shutdown()
