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
    image: str
    binary: str
    launch: Launch


def may_run_etcd(manifest: str) -> bool:
    """A test that needs no YAML parser."""
    return "etcd" in manifest and bool(re.search("-data-dir|-config-file|ETCD_DATA_DIR|ETCD_CONFIG_FILE", manifest))


def etcd_pod(document: t.Any) -> Pod | None:
    """The etcd container of a parsed manifest; None if it has none. Raises NotUnderstood."""
    try:
        spec = document["spec"]
        volumes = {one["name"]: one["hostPath"]["path"] for one in spec.get("volumes", ()) if "hostPath" in one}
        return next(filter(None, (_pod(container, volumes) for container in spec["containers"])), None)
    except (AttributeError, KeyError, TypeError):
        raise NotUnderstood("its manifest is malformed") from None


def _pod(container: t.Mapping[str, t.Any], volumes: t.Mapping[str, str]) -> Pod | None:
    environment = {one["name"]: str(one["value"]) for one in container.get("env", ()) if "value" in one}
    words = [str(word) for word in (*container.get("command", ()), *container.get("args", ()))]
    command = server_command([re.sub(r"\$\((\w+)\)", lambda name: environment.get(name[1], ""), one) for one in words])
    mounts = {
        normal_path(one["mountPath"]): f"{volumes[one['name']]}/{one.get('subPath', '')}"
        for one in container.get("volumeMounts", ())
        if one["name"] in volumes
    }
    launch = Launch(command[1:], environment, container.get("workingDir", "/"), mounts)
    return Pod(container["image"], command[0], launch) if command else None


def is_api_server_of(manifest: str, client_urls: t.Iterable[str]) -> bool:
    """Whether a manifest is that of an API server which stores data at the port of one of these URLs."""
    servers = " ".join(re.findall(r"--etcd-servers(?:-overrides)?=(\S+)", manifest))
    return not {url.rpartition(":")[2] for url in client_urls}.isdisjoint(re.findall(r":([0-9]+)\b", servers))


def parked_path(manifest: str) -> str:
    """Where a manifest is kept while its pod is stopped. The kubelet ignores names that start with a dot."""
    directory, _slash, name = manifest.rpartition("/")
    return f"{directory}/.{name}.stopped"


def live_name(name: str) -> str:
    """The name that a file in the manifest directory has while its pod runs; empty for other hidden files."""
    return "".join(re.findall(r"^[.](.+)[.]stopped$", name)) if name.startswith(".") else name
