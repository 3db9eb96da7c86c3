# Copyright (c) 2026, the quorum.etcd founders
# GNU General Public License v3.0 or later (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Interprets the manifests of Kubernetes static pods."""

from __future__ import annotations

import re
import typing as t

from .files import NotUnderstood
from .launch import Launch, normal_path, server_command


class Pod(t.NamedTuple):
    """The etcd container of a static pod: its image, its binary, and how that binary is launched."""

    image: str
    binary: str
    launch: Launch


def may_run_etcd(manifest: str) -> bool:
    """Returns whether the text of a pod manifest looks as if it configures etcd, without parsing the YAML."""
    return "etcd" in manifest and bool(re.search("-data-dir|-config-file|ETCD_DATA_DIR|ETCD_CONFIG_FILE", manifest))


def etcd_pod(document: t.Any) -> Pod | None:
    """Returns the etcd container of a parsed manifest, or None. Raises NotUnderstood if the manifest is malformed."""
    try:
        spec = document["spec"]
        volumes = [volume for volume in spec.get("volumes", ()) if "hostPath" in volume]
        host_paths = {volume["name"]: volume["hostPath"]["path"] for volume in volumes}
        for container in spec["containers"]:
            pod = _parse_container(container, host_paths)
            if pod:
                return pod
    except (AttributeError, KeyError, TypeError):
        raise NotUnderstood("its manifest is malformed") from None
    return None


def _parse_container(container: t.Mapping[str, t.Any], host_paths: t.Mapping[str, str]) -> Pod | None:
    """Returns how a pod's container runs etcd, or None if it does not. `host_paths` has the volumes by name."""
    environment = {entry["name"]: str(entry["value"]) for entry in container.get("env", ()) if "value" in entry}
    words = [str(word) for word in (*container.get("command", ()), *container.get("args", ()))]
    # Kubernetes expands $(NAME).
    expanded = [re.sub(r"\$\((\w+)\)", lambda match: environment.get(match[1], ""), word) for word in words]
    command = server_command(expanded)
    mounts = {
        normal_path(mount["mountPath"]): f"{host_paths[mount['name']]}/{mount.get('subPath', '')}"
        for mount in container.get("volumeMounts", ())
        if mount["name"] in host_paths
    }
    if not command:
        return None
    launch = Launch(command[1:], environment, container.get("workingDir", "/"), mounts)
    return Pod(container["image"], command[0], launch)


def is_api_server_of(manifest: str, client_urls: t.Iterable[str]) -> bool:
    """Returns whether a manifest is that of a kube-apiserver that uses etcd at the port of one of these URLs."""
    servers = " ".join(re.findall(r"--etcd-servers(?:-overrides)?=(\S+)", manifest))
    used_ports = re.findall(r":([0-9]+)\b", servers)
    client_ports = {url.rpartition(":")[2] for url in client_urls}
    return not client_ports.isdisjoint(used_ports)


def parked_path(manifest: str) -> str:
    """Returns the path at which a static pod's manifest is kept while the pod is stopped."""
    directory, _slash, name = manifest.rpartition("/")
    # The kubelet ignores names that start with a dot.
    return f"{directory}/.{name}.stopped"


def live_name(name: str) -> str:
    """Returns the file name that a manifest has while its pod runs: `.etcd.yaml.stopped` becomes `etcd.yaml`.

    The result is empty for any other hidden file.
    """
    if not name.startswith("."):
        return name
    stopped = re.match(r"^[.](.+)[.]stopped$", name)
    return stopped[1] if stopped else ""
