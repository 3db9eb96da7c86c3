# Copyright (c) 2026, the quorum.etcd founders
# GNU General Public License v3.0 or later (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""The search for the directories on the controller that may have a cluster's CAs and backups."""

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
from ..module_utils._core.role.existing.selection import describe_instance
from ..module_utils._core.role.identity.directories import (
    Candidates,
    Place,
    Survey,
    depends_on_other_hosts,
    directory_name,
    member_labels,
)
from ..module_utils._core.role.run.operations import operation_of
from ..module_utils._core.state.cluster_name import unicode_spellings
from ..module_utils._core.tls.ca_state import CA_PATHS
from ..module_utils._formats.pki.x509 import InvalidCertificate, read_certificates
from ..module_utils._operations.backup.catalog import taken_backups
from ._sibling_inventories import DEFAULT_NAME, Inventory, glob_paths, sibling_inventories, text_of

_CAS = "etcd-ca"
_BACKUPS = "etcd-backups"
_CONNECTION = ("inventory_hostname", "ansible_host", "ansible_port")


def survey(options: Options, variables: t.Mapping[str, t.Any], paths: t.Mapping[str, str]) -> Data:
    """Returns the directories that may have the cluster's CAs and backups, or {} if only the defaults can.

    `variables` are those of the task, and `paths` is the result of `inventory_paths`.
    """
    hosts = [variables["hostvars"][host] for host in variables["groups"][options["group"]]]
    inventory = _describe_inventory(options, hosts, variables["ansible_inventory_sources"], paths)
    # Hosts with different units are members of one cluster that share a machine.
    is_second_cluster = (
        options["service"] != "etcd" and len({str(host.get("etcd_cluster_service")) for host in hosts}) == 1
    )
    neighbors = [
        describe_instance(neighbor) for neighbor in options["neighbors"] if is_second_cluster and neighbor["enabled"]
    ]
    base = _real_base(inventory, paths)
    # The other clusters that have the same default directories.
    rivals = sibling_inventories(inventory, base)
    if inventory.name == DEFAULT_NAME or options["desired"]["is_foreign"]:
        rivals += neighbors
    suffix = f"-{options['service']}" if neighbors else ""

    def candidates(kind: str, default: str, read: t.Callable[[Path], Place]) -> Candidates:
        """Returns the existing directories for CAs or for backups, and the path that a new cluster would get."""
        default = _with_stored_spelling(default, inventory.name)
        labeled = f"{base / kind / inventory.name}@{_inventory_label(inventory, base)}{suffix}"
        own = Path(_with_stored_spelling(labeled, inventory.name))
        usual = _with_stored_spelling(str(base / kind / inventory.name), inventory.name)
        is_moved = base != Path(paths["files"]).resolve()
        # The directory at the target of a link may be another cluster's.
        if rivals or (is_moved and os.path.exists(usual)):
            new = str(own)
        elif is_moved:
            new = usual
        else:
            new = default
        places = list(map(read, _existing_directories(inventory, kind, [own, Path(default)])))
        return {"default": default, "own": str(own), "new": str(new), "places": places}

    ca = candidates(_CAS, paths["ca"], _ca_place)
    backup_dir = f"{paths['files']}/{_BACKUPS}/{inventory.name}"
    backups = candidates(_BACKUPS, backup_dir, _backup_place)
    has_only_defaults = _has_only(ca, paths["ca"]) and _has_only(backups, backup_dir)
    if inventory.name != options["name"]:
        # Versions before 0.5.0 used the default name for such a cluster. Its backups stay together.
        earlier = _existing_directories(inventory._replace(name=options["name"]), _BACKUPS, [])
        backups["places"] += map(_backup_place, earlier)
    elif has_only_defaults and not is_second_cluster and not depends_on_other_hosts(options):
        return {}
    names = default_directories(options)
    return dict(Survey(variables=names, ca=ca, backups=backups, rivals=rivals, trusted=_trusted_ca_keys(options)))


def _describe_inventory(
    options: Options, hosts: t.Sequence[t.Mapping[str, t.Any]], sources: t.Iterable[str], paths: t.Mapping[str, str]
) -> Inventory:
    """Returns the inventory of this run. `hosts` has the variables of each host in the cluster's group."""
    files = (Path(str(host.get("inventory_file"))) for host in hosts)
    return Inventory(
        file=min(filter(Path.is_absolute, files), default=Path(paths["variables"], "hosts")),
        sources=[Path(source) for source in map(str, sources) if os.path.exists(source)],
        group=options["group"],
        name=directory_name(options),
        hosts=lambda: [{str(host[name]) for name in _CONNECTION if name in host} for host in hosts],
    )


def default_directories(options: Options) -> list[str]:
    """Returns which of the options `ca_dir` and `backup_dir` are left at their default on the controller."""
    has_local_cas = options["desired"]["private_ca"] and not options["desired"]["ca_is_remote"]
    names = ("ca_dir", "backup_dir") if has_local_cas else ("backup_dir",)
    is_parsed = {"group", "name", "service"} <= set(options)
    return [name for name in names if is_parsed and options.get(name) and name not in options["explicit"]]


def _has_only(candidates: Candidates, path: str) -> bool:
    """Returns whether `path` is the only candidate, both among the existing directories and for a new one."""
    return {candidates["new"], *(place["path"] for place in candidates["places"])} == {path}


def _with_stored_spelling(path: str, name: str) -> str:
    """Returns `path` with the cluster `name` in the Unicode normalization form of an existing directory, if any."""
    parent, _slash, last = path.rpartition("/")
    for spelling in unicode_spellings(name):
        variant = f"{parent}/{last.replace(name, spelling, 1)}"
        if os.path.isdir(variant):
            return variant
    return path


def _real_base(inventory: Inventory, paths: t.Mapping[str, str]) -> Path:
    """Returns the real path of the directory in which new CA and backup directories are created."""
    beside_target = Path(paths["variables"]).resolve().parent
    is_directory = Path(paths["variables"]) in inventory.sources
    if is_directory and os.access(beside_target, os.W_OK):
        # An inventory directory that is given as a link keeps new files beside its target, where other runs find them.
        return beside_target
    return Path(paths["files"]).resolve()


def _inventory_label(inventory: Inventory, base: Path) -> str:
    """Returns the name that tells this inventory from the others in `base`: that of its file or its directory."""
    directory = inventory.file.parent.resolve()
    if directory == base:
        return inventory.file.resolve().stem
    if base in directory.parents:
        return "-".join(directory.relative_to(base).parts)
    return directory.name


def _existing_directories(inventory: Inventory, kind: str, preferred: t.Sequence[Path]) -> list[Path]:
    """Returns the existing directories `kind`/NAME that a run could have used, by any path to this inventory.

    Apart from the `preferred` paths, which come first, a directory that any user could have created does not count.
    """
    starts = (inventory.file, inventory.file.resolve(), inventory.file.parent.resolve() / kind, Path.cwd() / kind)
    bases: list[Path] = []
    for start in (*starts, *inventory.sources):
        bases += start.parents
    others = []
    for base in dict.fromkeys(bases):
        for name in unicode_spellings(inventory.name):
            others += glob_paths(base / kind, glob.escape(name))
            others += glob_paths(base / kind, glob.escape(name) + "@*")
    by_real_path: dict[Path, Path] = {}
    for path in filter(os.path.isdir, (*preferred, *others)):
        if path in preferred or _is_trustworthy(path):
            by_real_path.setdefault(path.resolve(), path)
    return list(by_real_path.values())


def _is_trustworthy(path: Path) -> bool:
    """Returns False if another user owns the path's parent, within a world-writable directory such as /tmp."""
    return path.parent.lstat().st_uid == os.geteuid() or not path.parents[1].stat().st_mode & stat.S_IWOTH


def _public_key_digests(bundles: t.Iterable[str]) -> list[str]:
    """Returns the digests of the public keys in PEM bundles. They identify a CA even after it is extended."""
    keys: set[str] = set()
    for text in filter(None, bundles):
        # The tasks that need a damaged file report it.
        with contextlib.suppress(InvalidCertificate):
            keys.update(hashlib.sha256(ca.public_key.encode()).hexdigest() for ca in read_certificates(text.encode()))
    return sorted(keys)


def _trusted_ca_keys(options: Options) -> list[str]:
    """Returns the key digests of the CAs that the host's member trusts."""
    is_first_adoption = operation_of(options).takes_over and "config_dir" not in options["explicit"]
    member = options["own"]
    # Another tool may use one CA for several clusters, so a first adoption joins no other's directory.
    if not member and not is_first_adoption:
        member = options["instance"]
    return _public_key_digests(bundle["text"] for bundle in member.get("trusted", {}).values())


def _ca_place(path: Path) -> Place:
    """Describes a CA directory by the key digests of its CAs."""
    return {
        "path": str(path),
        "contents": [_public_key_digests(text_of(path / f"{name}.crt") for name in CA_PATHS)],
        "newest": "",
    }


def _backup_place(path: Path) -> Place:
    """Describes a backup directory by the member lists of its backups, and the time of the newest backup."""
    try:
        records = [backup.record for backup in taken_backups(str(path))]
    except OSError:
        # Another user's directory is no evidence of this cluster.
        records = []
    memberships = set()
    for record in records:
        if not record.members:
            continue
        labels = []
        for member in record.members:
            labels += member_labels(member.name, member.peer_urls)
        memberships.add(tuple(sorted(labels)))
    newest = max((record.taken_at or "" for record in records), default="")
    return {"path": str(path), "contents": sorted(map(list, memberships)), "newest": newest}
