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

_CLUSTER_PREFIX, _KEYS_PREFIX, _AUTH_PREFIX = "/0", "/1", "/2"
_ATTRIBUTES = re.compile("/0/members/[0-9A-Fa-f]{1,16}/attributes")
_CLUSTER_VERSION = "/0/version"

Node = t.Mapping[str, t.Any]


class InvalidV2Store(ValueError):
    """The data is not a valid v2 store."""


def is_custom(method: str, path: str) -> bool:
    """Whether 3.6 panics when it applies this request."""
    return method != "PUT" or not (_ATTRIBUTES.search(path) or path == _CLUSTER_VERSION)


def only_reads(method: str) -> bool:
    """Whether a custom request is read-only.

    Every /health request writes one to the WAL on 3.4, and on 3.5 with enable-v2 (etcd 3.5.34
    server/etcdserver/api/etcdhttp/health.go checkV2API).
    """
    return method == "QGET"


def key_of(path: str) -> str:
    """Converts a store path to the key that v2 clients see."""
    return path[len(_KEYS_PREFIX) :] if path.startswith(_KEYS_PREFIX + "/") else path


def custom_keys(store: bytes) -> t.Iterator[str]:
    """The keys in a snapshot's v2 store that prevent 3.6 from starting. Raises InvalidV2Store."""
    try:
        root = json.loads(store)["Root"] if store else {}
        for top in _children(root):
            if top["Path"] == _AUTH_PREFIX:
                # The empty user and role directories and the enabled flag are never removed.
                yield from (leaf for part in _children(top) if _children(part) for leaf in _leaves(part))
            elif top["Path"] != _CLUSTER_PREFIX and _children(top):
                yield from _leaves(top)
    except (ValueError, LookupError, TypeError, AttributeError, RecursionError) as error:
        raise InvalidV2Store(f"the v2 store cannot be read ({type(error).__name__})") from error


def client_keys(store: bytes, later: t.Iterable[V2Request]) -> list[str]:
    """The keys that may exist after the `later` requests, including hidden ones. Raises InvalidV2Store.

    The WAL has no results, so every write counts, and neither a conditional deletion nor an expiry does.
    """
    try:
        paths = set(_values(json.loads(store)["Root"])) if store else set()
    except (ValueError, LookupError, TypeError, AttributeError, RecursionError) as error:
        raise InvalidV2Store(f"the v2 store cannot be read ({type(error).__name__})") from error
    for request in later:
        if request.method in ("PUT", "POST"):
            # POST creates a key in the directory, and etcd selects its name.
            paths.add(request.path if request.method == "PUT" else f"{request.path}/")
        # etcd refuses to delete the root.
        elif request.method == "DELETE" and not request.is_conditional and request.path != _KEYS_PREFIX:
            paths.discard(request.path)
            if request.is_recursive:
                paths = {path for path in paths if not path.startswith(f"{request.path}/")}
    return sorted(key_of(path) for path in paths if path.startswith(f"{_KEYS_PREFIX}/"))


def _values(node: Node) -> t.Iterator[str]:
    if node.get("Children") is None:
        yield node["Path"]
    for child in (node.get("Children") or {}).values():
        yield from _values(child)


def _leaves(node: Node) -> t.Iterator[str]:
    """The keys and empty directories below a node."""
    children = _children(node)
    if not children:
        yield key_of(node["Path"])
    for child in children:
        yield from _leaves(child)


def _children(node: Node) -> list[Node]:
    """The visible children of a directory. Names that start with an underscore are hidden (v2store/node.go Repr)."""
    children: t.Iterable[Node] = (node.get("Children") or {}).values()
    return [child for child in children if not child["Path"].rpartition("/")[2].startswith("_")]
