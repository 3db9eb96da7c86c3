# Copyright (c) 2026, the quorum.etcd founders
# GNU General Public License v3.0 or later (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""A client for one kube-apiserver."""

from __future__ import annotations

import base64
import http.client
import json
import ssl
import tempfile
from contextlib import closing

import yaml

from etcd_testbed import waiting

CONFIG_MAPS = "/api/v1/namespaces/default/configmaps"


class HttpError(OSError):
    def __init__(self, path, status, text):
        super().__init__(f"{path}: HTTP {status}: {text}")
        self.status = status
        self.text = text


class ApiServer:
    """Each call raises `OSError` if the server does not answer or returns an error."""

    def __init__(self, host, kubeconfig):
        self.host = host
        config = yaml.safe_load(kubeconfig)
        ca = base64.b64decode(config["clusters"][0]["cluster"]["certificate-authority-data"])
        self._tls = ssl.SSLContext(ssl.PROTOCOL_TLS_CLIENT)
        self._tls.load_verify_locations(cadata=ca.decode())
        user = config["users"][0]["user"]
        with tempfile.NamedTemporaryFile(buffering=0) as file:
            file.write(base64.b64decode(user["client-certificate-data"]) + base64.b64decode(user["client-key-data"]))
            self._tls.load_cert_chain(file.name)

    def wait_ready(self, timeout=120):
        for path in ("/readyz", "/api/v1/namespaces/default"):
            waiting.for_answer(f"the API server on {self.host.name}", lambda path=path: self.request(path), timeout)

    def create_config_map(self, name, **data):
        """Returns the resource version."""
        created = self.request(CONFIG_MAPS, {"metadata": {"name": name}, "data": data})
        return int(json.loads(created)["metadata"]["resourceVersion"])

    def config_maps(self, cached=False):
        """The data of each ConfigMap by name. `cached` reads the watch cache, with `resourceVersion=0`."""
        listed = json.loads(self.request(CONFIG_MAPS + ("?resourceVersion=0" if cached else "")))
        return {item["metadata"]["name"]: item.get("data", {}) for item in listed["items"]}

    def watch_config_maps(self, resource_version, seconds=5):
        """Yields the events after this resource version, until the server ends the watch."""
        path = f"{CONFIG_MAPS}?watch=true&resourceVersion={resource_version}&timeoutSeconds={seconds}"
        with self._connect() as connection:
            connection.request("GET", path)
            response = connection.getresponse()
            if response.status >= 300:
                raise HttpError(path, response.status, response.read().decode())
            yield from (json.loads(line) for line in response if line.endswith(b"\n"))

    def last_start(self):
        """A value that changes whenever the server starts; empty while it is stopped."""
        return self.host.process_start("kube-apiserver")

    def request(self, path, body=None, method=None):
        """By default a GET, or a POST of `body`."""
        method = method or ("POST" if body else "GET")
        content = json.dumps(body) if body else None
        content_type = "application/merge-patch+json" if method == "PATCH" else "application/json"
        with self._connect() as connection:
            connection.request(method, path, content, {"Content-Type": content_type})
            response = connection.getresponse()
            text = response.read().decode()
        if response.status >= 300:
            raise HttpError(path, response.status, text)
        return text

    def _connect(self):
        return closing(http.client.HTTPSConnection(self.host.address, 6443, context=self._tls, timeout=10))
