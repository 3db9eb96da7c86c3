# Copyright (c) 2026, the quorum.etcd founders
# GNU General Public License v3.0 or later (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Lists the directories on the controller that may have a cluster's CAs and backups."""

from __future__ import annotations

import contextlib
import glob
import hashlib
import os
import stat
import typing as t
from pathlib import Path

from ..module_utils._core.records.discovery import Data
from ..module_utils._core.records.options import Options
from ..module_utils._core.role.existing.selection import describe
from ..module_utils._core.role.identity.directories import (
    Candidates,
    Place,
    Survey,
    depends_on_other_hosts,
    directory_name,
    member_labels,
)
from ..module_utils._core.role.run.operations import operation_of
from ..module_utils._core.state.cluster_name import spellings
from ..module_utils._core.tls.ca_state import CA_PATHS
from ..module_utils._formats.pki.x509 import InvalidCertificate, read_certificates
from ..module_utils._operations.backup.catalog import taken_backups
from ._sibling_inventories import DEFAULT_NAME, Inventory, matches, sibling_inventories, text_of

_CAS, _BACKUPS = "etcd-ca", "etcd-backups"
_CONNECTION = ("inventory_hostname", "ansible_host", "ansible_port")


def survey(options: Options, variables: t.Mapping[str, t.Any], paths: t.Mapping[str, str]) -> Data:
    """The option `survey`. `variables` are those of the task, and `paths` the result of the filter inventory_paths."""
    hosts = [variables["hostvars"][host] for host in variables["groups"][options["group"]]]
    files = (Path(str(one.get("inventory_file"))) for one in hosts)
    inventory = Inventory(
        file=min(filter(Path.is_absolute, files), default=Path(paths["variables"], "hosts")),
        sources=[Path(one) for one in map(str, variables["ansible_inventory_sources"]) if os.path.exists(one)],
        group=options["group"],
        name=directory_name(options),
        hosts=lambda: [{str(one[name]) for name in _CONNECTION if name in one} for one in hosts],
    )
    # Hosts with different units are members of one cluster that share a machine.
    is_second = options["service"] != "etcd" and len({str(one.get("etcd_cluster_service")) for one in hosts}) == 1
    neighbors = [describe(one) for one in options["neighbors"] if is_second and one["enabled"]]
    base = _real_base(inventory, paths)
    rivals = sibling_inventories(inventory, base)
    rivals += neighbors if inventory.name == DEFAULT_NAME or options["desired"]["is_foreign"] else []
    suffix = f"-{options['service']}" if neighbors else ""

    def candidates(kind: str, default: str, read: t.Callable[[Path], Place]) -> Candidates:
        default = _as_stored(default, inventory.name)
        own = Path(_as_stored(f"{base / kind / inventory.name}@{_label(inventory, base)}{suffix}", inventory.name))
        usual = _as_stored(str(base / kind / inventory.name), inventory.name)
        is_moved = base != Path(paths["files"]).resolve()
        # The directory at the target of a link may be another cluster's.
        new = own if rivals or (is_moved and os.path.exists(usual)) else usual if is_moved else default
        places = list(map(read, _existing(inventory, kind, [own, Path(default)])))
        return {"default": default, "own": str(own), "new": str(new), "places": places}

    ca = candidates(_CAS, paths["ca"], _ca_place)
    backup_dir = f"{paths['files']}/{_BACKUPS}/{inventory.name}"
    backups = candidates(_BACKUPS, backup_dir, _backup_place)
    has_only_defaults = _has_only(ca, paths["ca"]) and _has_only(backups, backup_dir)
    if inventory.name != options["name"]:
        # Before 0.5.0, such a run used the default name. Its backups stay together.
        earlier = _existing(inventory._replace(name=options["name"]), _BACKUPS, [])
        backups["places"] += map(_backup_place, earlier)
    elif has_only_defaults and not is_second and not depends_on_other_hosts(options):
        return {}
    names = default_directories(options)
    return dict(Survey(variables=names, ca=ca, backups=backups, rivals=rivals, trusted=_trusted(options)))


def default_directories(options: Options) -> list[str]:
    """The variables that have their default on the controller."""
    has_local_cas = options["desired"]["private_ca"] and not options["desired"]["ca_is_remote"]
    names = ("ca_dir", "backup_dir") if has_local_cas else ("backup_dir",)
    is_parsed = {"group", "name", "service"} <= set(options)
    return [name for name in names if is_parsed and options.get(name) and name not in options["explicit"]]


def _has_only(found: Candidates, path: str) -> bool:
    return {found["new"], *(one["path"] for one in found["places"])} == {path}


def _as_stored(path: str, name: str) -> str:
    """The directory of that name keeps the Unicode normalization form in which it was created."""
    parent, _slash, last = path.rpartition("/")
    return next(filter(os.path.isdir, (f"{parent}/{last.replace(name, one, 1)}" for one in spellings(name))), path)


def _real_base(inventory: Inventory, paths: t.Mapping[str, str]) -> Path:
    """An inventory directory that is given as a link keeps new files beside its target, where other runs find them."""
    beside_target = Path(paths["variables"]).resolve().parent
    is_directory = Path(paths["variables"]) in inventory.sources
    return beside_target if is_directory and os.access(beside_target, os.W_OK) else Path(paths["files"]).resolve()


def _label(inventory: Inventory, base: Path) -> str:
    directory = inventory.file.parent.resolve()
    if directory == base:
        return inventory.file.resolve().stem
    return "-".join(directory.relative_to(base).parts) if base in directory.parents else directory.name


def _existing(inventory: Inventory, kind: str, preferred: t.Sequence[Path]) -> list[Path]:
    """The directories of any spelling of the inventory. Outside `preferred`, those of a stranger do not count."""
    starts = (inventory.file, inventory.file.resolve(), inventory.file.parent.resolve() / kind, Path.cwd() / kind)
    bases = dict.fromkeys(parent for one in (*starts, *inventory.sources) for parent in one.parents)
    patterns = [glob.escape(name) + suffix for name in spellings(inventory.name) for suffix in ("", "@*")]
    others = [one for base in bases for pattern in patterns for one in matches(base / kind, pattern)]
    found: dict[Path, Path] = {}
    for path in filter(os.path.isdir, (*preferred, *others)):
        if path in preferred or _is_trustworthy(path):
            found.setdefault(path.resolve(), path)
    return list(found.values())


def _is_trustworthy(path: Path) -> bool:
    """Any user can create a directory in a parent such as /tmp."""
    return path.parent.lstat().st_uid == os.geteuid() or not path.parents[1].stat().st_mode & stat.S_IWOTH


def _keys(bundles: t.Iterable[str]) -> list[str]:
    """A CA keeps its key when it is extended. The tasks that need a damaged file report it."""
    keys: set[str] = set()
    for text in filter(None, bundles):
        with contextlib.suppress(InvalidCertificate):
            keys.update(hashlib.sha256(one.public_key.encode()).hexdigest() for one in read_certificates(text.encode()))
    return sorted(keys)


def _trusted(options: Options) -> list[str]:
    """Another tool may use one CA for several clusters, so a first adoption joins no other's directory."""
    is_first = operation_of(options).takes_over and "config_dir" not in options["explicit"]
    member = options["own"] if is_first else options["own"] or options["instance"]
    return _keys(one["text"] for one in member.get("trusted", {}).values())


def _ca_place(path: Path) -> Place:
    return {"path": str(path), "contents": [_keys(text_of(path / f"{name}.crt") for name in CA_PATHS)], "newest": ""}


def _backup_place(path: Path) -> Place:
    try:
        records = [backup.record for backup in taken_backups(str(path))]
    except OSError:
        # Another user's directory is no evidence of this cluster.
        records = []
    members = {
        tuple(sorted(label for member in one.members for label in member_labels(member.name, member.peer_urls)))
        for one in records
        if one.members
    }
    newest = max((one.taken_at or "" for one in records), default="")
    return {"path": str(path), "contents": sorted(map(list, members)), "newest": newest}
