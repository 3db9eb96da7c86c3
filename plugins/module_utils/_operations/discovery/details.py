# Copyright (c) 2026, the quorum.etcd founders
# GNU General Public License v3.0 or later (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Describes an instance that the role does not manage."""

from __future__ import annotations

import contextlib
import grp
import os
import pwd
import re
import typing as t

from ..._core.config.flags import known_to, supported_version
from ..._core.config.sources import CONFIG_FILE
from ..._core.discovery.contents import Contents, contents_of, drop_in_directives
from ..._core.discovery.files import Files
from ..._core.discovery.instance import Instance, host_of, urls_of
from ..._core.discovery.origins import PASSWORD_FILE
from ..._core.discovery.overrides import overriding_drop_ins
from ..._core.discovery.pods import is_api_server_of
from ..._core.discovery.supervisors import STATIC_POD
from ..._core.discovery.units import Unit
from ..data.data_dir import has_stored_keys, inspect_data_dir
from ..data.database_file import read_database
from ..host.local_address import is_local
from ..host.programs import Runner, binary_version
from ..service.static_pod import kubelet_runs
from .configuration import manifests
from .credentials import client_files, describe_ca, expired_files, has_stale_ca
from .host_files import read_text
from .schedule import job_variables

Data = t.Dict[str, t.Any]


def describe(
    instance: Instance, preferred_dir: str, credentials: t.Mapping[str, str], run: Runner, files: Files
) -> Data:
    """See the return values of member_discovery_info. An instance with a problem has only its directories."""
    database = read_database(instance.data_dir)
    member_id = inspect_data_dir(instance.data_dir, instance.settings.get("wal-dir", "")).member_id
    stored = [one for one in (database.members if database else None) or () if one.member_id == member_id]
    if instance.problem:
        for member in stored:
            recorded = {"name": member.name, "initial-advertise-peer-urls": ",".join(member.peer_urls)}
            recorded["advertise-client-urls"] = ",".join(member.client_urls)
            instance.settings.update({name: value for name, value in recorded.items() if value})
    settings, urls = instance.settings, urls_of(instance.settings)
    password_file = os.path.join(os.path.dirname(settings.get(CONFIG_FILE, "")), PASSWORD_FILE)
    # A wrapper script might start the member when it is asked for its version.
    binary = instance.binary if instance.unit and read_text(instance.binary, 4) == "\x7fELF" else ""
    version = supported_version(binary_version(run, binary)) if binary else None
    known, unit = known_to(version), instance.unit or Unit("")
    has_contents = instance.unit and not instance.problem
    contents = contents_of(instance, unit, files, known if version else None) if has_contents else Contents()
    client = client_files(instance, preferred_dir)
    return {
        # etcd ignores the variables and keys of flags that its version lacks.
        "settings": {name: value for name, value in settings.items() if name in known},
        "peer_urls": _peer_urls(instance, list(stored[0].peer_urls) if stored else []),
        "binary": binary,
        "uid": instance.uid,
        "has_keys": has_stored_keys(instance.data_dir),
        "authentication": bool(database and database.auth_enabled),
        "password_file": password_file if CONFIG_FILE in settings and read_text(password_file) else "",
        "client": client,
        "expired": expired_files(instance, {**client, **credentials}),
        "has_stale_ca": has_stale_ca(instance),
        "cas": {"ca": describe_ca(settings, ""), "peer-ca": describe_ca(settings, "peer-")},
        "next_settings": {name: value for name, value in instance.next_settings.items() if name in known},
        "start_problem": instance.start_problem,
        "companions": list(instance.companions),
        "shares_wal_parent": _has_neighbors(settings.get("wal-dir", "")),
        "lacks_kubelet": instance.kind == STATIC_POD and not kubelet_runs(),
        "api_servers": [
            path for path, file in manifests().items() if is_api_server_of(read_text(file), urls["listen_client_urls"])
        ],
        "files": [unit.path, *(path for one in unit.environment_files for path in files.glob(one.lstrip("-")))]
        if unit.path
        else [],
        "directives": list(map(list, contents.directives)),
        "variables": dict(contents.variables),
        "losses": list(map(list, contents.losses)),
        "unused": list(contents.unused),
        "drop_ins": list(unit.drop_ins),
        "drop_in_keys": sorted({one.key for one in drop_in_directives(unit)}),
        "overriding_drop_ins": overriding_drop_ins(unit),
        "schedule": job_variables(unit.name),
        **_account(instance, unit),
    }


def _peer_urls(instance: Instance, stored: list[str]) -> list[str]:
    """etcd ignores the flag once it has data. The flag counts only if the host has lost the stored address."""
    configured = urls_of(instance.settings)["peer_urls"]
    with contextlib.suppress(OSError, ValueError):
        if "initial-advertise-peer-urls" in instance.settings and _has_moved(stored):
            return configured
    return stored or configured


def _has_moved(urls: t.Sequence[str]) -> bool:
    hosts = [host_of(url).strip("[]") for url in urls]
    return all((":" in host or host.replace(".", "").isdecimal()) and not is_local(host) for host in hosts)


def _has_neighbors(wal_dir: str) -> bool:
    parent, name = os.path.split(wal_dir)
    own = re.compile(rf"{re.escape(name)}([.]tmp|[.]new|-before-restore-.*)?|lost[+]found")
    return os.path.isdir(parent) and not all(map(own.fullmatch, os.listdir(parent)))


def _account(instance: Instance, unit: Unit) -> Data:
    """A launcher may have changed the user. A container may have users that the host lacks."""
    is_switched = instance.unit and instance.uid and not instance.image
    user, group = str(instance.uid) if is_switched else unit.user or "root", unit.group
    with contextlib.suppress(KeyError):
        account = pwd.getpwuid(int(user)) if user.isdecimal() else pwd.getpwnam(user)
        user, group = account.pw_name, group or str(account.pw_gid)
        group = grp.getgrgid(int(group)).gr_name if group.isdecimal() else group
    return {"user": user, "group": group or user}
