# Copyright (c) 2026, the quorum.etcd founders
# GNU General Public License v3.0 or later (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""The baseline playbooks with TLS: the plain deployment, and a renewal of its certificates, with community.crypto.

They create what the role does: two CAs on the controller, and a server, a peer and a client certificate for each host.
A renewal restarts nothing, because etcd reads its certificates for each connection.
"""

from __future__ import annotations

from collections.abc import Sequence
from pathlib import Path
from typing import Any

import yaml

from .plain import CLIENT_PORT, HOME, deploy_tasks, unit_text

Task = dict[str, Any]

_LOCAL = {"delegate_to": "localhost", "vars": {"ansible_python_interpreter": "{{ ansible_playbook_python }}"}}
_KEY = {"type": "ECC", "curve": "secp256r1"}
_CAS = ["ca", "peer-ca"]
_KINDS = ["server", "peer", "client"]
_FILES = {
    "cert-file": "server.crt",
    "key-file": "server.key",
    "trusted-ca-file": "ca.crt",
    "peer-cert-file": "peer.crt",
    "peer-key-file": "peer.key",
    "peer-trusted-ca-file": "peer-ca.crt",
}


def tls_playbooks(directory: Path, hosts: Sequence[str], archive: Path) -> dict[str, Path]:
    """Writes the playbooks `deploy` and `rotate`, and returns their paths."""
    pki = directory / "plain-pki"
    pki.mkdir()
    flags = {flag: f"{HOME}/{name}" for flag, name in _FILES.items()}
    *install, start, health = deploy_tasks(archive, unit_text(hosts, "https", flags))
    credentials = (f"--cacert={HOME}/ca.crt", f"--cert={HOME}/client.crt", f"--key={HOME}/client.key")
    argv = [f"{HOME}/etcdctl", f"--endpoints=https://127.0.0.1:{CLIENT_PORT}", *credentials, "endpoint", "health"]
    health = {**health, "ansible.builtin.command": {"argv": argv}}
    plays = {
        "deploy": [*install, *_create_cas(pki), *_issue(pki), start, health],
        "rotate": [*_issue(pki), health],
    }
    files = {name: directory / f"plain_tls_{name}.yml" for name in plays}
    for name, tasks in plays.items():
        files[name].write_text(
            yaml.safe_dump([{"hosts": "etcd", "gather_facts": False, "tasks": tasks}], sort_keys=False)
        )
    return files


def _crypto(module: str, path: str, **options: Any) -> Task:
    return {"name": f"Run {module}", f"community.crypto.{module}": {"path": path, **options}, **_LOCAL}


def _create_cas(pki: Path) -> list[Task]:
    own = f"{pki}/{{{{ item }}}}"
    key = {"privatekey_path": f"{own}.key"}
    request = {"common_name": "{{ item }}", "basic_constraints": ["CA:TRUE"], "key_usage": ["keyCertSign"]}
    tasks = [
        _crypto("openssl_privatekey", f"{own}.key", **_KEY),
        _crypto("openssl_csr", f"{own}.csr", **key, **request),
        _crypto("x509_certificate", f"{own}.crt", **key, provider="selfsigned", csr_path=f"{own}.csr"),
    ]
    return [
        *({**task, "run_once": True, "loop": _CAS} for task in tasks),
        _copy(f"{pki}/", [f"{ca}.crt" for ca in _CAS]),
    ]


def _issue(pki: Path) -> list[Task]:
    prefix = f"{pki}/{{{{ inventory_hostname }}}}-"
    own, ca = prefix + "{{ item }}", f"{pki}/{{{{ 'peer-ca' if item == 'peer' else 'ca' }}}}"
    signer = {"provider": "ownca", "ownca_path": f"{ca}.crt", "ownca_privatekey_path": f"{ca}.key"}
    names = ["IP:{{ etcd_address }}", "IP:127.0.0.1"]
    tasks = [
        _crypto("openssl_privatekey", f"{own}.key", **_KEY, force=True),
        _crypto("openssl_csr", f"{own}.csr", privatekey_path=f"{own}.key", subject_alt_name=names),
        _crypto("x509_certificate", f"{own}.crt", csr_path=f"{own}.csr", **signer),
    ]
    files = [f"{kind}.{suffix}" for kind in _KINDS for suffix in ("key", "crt")]
    return [*({**task, "loop": _KINDS} for task in tasks), _copy(prefix, files)]


def _copy(prefix: str, names: Sequence[str]) -> Task:
    options = {"src": prefix + "{{ item }}", "dest": HOME + "/{{ item }}", "mode": "0600"}
    return {"name": "Copy the files", "ansible.builtin.copy": options, "loop": list(names)}
