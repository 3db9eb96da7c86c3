# Copyright (c) 2026, the quorum.etcd founders
# GNU General Public License v3.0 or later (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Finds the clients' keys in the v2 store, and content that prevents etcd 3.6 and newer from starting.

3.6 accepts only the metadata that etcd itself kept in the v2 store up to 3.5: the members and the cluster version (etcd
3.6.16 server/etcdserver/apply_v2.go, api/membership/storev2.go IsMetaStoreOnly; `etcdutl check v2store` of 3.5.34
applies the same rules).
"""

from __future__ import annotations

import json
import re
import typing as t

from .raft_log import V2Request

_CLUSTER_PREFIX = "/0"
_KEYS_PREFIX = "/1"
_AUTH_PREFIX = "/2"
_ATTRIBUTES = re.compile("/0/members/[0-9A-Fa-f]{1,16}/attributes")
_CLUSTER_VERSION = "/0/version"

Node = t.Mapping[str, t.Any]


class InvalidV2Store(ValueError):
    """The data is not a valid v2 store."""


def is_custom(method: str, path: str) -> bool:
    """Returns whether a v2 request is other than etcd's own metadata writes, so that 3.6 panics when it applies it."""
    return method != "PUT" or not (_ATTRIBUTES.search(path) or path == _CLUSTER_VERSION)


def only_reads(method: str) -> bool:
    """Returns whether a logged v2 request is read-only.

    Every /health request writes one to the WAL on 3.4, and on 3.5 with enable-v2 (etcd 3.5.34
    server/etcdserver/api/etcdhttp/health.go checkV2API).
    """
    return method == "QGET"


def key_of(path: str) -> str:
    """Converts a store path to the key that v2 clients see."""
    if path.startswith(_KEYS_PREFIX + "/"):
        return path[len(_KEYS_PREFIX) :]
    return path


def custom_keys(store: bytes) -> t.Iterator[str]:
    """Yields the keys in a snapshot's v2 store that prevent 3.6 from starting. Raises InvalidV2Store."""
    try:
        root = json.loads(store)["Root"] if store else {}
        for top in _visible_children(root):
            if top["Path"] == _AUTH_PREFIX:
                # The empty user and role directories and the enabled flag are never removed.
                for directory in _visible_children(top):
                    if _visible_children(directory):
                        yield from _leaves(directory)
            elif top["Path"] != _CLUSTER_PREFIX and _visible_children(top):
                yield from _leaves(top)
    except (ValueError, LookupError, TypeError, AttributeError, RecursionError) as error:
        raise InvalidV2Store(f"the v2 store cannot be read ({type(error).__name__})") from error


def client_keys(store: bytes, later: t.Iterable[V2Request]) -> list[str]:
    """Returns the clients' keys, including hidden ones, that a v2 store may have after the `later` requests.

    The WAL has no results, so every write counts, and neither a conditional deletion nor an expiry does. Raises
    InvalidV2Store.
    """
    try:
        paths = set(_key_paths(json.loads(store)["Root"])) if store else set()
    except (ValueError, LookupError, TypeError, AttributeError, RecursionError) as error:
        raise InvalidV2Store(f"the v2 store cannot be read ({type(error).__name__})") from error
    for request in later:
        if request.method == "PUT":
            paths.add(request.path)
        elif request.method == "POST":
            # POST creates a key in the directory, and etcd selects its name.
            paths.add(f"{request.path}/")
        # etcd refuses to delete the root.
        elif request.method == "DELETE" and not request.is_conditional and request.path != _KEYS_PREFIX:
            paths.discard(request.path)
            if request.is_recursive:
                paths = {path for path in paths if not path.startswith(f"{request.path}/")}
    return sorted(key_of(path) for path in paths if path.startswith(f"{_KEYS_PREFIX}/"))


def _key_paths(node: Node) -> t.Iterator[str]:
    """Yields the path of each key at or below a v2 node, including hidden keys, but no directories."""
    if node.get("Children") is None:
        yield node["Path"]
    for child in (node.get("Children") or {}).values():
        yield from _key_paths(child)


def _leaves(node: Node) -> t.Iterator[str]:
    """Yields the visible keys and empty directories at or below a v2 node."""
    children = _visible_children(node)
    if not children:
        yield key_of(node["Path"])
    for child in children:
        yield from _leaves(child)


def _visible_children(node: Node) -> list[Node]:
    """Returns the children of a v2 directory, except those hidden by a leading underscore (v2store/node.go Repr)."""
    children: t.Iterable[Node] = (node.get("Children") or {}).values()
    return [child for child in children if not child["Path"].rpartition("/")[2].startswith("_")]
