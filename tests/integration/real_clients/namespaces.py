# Copyright (c) 2026, the quorum.etcd founders
# GNU General Public License v3.0 or later (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Kubernetes namespaces with an application's objects, or with routine creations and deletions."""

from __future__ import annotations

import itertools
import json
import threading
from collections.abc import Iterator
from concurrent.futures import ThreadPoolExecutor
from contextlib import contextmanager
from typing import Any

from etcd_testbed import waiting
from tests.integration.existing.api_server import ApiServer

NAMESPACES = "/api/v1/namespaces"
SECRET_VALUE = "a-secret-of-the-application"
LABELS = {"app": "web"}
POD = {"metadata": {"labels": LABELS}, "spec": {"containers": [{"name": "web", "image": "never-pulled"}]}}
ROUTINE_SECONDS = 0.5


class Namespace:
    """A `resource` is the plural of a kind, as in the API's paths."""

    def __init__(self, server: ApiServer, name: str) -> None:
        self.name = name
        self._server = server
        self._path = f"{NAMESPACES}/{name}"

    def create(self) -> None:
        """Returns when the controller manager has added the default ServiceAccount."""
        self._server.request(NAMESPACES, {"metadata": {"name": self.name}})
        self.wait_for("serviceaccounts", 1)

    def delete(self) -> None:
        """Returns when the controller manager has removed the objects and the namespace."""
        self._server.request(self._path, method="DELETE")
        waiting.until(f"the deletion of {self.name}", self.phase, 180)

    def phase(self) -> str | None:
        """`Active` or `Terminating`, or `None` if the namespace does not exist."""
        listed = json.loads(self._server.request(f"{NAMESPACES}?fieldSelector=metadata.name={self.name}"))
        return listed["items"][0]["status"]["phase"] if listed["items"] else None

    def add(self, resource: str, name: str, **fields: Any) -> None:
        self._server.request(self._collection(resource), {"metadata": {"name": name}, **fields})

    def change(self, resource: str, name: str, **fields: Any) -> None:
        self._server.request(f"{self._collection(resource)}/{name}", fields, "PATCH")

    def remove(self, resource: str, name: str) -> None:
        self._server.request(f"{self._collection(resource)}/{name}", method="DELETE")

    def objects(self, resource: str) -> list[dict[str, Any]]:
        return list(json.loads(self._server.request(self._collection(resource)))["items"])

    def wait_for(self, resource: str, count: int) -> None:
        def problem() -> str | None:
            found = len(self.objects(resource))
            return None if found == count else f"there are {found}"

        waiting.until(f"{count} {resource} in {self.name}", problem, 120)

    def add_application(self) -> None:
        """A Service, and a Deployment with two Pods. They stay pending, because there is no node."""
        self.add("deployments", "web", spec={"replicas": 2, "selector": {"matchLabels": LABELS}, "template": POD})
        self.add("services", "web", spec={"selector": LABELS, "ports": [{"port": 80}]})
        self.wait_for("pods", 2)

    def add_secrets(self, numbers: range) -> None:
        for number in numbers:
            self.add("secrets", f"secret-{number}", stringData={"password": f"{SECRET_VALUE}-{number}"})

    def contents(self) -> dict[str, Any]:
        """The UID and content of the namespace, and of each object that no controller has created."""
        found = {"namespace": _content(json.loads(self._server.request(self._path)))}
        for resource in ("deployments", "services", "secrets"):
            for item in self.objects(resource):
                found[f"{resource}/{item['metadata']['name']}"] = _content(item)
        return found

    def _collection(self, resource: str) -> str:
        group = "/apis/apps/v1" if resource == "deployments" else "/api/v1"
        return f"{group}/namespaces/{self.name}/{resource}"


def _content(item: dict[str, Any]) -> dict[str, Any]:
    metadata = {name: item["metadata"].get(name) for name in ("uid", "labels", "deletionTimestamp")}
    return {**metadata, "spec": item.get("spec"), "data": item.get("data")}


@contextmanager
def routine_deletions(namespace: Namespace) -> Iterator[None]:
    """Keeps replacing a Secret and a ConfigMap. Fails at the end if a request has failed or a deleted one is back."""
    stop = threading.Event()

    def replace_objects() -> str:
        for number in itertools.count():
            for resource in ("secrets", "configmaps"):
                namespace.add(resource, f"job-{number}")
                if number:
                    namespace.remove(resource, f"job-{number - 1}")
            if stop.wait(ROUTINE_SECONDS):
                break
        return f"job-{number}"

    with ThreadPoolExecutor(1) as pool:
        loop = pool.submit(replace_objects)
        try:
            yield
        finally:
            stop.set()
    last_name = loop.result()
    assert [item["metadata"]["name"] for item in namespace.objects("secrets")] == [last_name]
