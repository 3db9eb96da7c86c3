# Copyright (c) 2026, the quorum.etcd founders
# GNU General Public License v3.0 or later (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""The result of host_discovery.discover.

Like the other records in this package, these describe JSON, and have only the keys that the role's rules read.
"""

from __future__ import annotations

import typing as t

# Free-form values, such as etcd settings and the arguments of a call.
Data = t.Dict[str, t.Any]


class SupervisorData(t.TypedDict):
    """The systemd unit or other supervisor that starts an etcd process."""

    # systemd, static_pod or none.
    kind: str
    # The name of the unit, or the path of the manifest.
    name: str


class Bundle(t.TypedDict):
    """A file of PEM certificates on a host."""

    path: str
    text: str


class FoundCa(Bundle):
    """A CA bundle that a discovered member trusts, with facts about the member's own certificate."""

    key: str
    # The lifetimes of the CA and of the member's certificate.
    days: int
    certificate_days: int
    # Whether the first CA of the bundle has signed the member's certificate.
    signs: bool
    names: list[str]


class ExpiredFile(Bundle):
    """A file with an expired certificate. `text` is that certificate alone."""

    date: str
    is_ca: bool
    # Whether the member or the playbooks cannot work without it.
    required: bool
    # `ca` or `peer-ca` if the first CA of that bundle has signed it; otherwise empty.
    signer: str


class InstanceData(t.TypedDict, total=False):
    """An etcd instance that was discovered on a host. The dictionary is empty if there is none."""

    supervisor: SupervisorData
    # k3s or RKE2 for the etcd of these distributions, otherwise empty.
    distribution: str
    managed: bool
    running: bool
    enabled: bool
    settings: dict[str, str]
    # The settings after a restart; empty if they are unknown.
    next_settings: dict[str, str]
    # Why the next start is known to fail or to do harm.
    start_problem: str
    # The files of the unit that set force-new-cluster.
    forcing_files: list[str]
    # The database and WAL files that were deleted, moved or replaced while the process has them open.
    detached: list[str]
    problem: str
    image: str
    unit_binary: str
    # The files and symbolic links whose replacement would change the binary. Empty if they are unknown.
    binary_paths: list[str]
    # For a stopped unit, the units whose start also starts it.
    started_by: list[str]
    # The variables in files that the role does not control, as (file, variable, value). The value is None for a
    # variable in a systemd drop-in, which applies only if the role's own files do not set it.
    overrides: list[tuple[str, str, str | None]]
    trusted: dict[str, Bundle]
    # Whether the role started the process, even if another tool has overwritten the unit since.
    started_by_role: bool
    # Empty unless the role manages the unit.
    config_dir: str
    cluster_name: str
    # Only another tool's instance with known settings has the rest.
    peer_urls: list[str]
    binary: str
    uid: int
    user: str
    group: str
    has_keys: bool
    authentication: bool
    password_file: str
    client: dict[str, str]
    cas: dict[str, FoundCa]
    expired: list[ExpiredFile]
    # The process was started before its expired CA was renewed.
    has_stale_ca: bool
    companions: list[str]
    shares_wal_parent: bool
    lacks_kubelet: bool
    api_servers: list[str]
    # The other files from which the kubelet may start this pod or an API server, by the path of its manifest.
    manifest_copies: dict[str, list[str]]
    files: list[str]
    directives: list[list[str]]
    variables: dict[str, str]
    losses: list[list[str]]
    unused: list[str]
    drop_ins: list[str]
    drop_in_keys: list[str]
    overriding_drop_ins: list[str]
    schedule: Data


class System(t.TypedDict, total=False):
    """A host's architecture and Linux distribution. The dictionary is empty for an unreachable host."""

    architecture: str
    name: str
    ids: list[str]
    version: str


class LastRun(t.TypedDict):
    """The playbook run that last locked a host against other runs, and whether it still holds that lock."""

    run_id: str
    held: bool


class Discovery(t.TypedDict, total=False):
    """The etcd instances and host facts that a discovery returns; empty for an unreachable host."""

    instances: list[InstanceData]
    # What may run a member, but has settings that cannot be determined. `problem` has the cause.
    unknown: list[InstanceData]
    # The `binary_paths` of each unit that runs etcd but no member, such as a gRPC proxy.
    proxies: dict[str, list[str]]
    # The timers of other tools whose services mention etcd.
    timers: list[str]
    masked: list[str]
    # The unit files of other tools that have the names of the role's timers and their services.
    backup_units: list[str]
    # The path of the role's etcdctl script for each unit. Empty if it cannot be installed.
    scripts: dict[str, str]
    # The requested directories that hold a database with keys.
    data_dirs: list[str]
    # None unless the role has configured a member with an address that the host still has, and that is neither
    # loopback nor IPv6 link-local.
    address: str | None
    # The host's `addresses`, the `routes` of its main table, and its `local` networks. None if they cannot be queried.
    interfaces: Data | None
    system: System
    lease: LastRun | None
    was_uninstalled: bool
