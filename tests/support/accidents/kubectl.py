# Copyright (c) 2026, the quorum.etcd founders
# GNU General Public License v3.0 or later (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""kubectl, and an application with owned objects for it to delete."""

import json
import shlex
import subprocess
from pathlib import Path
from string import Template

from etcd_testbed import waiting
from tests.integration.existing import kubernetes_downloads

MANIFESTS = Path(__file__).with_name("manifests")
DATABASES = ("orders", "stock", "users")
ENCRYPTED_SECRETS = {
    "apiVersion": "apiserver.config.k8s.io/v1",
    "kind": "EncryptionConfiguration",
    "resources": [
        {"resources": ["secrets"], "providers": [{"aescbc": {"keys": [{"name": "test", "secret": "A" * 43 + "="}]}}]}
    ],
}


class Kubectl:
    def __init__(self, kubeconfig: Path, server: str) -> None:
        self._command = [
            str(kubernetes_downloads.programs() / "kubectl"),
            f"--kubeconfig={kubeconfig}",
            f"--server={server}",
            f"--cache-dir={kubeconfig}.cache",
        ]

    def __call__(self, arguments: str, stdin: str = "") -> str:
        """Runs kubectl and returns its output. Raises OSError if it fails."""
        command = [*self._command, *shlex.split(arguments)]
        process = subprocess.run(command, input=stdin, capture_output=True, text=True, timeout=300, check=False)
        if process.returncode:
            raise OSError(f"kubectl {arguments}: {process.stderr}")
        return process.stdout

    def uids(self, arguments: str) -> dict[str, str]:
        """Returns the UID of each listed object that is not marked for deletion."""
        resources = json.loads(self(f"get {arguments} --output json"))["items"]
        live = [resource for resource in resources if "deletionTimestamp" not in resource["metadata"]]
        return {f"{resource['kind']}/{resource['metadata']['name']}": resource["metadata"]["uid"] for resource in live}

    def wait_for(self, arguments: str, count: int) -> None:
        """Waits until `kubectl get` lists exactly `count` objects."""

        def problem() -> str | None:
            names = self(f"get {arguments} --output name").split()
            return None if len(names) == count else f"there are {names}"

        waiting.until(f"{count} {arguments}", problem, 180)

    def define_databases(self) -> None:
        self(f"apply --filename {MANIFESTS / 'definition.yml'}")
        waiting.for_answer("the definition", lambda: self("get databases"))

    def add_databases(self, namespace: str) -> None:
        """Creates custom resources. Each owns a Secret and a StatefulSet, which owns a Pod and a claim."""
        template = Template((MANIFESTS / "database.yml").read_text())
        create = f"create --namespace {namespace} --filename -"
        for name in DATABASES:
            database = {"apiVersion": "example.com/v1", "kind": "Database", "metadata": {"name": name}}
            uid = self(f"{create} --output jsonpath={{.metadata.uid}}", json.dumps(database))
            self(create, template.substitute(name=name, uid=uid))
        self.wait_for(f"pods,persistentvolumeclaims --namespace {namespace}", 2 * len(DATABASES))
