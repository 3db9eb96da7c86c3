# Copyright (c) 2026, the quorum.etcd founders
# GNU General Public License v3.0 or later (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Interprets the manifests of Kubernetes static pods."""

from __future__ import annotations

import itertools
import re
import typing as t

from ..config.sources import CONFIG_FILE, supplied_settings
from .files import Files, NotUnderstood
from .launch import Launch, normal_path, server_command

_SETTING = re.compile("-data-dir|-config-file|ETCD_DATA_DIR|ETCD_CONFIG_FILE")
# An image, a program or a name, but not a flag such as --etcd-servers, or a file in a directory of that name.
_ETCD_WORD = re.compile(r"""(?<![\w-])etcd(?![^\s"':@;\\])|image"?:\s*\S*etcd""")
_SOURCES_FILE = re.compile(r"(?m)(^|[;&|({]|\b(then|else|do)\s)\s*(\.|source|eval)\s")
_SETS_VARIABLE = re.compile(r"\bETCD_(DATA_DIR|WAL_DIR|CONFIG_FILE|FORCE_NEW_CLUSTER)=")
_SHELL_SYNTAX = re.compile(r"""[$`"';]""")
# Only a member has these settings, or runs etcd without a subcommand.
_STARTS_MEMBER = re.compile(
    r"-listen-(peer|client)-urls|-initial-cluster|ETCD_(LISTEN_(PEER|CLIENT)_URLS|INITIAL_CLUSTER)"
    r"""|(^|[;&|]|(\bexec|\bthen|\belse|\bdo|-\w*c)\s)\s*(\S*/)?etcd([ \t]+[-$"\\]|[ \t]*($|[;&|>]))""",
    re.MULTILINE,
)
_EXTENSIONS = (".yaml", ".yml", ".json", ".manifest")
_DEFAULT_API_PORT = "6443"


class Pod(t.NamedTuple):
    """The etcd container of a static pod: its image, its binary, and how that binary is launched.

    `problem` is why its settings cannot be determined. Such a container `may_be_tool`, such as a backup script, if
    nothing shows that it starts a member.
    """

    image: str
    binary: str = ""
    launch: Launch = Launch()
    problem: str = ""
    may_be_tool: bool = False


def may_run_etcd(manifest: str) -> bool:
    """Returns whether the text of a pod manifest looks as if it runs etcd, without parsing the YAML."""
    is_etcd_pod = "containers" in manifest and _ETCD_WORD.search(manifest)
    return "etcd" in manifest and bool(is_etcd_pod or _SETTING.search(manifest))


def etcd_pod(document: t.Any) -> Pod | None:
    """Returns the etcd container of a parsed manifest, or None. Raises NotUnderstood if the manifest is malformed."""
    try:
        spec = document["spec"]
        volumes = [volume for volume in spec.get("volumes", ()) if "hostPath" in volume]
        host_paths = {volume["name"]: volume["hostPath"]["path"] for volume in volumes}
        parsed = [_parse_container(container, host_paths) for container in spec["containers"]]
    except (AttributeError, KeyError, TypeError):
        raise NotUnderstood("its manifest is malformed") from None
    return min(filter(None, parsed), key=lambda pod: (bool(pod.problem), pod.may_be_tool), default=None)


def pod_name(document: t.Mapping[str, t.Any]) -> str:
    """Returns the namespace and name by which the kubelet identifies the pod of a parsed manifest; empty if unnamed."""
    metadata = document.get("metadata")
    if not (isinstance(metadata, t.Mapping) and metadata.get("name")):
        return ""
    return f"{metadata.get('namespace') or 'default'}/{metadata['name']}"


def _parse_container(container: t.Mapping[str, t.Any], host_paths: t.Mapping[str, str]) -> Pod | None:
    """Returns how a pod's container runs etcd, or None if it does not. `host_paths` has the volumes by name."""
    environment = {entry["name"]: str(entry["value"]) for entry in container.get("env", ()) if "value" in entry}
    words = [str(word) for word in (*container.get("command", ()), *container.get("args", ()))]
    # Kubernetes expands $(NAME).
    expanded = [re.sub(r"\$\((\w+)\)", lambda match: environment.get(match[1], match[0]), word) for word in words]
    command = server_command(expanded)
    mounts = {
        normal_path(mount["mountPath"]): f"{host_paths[mount['name']]}/{mount.get('subPath', '')}"
        for mount in container.get("volumeMounts", ())
        if mount["name"] in host_paths
    }
    image = container["image"]
    launch = Launch(command[1:], environment, container.get("workingDir", "/"), mounts)
    problem = _settings_problem("\n".join(expanded), launch) if command else "its manifest has no etcd command"
    if not problem:
        return Pod(image, command[0], launch)
    starts_member = bool(_STARTS_MEMBER.search("\n".join((" ".join(expanded), *environment))))
    if starts_member or command or "etcd" in image.rpartition("/")[2]:
        # An etcd without any setting keeps its data in the container, and is no member of a real cluster.
        is_bare = list(command) == words and len(words) == 1
        return Pod(image, "", launch, problem, may_be_tool=is_bare or not starts_member)
    return None


def _settings_problem(script: str, launch: Launch) -> str:
    """Returns why the etcd command in a container's `script` does not show the member's settings; empty if it does."""
    if _SOURCES_FILE.search(script) or _SETS_VARIABLE.search(script):
        return "a shell script in its manifest sources or sets them"
    settings = supplied_settings(launch.arguments, launch.environment)
    if "data-dir" not in settings and CONFIG_FILE not in settings:
        return "its manifest names no data directory"
    if any(_SHELL_SYNTAX.search(settings.get(name, "")) for name in ("data-dir", "wal-dir", CONFIG_FILE)):
        return "its manifest computes a path at startup"
    return ""


def originals_first(manifests: t.Mapping[str, str], files: Files) -> list[str]:
    """Returns the paths of manifests, so that `etcd.yaml` precedes copies such as `etcd.yaml.bak` and `etcd-old.yaml`.

    `manifests` has the current file for each path, beginning with the directory that the kubelet most likely reads.
    """
    directories = [path.rpartition("/")[0] for path in manifests]
    targets = [files.real_path(file) for file in manifests.values()]

    def rank(path: str) -> tuple[int, bool, bool, bool, int, str]:
        directory, _slash, name = manifests[path].rpartition("/")
        target = files.real_path(manifests[path])
        # Such a link would break if its target were set aside.
        links_to_manifest = targets.count(target) > 1 and not target.endswith(f"/{name}")
        is_parked = manifests[path] != path
        return (
            directories.index(directory),
            links_to_manifest,
            not path.endswith(_EXTENSIONS),
            is_parked,
            len(path),
            path,
        )

    return sorted(manifests, key=rank)


def api_server_copies(manifests: t.Mapping[str, str], texts: t.Mapping[str, str], files: Files) -> dict[str, list[str]]:
    """Returns the manifest of each API server, with the current files of the other manifests that have its port.

    `manifests` has the current file for each path, and `texts` its content.
    """
    by_port: dict[str, list[str]] = {}
    for path in originals_first(manifests, files):
        port = re.search(r"--secure-port=([0-9]+)", texts[path])
        by_port.setdefault(port[1] if port else _DEFAULT_API_PORT, []).append(path)
    return {original: [manifests[path] for path in copies] for original, *copies in by_port.values()}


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


def set_aside_paths(copy: str) -> t.Iterator[str]:
    """Returns the possible paths for a copy of a manifest, at which neither the kubelet nor discovery reads it."""
    directory, _slash, name = copy.rpartition("/")
    hidden = f"{directory}/.{live_name(name)}.duplicate"
    return itertools.chain([hidden], (f"{hidden}.{number}" for number in itertools.count(2)))


def live_name(name: str) -> str:
    """Returns the file name that a manifest has while its pod runs: `.etcd.yaml.stopped` becomes `etcd.yaml`.

    The result is empty for any other hidden file.
    """
    if not name.startswith("."):
        return name
    stopped = re.match(r"^[.](.+)[.]stopped$", name)
    return stopped[1] if stopped else ""
