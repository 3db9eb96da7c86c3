# Copyright (c) 2026, the quorum.etcd founders
# GNU General Public License v3.0 or later (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""The desired state of a host, in the parts from which role/run/desired.py assembles it."""

from __future__ import annotations

import typing as t

from .discovery import Data, SupervisorData


class PathData(t.TypedDict, total=False):
    """A path on a host, with its owner, group and mode."""

    path: str
    # Names or numeric IDs. Both default to root.
    owner: str
    group: str
    # In octal. The default is 0755 for a directory, and 0644 for a file.
    mode: str


class DirectoryData(PathData, total=False):
    """A directory to create. Missing parents are created world-readable."""

    # Whether to delete everything in it other than the requested files.
    exclusive: bool


class FileData(PathData, total=False):
    """A file to write. A symbolic link at its path is replaced, not followed. A secret content is passed separately."""

    content: str
    # Binary content in Base64, which the diff does not show.
    program: str


class RenameData(t.TypedDict):
    """A file to move to `path`, on the same file system. It is skipped if an earlier run has moved it."""

    source: str
    path: str


class AccountData(t.TypedDict):
    """A system account that cannot log in. Its home is not created, and an existing user or group is not changed."""

    user: str
    group: str
    home: str


class KeyPair(t.TypedDict):
    certificate: str
    key: str
    ca_cert: str


class Mode(t.TypedDict):
    """The role's entry point in this run, and what it may change on a host."""

    entry_point: str
    # Unlike ansible_check_mode, it follows the keyword `check_mode`.
    check_mode: bool
    read_only: bool
    # Whether `restore_keys` has neither a source nor a selection, and so saves the history on the controller.
    saves_history: bool
    is_foreign: bool
    # What the run makes match the inventory on this host. All three are false if another tool manages the member.
    manages_host: bool
    manages_authentication: bool
    manages_certificates: bool
    renew: str
    version: str


class Paths(t.TypedDict):
    """The paths of the files and directories that the role uses on a host."""

    binary: str
    pki: str
    unit_file: str
    settings_file: str
    change_record: str
    wal_dir: str
    first_start_file: str
    unfinished_file: str
    snapshot_copy: str
    staging_dir: str
    apt_config: str
    packages_dir: str
    unpacked_dir: str
    needrestart_config: str
    uninstalled_file: str
    wiped_file: str


class Storage(t.TypedDict):
    """A member's directories with their owners and modes, and the paths that hold its data and keys."""

    disks: list[str]
    custom_wal_dir: str
    directories: list[DirectoryData]
    private_paths: list[str]
    data_paths: list[str]
    unfinished_marker: FileData


class Tls(t.TypedDict):
    """The source of a member's certificates, their paths, and etcd's settings for them."""

    manages_tls: bool
    host_certificates: bool
    private_ca: bool
    given_certificates: bool
    trust_files: list[str]
    tls_settings: dict[str, str]
    credentials: dict[str, str]
    lacks_client_certificate: bool
    tls_files: dict[str, KeyPair]
    ca_host: str
    ca_is_remote: bool
    bundle_files: list[str]
    leaf_files: list[str]
    certificate_files: list[str]


class Network(t.TypedDict):
    """The ports to open in a host's firewall, and the member's target for Prometheus."""

    firewall_ports: list[str]
    scrape_target: Data


class InstallationData(t.TypedDict):
    """The packages or the release archive from which a host gets etcd."""

    packages: list[str]
    hold_command: list[str]
    release_command: list[str]
    archive_version: str
    uses_mirror: bool
    former_binary: str


class BackupOptions(t.TypedDict):
    """The options of etcd_backup for a backup to the controller."""

    keep: int | None
    keep_days: int
    src: str
    rehearse_with: str


class JobData(t.TypedDict):
    """A scheduled job, such as a backup: its systemd timer and service."""

    name: str
    title: str
    unit: str
    # Empty if the inventory does not enable the job.
    calendar: str
    # The seconds between two runs. Unless 0, they set the schedule, and `calendar` is only a description.
    interval: int
    # Whether the job runs only while the member's unit does, and at a different time on each host.
    works_on_member: bool
    needs_quorum: bool
    user: str
    group: str
    # The directory of the job's status file.
    directory: str
    writable: list[str]
    unit_file: str
    timer_file: str
    program_file: str
    config_file: str
    # The unit files of other tools that have the same names.
    conflicts: list[str]


class Desired(Mode, Paths, Storage, Tls, Network, InstallationData):
    """The complete desired state of a host, derived from its role variables."""

    settings: Data
    lease_ttl: int
    jobs: dict[str, JobData]
    # The jobs that this run may install or remove.
    managed_jobs: list[str]
    supervisor: SupervisorData
    unit: str
    manifest: str
    image: str
    member_files: list[str]
    backup: BackupOptions
