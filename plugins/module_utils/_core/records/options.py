# Copyright (c) 2026, the quorum.etcd founders
# GNU General Public License v3.0 or later (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""The result of role_options: a host's parsed variables without their prefix, and what follows from them."""

from __future__ import annotations

import typing as t

from .clients import ClientData
from .desired import Desired
from .discovery import Data, InstanceData, LastRun, System


class Variables(t.TypedDict):
    """A host's parsed role variables, without the prefix `etcd_cluster_`.

    A variable that is invalid, or has no default, is missing unless the entry point requires it.
    """

    group: str
    name: str
    member_name: str
    member: str
    network: str
    address: str
    service: str
    system_user: str
    system_group: str
    preset: str
    version: str
    upgrade_to: str
    downgrade_to: str
    install_from: str
    mirror: str
    download_dir: str
    archive: str
    archive_checksum: str
    program_dir: str
    config_dir: str
    data_dir: str
    wal_dir: str
    certificates: str
    ca_host: str
    ca_dir: str
    ca_cert: str
    server_cert: str
    server_key: str
    client_cert: str
    client_key: str
    peer_ca_cert: str
    peer_cert: str
    peer_key: str
    host_ca_cert: str
    host_client_cert: str
    host_client_key: str
    forget: str
    restore_from: str
    restore_until: str
    restore_revision: str
    restore_keys: list[str]
    backup_identity: str
    backup_recipients: list[str]
    recover_from: str
    rehearse_from: str
    backup_dir: str
    backup_host_dir: str
    backup_schedule: str
    maintain_schedule: str
    textfile_dir: str
    monitoring_dir: str
    restore_again: str
    before_reboot_tasks: str
    tls: bool
    validate_certs: bool
    sandbox: bool
    hold_packages: bool
    manage_firewall: bool
    remove_unlisted: bool
    wipe_stale_data: bool
    rotate_ca: bool
    downgrade_cancel: bool
    keep_old_ca: bool
    pause_rotation: bool
    upgrade_take_snapshots: bool
    backup_rehearse: bool
    backup_before_change: bool
    # None stands for auto.
    check_hashes: bool | None
    compact: bool
    recover_database_only: bool
    restore_skip_hash_check: bool
    renew_before_days: int
    backup_keep: int | None
    backup_keep_days: int
    backup_wal_interval: int
    backup_offsite_timeout: int
    request_timeout: int
    wait_timeout: int
    stall_timeout: int
    wait_for_run: int
    ca_days: int
    certificate_days: int
    defrag_threshold: int
    defrag_min_size: int
    restore_max_size: int
    peer_urls: list[str]
    client_urls: list[str]
    listen_peer_urls: list[str]
    listen_client_urls: list[str]
    metrics_urls: list[str]
    endpoints: list[str]
    members: list[str]
    accept: list[str]
    packages: list[str]
    certificate_names: list[str]
    backup_offsite_command: list[str]
    backup_host_offsite_command: list[str]
    settings: Data
    unit_settings: Data
    reboot_options: Data
    clients: list[ClientData]


class HostFacts(t.TypedDict):
    """The discovered facts about a host, its etcd member and any other etcd instances on it."""

    is_deployed: bool
    unit_binary: str
    # The cluster name in the role's unit.
    unit_name: str
    # The host's other etcd instances, and the `binary_paths` of the units that run etcd without being members.
    neighbors: list[InstanceData]
    proxies: dict[str, list[str]]
    own: InstanceData
    detached: list[str]
    timers: list[str]
    backup_units: list[str]
    scripts: dict[str, str]
    system: System
    last_run: LastRun | None


class Interfaces(t.TypedDict):
    """A host's network interfaces and known addresses, from which a HostNetwork is constructed."""

    interfaces: t.Mapping[str, t.Any] | None
    login: str
    gathered: str


class Addressing(t.TypedDict):
    """The facts from which the role chooses a member's address if the inventory does not set one."""

    host: Interfaces
    # The address of the host's existing member, and the address chosen for a new member. Either may be empty.
    kept: str
    selected: str
    is_unset: bool
    # The first URL variable that is derived from an address that must be on the members' network, or empty.
    follows: str
    # Whether etcd listens on the address.
    must_be_local: bool


class Adopted(t.TypedDict):
    """The value of a role variable for an adopted member, and whether it equals the role's default."""

    value: t.Any
    is_default: bool


class CommandLine(t.TypedDict):
    """The arguments of ansible-playbook that can be printed, and the names of the options and variables that cannot."""

    arguments: list[str]
    omitted: list[str]


class Options(Variables, HostFacts):
    """A host's role variables, discovered facts and desired state, as the action role_options returns them."""

    desired: Desired
    # Identifies one use of the role in a play.
    role_id: str
    # Another tool's instance that the run operates or replaces.
    instance: InstanceData
    # In a diagnosis, the `msg` and any `refusal` of a failed discovery. The options then lack the host's facts.
    discovery_failure: Data
    # Whether etcd_cluster_accept is an extra variable, and so was given for this run.
    accept_is_extra: bool
    # The variables that the user has set.
    explicit: list[str]
    # Whether the user has written etcd_cluster_backup_recipients as a literal [].
    requests_plaintext: bool
    # Where the run's variables come from, as the fields of a Sources.
    sources: Data
    command_line: CommandLine
    whole_command_line: CommandLine
    other_data: list[str]
    adopted: dict[str, Adopted]
    addressing: Addressing
    takeover: list[str]
    # In `check`, the mistakes in variables that only the comparison with the inventory needs.
    problems: list[str]
    evaluated: dict[str, str]
    # The fields of a Survey. Empty if the default CA and backup directories are the only candidates.
    survey: Data
