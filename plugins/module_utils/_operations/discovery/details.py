# Copyright (c) 2026, the quorum.etcd founders
# GNU General Public License v3.0 or later (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Describes an etcd instance that the role does not manage, such as one that another tool has deployed."""

from __future__ import annotations

import contextlib
import grp
import os
import re
import typing as t

from ..._core.config.flags import names_known_to, supported_version
from ..._core.config.sources import CONFIG_FILE
from ..._core.discovery.contents import Contents, contents_of, drop_in_directives
from ..._core.discovery.files import Files
from ..._core.discovery.instance import Instance, host_of, urls_of
from ..._core.discovery.origins import PASSWORD_FILE
from ..._core.discovery.overrides import overriding_drop_ins
from ..._core.discovery.pods import api_server_copies, is_api_server_of
from ..._core.discovery.supervisors import STATIC_POD
from ..._core.discovery.units import Unit
from ..._formats.bounded import read_start
from ..data.data_dir import has_stored_keys, inspect_data_dir
from ..data.database_file import read_database
from ..host.local_address import is_local
from ..host.programs import Runner, binary_version
from ..host.system_facts import find_user
from ..service.static_pod import kubelet_runs
from .configuration import find_manifests
from .credentials import client_files, describe_ca, expired_files, has_stale_ca
from .host_files import read_text, searched_text
from .schedule import job_variables

Data = t.Dict[str, t.Any]

_ELF_MAGIC = b"\x7fELF"


def describe_foreign_instance(
    instance: Instance, preferred_dir: str, credentials: t.Mapping[str, str], run: Runner, files: Files
) -> Data:
    """Returns the settings, credentials, files and unit details of an etcd that the role does not manage.

    `_core/records/discovery.py` lists the keys. Client TLS files are looked for in `preferred_dir` first.
    In the search for expired certificates, `credentials` replace those that were found.
    """
    database = read_database(instance.data_dir)
    member_id = inspect_data_dir(instance.data_dir, instance.settings.get("wal-dir", "")).member_id
    own_records = []
    if database and database.members:
        own_records = [member for member in database.members if member.member_id == member_id]
    if instance.problem:
        # The settings of such an instance have only its directories, so take its identity from the database.
        for member in own_records:
            recorded = {
                "name": member.name,
                "initial-advertise-peer-urls": ",".join(member.peer_urls),
                "advertise-client-urls": ",".join(member.client_urls),
            }
            instance.settings.update({name: value for name, value in recorded.items() if value})
    settings = instance.settings
    urls = urls_of(instance.settings)
    # A wrapper script might start the member when it is asked for its version.
    binary = _elf_binary(instance)
    version = supported_version(binary_version(run, binary)) if binary else None
    known_flags = names_known_to(version)
    unit = instance.unit or Unit("")
    contents = Contents()
    if instance.unit and not instance.problem:
        flags_of_version = known_flags if version else None
        contents = contents_of(instance, unit, files, flags_of_version)
    stored_peer_urls = list(own_records[0].peer_urls) if own_records else []
    client = client_files(instance, preferred_dir)
    api_servers = _api_server_manifests(urls["listen_client_urls"], files)
    copies = {instance.name: list(instance.copies), **api_servers}
    return {
        # etcd ignores the variables and keys of flags that its version lacks.
        "settings": {name: value for name, value in settings.items() if name in known_flags},
        "peer_urls": _peer_urls(instance, stored_peer_urls),
        "binary": binary,
        "uid": instance.uid,
        "has_keys": has_stored_keys(instance.data_dir),
        "authentication": bool(database and database.auth_enabled),
        "password_file": _password_file(settings),
        "client": client,
        "expired": expired_files(instance, {**client, **credentials}),
        "has_stale_ca": has_stale_ca(instance),
        "cas": {"ca": describe_ca(settings, ""), "peer-ca": describe_ca(settings, "peer-")},
        "next_settings": {name: value for name, value in instance.next_settings.items() if name in known_flags},
        "companions": list(instance.companions),
        "shares_wal_parent": _shares_wal_parent(settings.get("wal-dir", "")),
        "lacks_kubelet": instance.kind == STATIC_POD and not kubelet_runs(),
        "api_servers": list(api_servers),
        "manifest_copies": {manifest: paths for manifest, paths in copies.items() if paths},
        "files": _unit_files(unit, files),
        "directives": list(map(list, contents.directives)),
        "variables": dict(contents.variables),
        "losses": list(map(list, contents.losses)),
        "unused": list(contents.unused),
        "drop_ins": list(unit.drop_ins),
        "drop_in_keys": sorted({directive.key for directive in drop_in_directives(unit)}),
        "overriding_drop_ins": overriding_drop_ins(unit),
        "schedule": job_variables(unit.name),
        **_account(instance, unit),
    }


def _elf_binary(instance: Instance) -> str:
    """Returns the program of an instance that has a systemd unit; empty without a unit, or if it is not an ELF file."""
    if instance.unit and read_start(instance.binary, len(_ELF_MAGIC)) == _ELF_MAGIC:
        return instance.binary
    return ""


def _password_file(settings: t.Mapping[str, str]) -> str:
    """Returns the path of a non-empty password file beside etcd's configuration file; empty if there is none."""
    if CONFIG_FILE not in settings:
        return ""
    path = os.path.join(os.path.dirname(settings[CONFIG_FILE]), PASSWORD_FILE)
    return path if read_text(path) else ""


def _api_server_manifests(client_urls: t.Sequence[str], files: Files) -> dict[str, list[str]]:
    """Returns the manifest, with its copies, of each Kubernetes API server here that uses the etcd at these URLs."""
    manifests = find_manifests()
    texts = {path: searched_text(file) for path, file in manifests.items()}
    using = {path: file for path, file in manifests.items() if is_api_server_of(texts[path], client_urls)}
    return api_server_copies(using, texts, files)


def _unit_files(unit: Unit, files: Files) -> list[str]:
    """Returns the paths of a unit's file and of its existing environment files; empty if the unit has no file."""
    if not unit.path:
        return []
    paths = [unit.path]
    for pattern in unit.environment_files:
        paths += files.glob(pattern.lstrip("-"))
    return paths


def _peer_urls(instance: Instance, stored: list[str]) -> list[str]:
    """Returns a member's effective peer URLs, which are normally those `stored` in its database.

    Returns the configured URLs if none are stored, or if the flag is set and the host has lost the stored addresses.
    """
    configured = urls_of(instance.settings)["peer_urls"]
    with contextlib.suppress(OSError, ValueError):
        # etcd ignores the flag once it has data. The flag counts only if the host has lost the stored address.
        if "initial-advertise-peer-urls" in instance.settings and _has_lost_addresses(stored):
            return configured
    return stored or configured


def _has_lost_addresses(urls: t.Sequence[str]) -> bool:
    """Returns whether every URL has an IP address, rather than a name, that is not assigned to this host."""
    hosts = [host_of(url).strip("[]") for url in urls]
    for host in hosts:
        is_ip_address = ":" in host or host.replace(".", "").isdecimal()
        if not is_ip_address or is_local(host):
            return False
    return True


def _shares_wal_parent(wal_dir: str) -> bool:
    """Returns whether the parent of the WAL directory contains anything but that WAL, its copies and lost+found."""
    parent, name = os.path.split(wal_dir)
    own_entry = re.compile(rf"{re.escape(name)}([.]tmp|[.]new|-before-restore-.*)?|lost[+]found")
    return os.path.isdir(parent) and not all(map(own_entry.fullmatch, os.listdir(parent)))


def _account(instance: Instance, unit: Unit) -> Data:
    """Returns the `user` and `group` that run an etcd instance, as names where the host knows them."""
    user = unit.user or "root"
    group = unit.group
    # A launcher may have changed the user. A container may have users that the host lacks.
    if instance.unit and instance.uid and not instance.image:
        user = str(instance.uid)
    with contextlib.suppress(KeyError):
        account = find_user(user)
        user = account.pw_name
        group = group or str(account.pw_gid)
        if group.isdecimal():
            group = grp.getgrgid(int(group)).gr_name
    return {"user": user, "group": group or user}
