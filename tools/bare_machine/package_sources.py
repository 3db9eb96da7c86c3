# Copyright (c) 2026, the quorum.etcd founders
# GNU General Public License v3.0 or later (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""The settings with which this machine reaches its package sources, for use in a container."""

from __future__ import annotations

import os
from pathlib import Path

FILES = ("/etc/hosts", "/etc/ssl/certs/ca-certificates.crt", "/etc/pip.conf")
USER_FILES = (".config/pip/pip.conf", ".pip/pip.conf")
CERTIFICATES = {"SSL_CERT_FILE", "SSL_CERT_DIR", "REQUESTS_CA_BUNDLE", "CURL_CA_BUNDLE"}
PROXIES = {"http_proxy", "https_proxy", "no_proxy", "HTTP_PROXY", "HTTPS_PROXY", "NO_PROXY"}


def variables() -> dict[str, str]:
    """The proxy, CA and pip environment variables."""
    wanted = CERTIFICATES | PROXIES | {name for name in os.environ if name.startswith("PIP_")} - {"PIP_CACHE_DIR"}
    return {name: value for name, value in os.environ.items() if name in wanted}


def mounts(home: str) -> list[str]:
    """Read-only volumes for the configuration files, and for the paths that the variables name."""
    named = [word for value in variables().values() for word in value.split() if word.startswith("/") and word != "/"]
    targets = {Path(name): name for name in (*FILES, *named)}
    targets |= {Path.home() / name: f"{home}/{name}" for name in USER_FILES}
    return [f"{source}:{target}:ro" for source, target in targets.items() if source.exists()]
