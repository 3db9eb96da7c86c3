# Copyright (c) 2026, the quorum.etcd founders
# GNU General Public License v3.0 or later (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Parses and checks etcd_cluster_clients. No message quotes a value, because the list may contain passwords."""

from __future__ import annotations

import re
import shlex
import typing as t

from ..config.client_config import GENERIC, KUBE_APISERVER, PATRONI
from ..config.environment import is_one_line
from ..config.spelling import closest_match
from ..discovery.launch import is_within
from . import converters as types
from .checks import dedicated_directory
from .converters import ConversionError

Client = t.Dict[str, t.Any]
CLIENTS = "etcd_cluster_clients"
_SHELL_SYNTAX = re.compile(r"[0-9]?[<>].*|[|&]+|.*;|.*[$`].*")


def _text_matching(pattern: str, expected: str, default: str = "") -> types.Converter:
    """Returns a converter for text that must match a pattern. `expected` completes the message "It must be ..."."""

    def convert(value: t.Any) -> str:
        text = types.text(value) or default
        if not re.fullmatch(pattern, text):
            raise ConversionError(f"It must be {expected}.")
        return text

    return convert


def _convert_name(value: t.Any) -> str:
    expected = "a name other than root, of at most 64 letters, digits and . _ @ -"
    return str(_text_matching(r"(?!root$)[A-Za-z0-9][A-Za-z0-9_.@-]{0,63}", expected)(value))


def _convert_hosts(value: t.Any) -> list[str]:
    if value is None:
        raise ConversionError("It must be an inventory group, or a list of groups and hosts.")
    return list(types.list_of(types.text)(value))


def _convert_path(value: t.Any) -> str:
    """Converts a value to an absolute path without a trailing slash. Rejects a system directory."""
    path = types.text(value)
    problem = dedicated_directory(path)
    if problem:
        raise ConversionError(problem)
    return path.rstrip("/")


def _convert_optional_path(value: t.Any) -> str:
    if not value:
        return ""
    return _convert_path(value)


def _convert_prefixes(value: t.Any) -> list[str]:
    """Converts one key prefix or a list of them to a list without duplicates."""
    if value is None:
        return []
    # A prefix is not split or trimmed, because a key may contain any character.
    prefixes = value if isinstance(value, list) else [value]
    if not all(isinstance(prefix, str) for prefix in prefixes):
        raise ConversionError(f"It must be a list of key prefixes. {types.QUOTE_IT}")
    return list(dict.fromkeys(prefixes))


def _convert_password(value: t.Any) -> str:
    if not (value is None or (isinstance(value, str) and is_one_line(value))):
        raise ConversionError(f"It must be text on one line. {types.QUOTE_IT}")
    return value or ""


def _convert_command(value: t.Any) -> list[str]:
    """Converts a command line or a list to a list of arguments. Rejects a command line that needs a shell."""
    if not isinstance(value, str) or value.lstrip().startswith("["):
        return types.command(value)
    try:
        is_shell = any(_SHELL_SYNTAX.fullmatch(word) for word in shlex.split(value, posix=False) if word[0] != "'")
        arguments = shlex.split(value)
    except ValueError:
        raise ConversionError("It has an unclosed quote or a trailing backslash.") from None
    if is_shell:
        raise ConversionError("It runs without a shell. For shell syntax, write it as a list: [sh, -c, COMMAND].")
    return types.command(arguments)


_FIELDS: t.Mapping[str, types.Converter] = {
    "name": _convert_name,
    "type": lambda value: types.choice(GENERIC, KUBE_APISERVER, PATRONI)(value or GENERIC),
    "hosts": _convert_hosts,
    "dest": _convert_path,
    "owner": _text_matching(r"[A-Za-z0-9_][A-Za-z0-9_.-]*\$?", "the name or ID of a user", default="root"),
    "prefixes": _convert_prefixes,
    "password": _convert_password,
    "reload_command": _convert_command,
    "health_command": _convert_command,
    "manifest": _convert_optional_path,
}


def _parse_client(position: int, entry: t.Any) -> Client:
    """Returns an entry of etcd_cluster_clients with all fields converted. `position` identifies it in errors."""
    if not isinstance(entry, t.Mapping):
        raise ConversionError(f"Client {position} must be a dictionary with name, hosts and dest.")
    unknown_keys = sorted(set(map(str, entry)) - set(_FIELDS))
    if unknown_keys:
        suggestion = closest_match(unknown_keys[0], _FIELDS)
        advice = f"Did you mean {suggestion}?" if suggestion else f"The keys are {', '.join(_FIELDS)}."
        raise ConversionError(f"Client {position} has an unknown key. {advice}")
    client: Client = {}
    for key, converter in _FIELDS.items():
        try:
            client[key] = converter(entry.get(key))
        except ConversionError as error:
            raise ConversionError(f"Correct {key} of client {client.get('name', position)}. {error}") from None
    problem = _field_conflict(client)
    if problem:
        raise ConversionError(f"Client {client['name']}: {problem}")
    return client


def _field_conflict(client: Client) -> str:
    """Returns a message if fields of a client contradict each other; otherwise empty."""
    if client["type"] == KUBE_APISERVER and client["password"]:
        return "kube-apiserver cannot log in with a password. Remove it; the certificate identifies the client."
    if client["manifest"] and client["type"] != KUBE_APISERVER:
        return "manifest needs type: kube-apiserver."
    if client["manifest"] and (client["reload_command"] or not client["health_command"]):
        return "the kubelet restarts a static pod. With manifest, set health_command and omit reload_command."
    return ""


def _parse_clients(value: t.Any) -> list[Client]:
    """Returns the clients in etcd_cluster_clients, which is a list or JSON text, including their passwords."""
    entries = types.decode(value.strip()) if isinstance(value, str) else value
    if not isinstance(entries or [], list):
        raise ConversionError("It must be a list of clients, each with name, hosts and dest.")
    clients = [_parse_client(position, entry) for position, entry in enumerate(entries or [], 1)]
    names = [client["name"] for client in clients]
    for name in names:
        if names.count(name) > 1:
            raise ConversionError(f"Two clients are named {name}. Give each a unique name.")
    return clients


def convert(value: t.Any) -> list[Client]:
    """Parses etcd_cluster_clients, with `has_password` in place of `password` so that a task may return the result."""
    clients = _parse_clients(value)
    for client in clients:
        client["has_password"] = bool(client.pop("password"))
    return clients


def passwords(value: t.Any) -> dict[str, str]:
    """Returns each client's password by its name, from the raw value of etcd_cluster_clients."""
    return {client["name"]: client["password"] for client in _parse_clients(value)}


def hosts_of(client: t.Mapping[str, t.Any], groups: t.Mapping[str, t.Sequence[str]]) -> list[str]:
    """Returns a client's hosts without duplicates, with each inventory group replaced by its hosts."""
    hosts: list[str] = []
    for name in client["hosts"]:
        hosts.extend(groups.get(name, [name]))
    return list(dict.fromkeys(hosts))


def inventory_problems(values: t.Mapping[str, t.Any], groups: t.Mapping[str, t.Sequence[str]]) -> t.Iterator[str]:
    """Yields a message for each client host that is unknown, or whose `dest` belongs to another client or to etcd."""
    members = groups.get(values.get("etcd_cluster_group", ""), ())
    etcd_directories = [f"{values.get('etcd_cluster_config_dir')}/pki", str(values.get("etcd_cluster_data_dir"))]
    owners: dict[tuple[str, str], str] = {}
    for client in values.get(CLIENTS, ()):
        name = client["name"]
        dest = client["dest"]
        for host in hosts_of(client, groups):
            owner = owners.setdefault((host, dest), name)
            if host != "localhost" and host not in groups["all"]:
                yield f"The client {name} names {host}, which is neither a group nor a host of the inventory."
            elif owner != name:
                yield f"The clients {owner} and {name} share {dest} on {host}. Give each its own dest."
            elif host in members and any(is_within(dest, directory) for directory in etcd_directories):
                yield f"{dest} on {host} belongs to etcd. Give the client {name} another dest."


def login_problems(values: t.Mapping[str, t.Any]) -> t.Iterator[str]:
    """Yields a message for each client that could not log in once authentication is enabled."""
    for client in values.get(CLIENTS, ()):
        if client["has_password"]:
            continue
        if client["type"] == PATRONI:
            yield (
                f"The client {client['name']} needs a password. Patroni uses etcd's JSON gateway, which does not "
                "accept a certificate's common name as the user."
            )
        elif not values.get("etcd_cluster_tls"):
            yield f"The client {client['name']} cannot log in. Give it a password, or enable etcd_cluster_tls."


def compaction_problems(values: t.Mapping[str, t.Any], settings: t.Mapping[str, t.Any]) -> t.Iterator[str]:
    """Yields a message for each kube-apiserver that authentication would keep from compacting the history.

    From 3.4.42, 3.5.28 and 3.6.9, Compact needs the role root (server/etcdserver/api/v3rpc/key.go). That is no problem
    if `settings` enable etcd's auto-compaction.
    """
    has_auto_compaction = re.search("[1-9]", str(settings.get("auto-compaction-retention", "")))
    if has_auto_compaction:
        return
    for client in values.get(CLIENTS, ()):
        if client["type"] == KUBE_APISERVER and client["prefixes"]:
            yield (
                f"With authentication, the client {client['name']} may not compact the history, so the database would "
                "fill up. Add auto-compaction-retention: 1h to etcd_cluster_settings."
            )


def login_warnings(values: t.Mapping[str, t.Any]) -> t.Iterator[str]:
    """Yields a warning for each client that gets no etcd user, because it has no key prefixes."""
    for client in values.get(CLIENTS, ()):
        if client["prefixes"]:
            continue
        yield (
            f"The client {client['name']} has no prefixes, so the role creates no etcd user for it. Set its prefixes, "
            "or create the user with quorum.etcd.etcd_user."
        )
