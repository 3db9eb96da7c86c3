# Copyright (c) 2026, the quorum.etcd founders
# GNU General Public License v3.0 or later (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""The desired state of a host: everything that follows from the parsed options alone."""

from __future__ import annotations

import re
import typing as t
from collections import defaultdict

from ...discovery.launch import normal_path
from ...discovery.origins import DATA_DIRS
from ...discovery.supervisors import SYSTEMD
from ...options.variables import flag_settings, flags
from ...records.desired import BackupOptions, Desired, DirectoryData, Mode, Network, Paths, Storage, Tls
from ...records.discovery import Data
from ...records.options import Options
from ...service.jobs import KINDS, STATE_DIR
from ..existing.foreign import foreign_state, host_credentials
from ..existing.selection import stays_foreign
from ..install.installation import installation_state
from ..install.jobs import desired_job, managed_jobs
from ..tls.host_certificates import HOST, host_tls_state
from . import operations as ops
from .state import unique

_HOURLY_COMPACTION = {"auto-compaction-mode": "periodic", "auto-compaction-retention": "1h"}
PRESETS: dict[str, Data] = {
    "default": {},
    "ssd": {"quota-backend-bytes": 8 * 2**30, **_HOURLY_COMPACTION},
    "wan": {"heartbeat-interval": 300, "election-timeout": 3000, "snapshot-catchup-entries": 50000},
    "small": {"quota-backend-bytes": 2**30, "snapshot-count": 10000, "max-wals": 2, **_HOURLY_COMPACTION},
}
LEAF_FILES = ("server.key", "server.crt", "peer.key", "peer.crt", "client.key", "client.crt")
_REBOOT_TIMEOUT = 600
_WAITS_PER_MOVE = 3
_LEASE_MARGIN_SECONDS = 60


def desired_state(parsed: t.Mapping[str, t.Any], entry_point: str, check_mode: bool) -> Desired:
    """Returns the paths, settings, jobs and mode that follow from a host's parsed options for this entry point."""
    # An option that could not be parsed counts as empty. Only entry points that do not need it get this far.
    options = t.cast(Options, defaultdict(str, parsed))
    operation = ops.OPERATIONS[entry_point]
    paths = _paths(options)
    is_foreign = stays_foreign(options["instance"], entry_point)
    mode = _mode(options, operation, check_mode, is_foreign)
    tls = _tls(options, paths["pki"])
    desired: Desired = {
        **mode,
        **paths,
        **_storage(options, paths, tls["manages_tls"]),
        **tls,
        **_network(options),
        **installation_state(options, mode["version"], paths["binary"]),
        "settings": _settings(options, paths, tls["tls_settings"]),
        "lease_ttl": _lease_ttl(options, operation),
        "jobs": {name: desired_job(options, name) for name in KINDS},
        "managed_jobs": managed_jobs(options, operation, is_foreign),
        "supervisor": {"kind": SYSTEMD, "name": options["service"]},
        "unit": options["service"],
        "manifest": "",
        "image": "",
        "member_files": [paths["settings_file"], paths["unit_file"], f"{paths['pki']}/server.crt"],
        "backup": _backup_options(options, operation, _rehearsal_binary(options, operation, paths["binary"])),
    }
    if options["instance"] and operation.takes_over:
        desired["member_files"] += options["instance"]["files"]
    if is_foreign:
        desired = foreign_state(options, desired)
        desired["backup"] = _backup_options(options, operation, desired["binary"])
    return desired


def _lease_ttl(options: Options, operation: ops.Operation) -> int:
    """Returns the seconds for which a run locks a host. The lock must outlast the longest action on a member."""
    seconds = _WAITS_PER_MOVE * (options["wait_timeout"] or 0) + _LEASE_MARGIN_SECONDS
    reboot_timeout = str((options["reboot_options"] or {}).get("reboot_timeout", _REBOOT_TIMEOUT))
    if operation.reboots and reboot_timeout.isdecimal():
        # ansible.builtin.reboot applies its timeout twice.
        seconds += 2 * int(reboot_timeout)
    return seconds


def _mode(options: Options, operation: ops.Operation, check_mode: bool, is_foreign: bool) -> Mode:
    """Returns what this run manages and whether it may write. The entry points share their task files."""
    lacks_consent = operation.uses_survivor and not options["recover_from"]
    only_lists = operation.copies_keys and not options.get("restore_keys")
    has_source = any(map(options.get, ("restore_from", "restore_until", "restore_revision")))
    renew = "due"
    if operation.rotates_certificates:
        renew = "ca" if options["rotate_ca"] else "all"
    return {
        "entry_point": operation.name,
        "check_mode": check_mode,
        "read_only": check_mode or operation.is_preview or lacks_consent or only_lists,
        "saves_history": only_lists and not has_source,
        "is_foreign": is_foreign,
        "manages_host": operation.deploys and not is_foreign,
        "manages_authentication": operation.enables_authentication and not is_foreign,
        "manages_certificates": operation.installs_certificates and not is_foreign,
        "renew": renew,
        "version": options[operation.version_option] if operation.version_option else "",
    }


def _paths(options: Options) -> Paths:
    """Returns the paths of the files and directories that the role uses on a host."""
    config = options["config_dir"]
    unit = f"/etc/systemd/system/{options['service']}"
    # Beside the binaries, so that a rename installs them. The name is fixed, so that a run finds earlier leftovers.
    staging = f"{options['program_dir']}/.quorum-etcd"
    return {
        "binary": f"{options['program_dir']}/etcd",
        "pki": f"{config}/pki",
        "unit_file": f"{unit}.service",
        "settings_file": f"{config}/etcd.env",
        "change_record": f"{config}/change.json",
        # etcd creates the WAL directory by a rename, so it cannot be a mount point.
        "wal_dir": f"{options['wal_dir'] or options['data_dir'] + '/member'}/wal",
        # The unit deletes these three when the member is ready.
        "first_start_file": f"{config}/first_start.env",
        "unfinished_file": f"{config}/unfinished",
        "snapshot_copy": f"{options['data_dir']}/restore.snapshot",
        "staging_dir": staging,
        "apt_config": f"{staging}/apt.conf",
        "packages_dir": f"{staging}/packages",
        "unpacked_dir": f"{staging}/unpacked",
        "needrestart_config": "/etc/needrestart/needrestart.conf",
        # `uninstall` writes these after its backup and before its wipe. A deployment deletes them.
        "uninstalled_file": f"{STATE_DIR}/{options['service']}.uninstalled",
        "wiped_file": f"{STATE_DIR}/{options['service']}.wiped",
    }


def _storage(options: Options, paths: Paths, manages_tls: bool) -> Storage:
    """Returns the member's directories with their owners and modes, and the paths that hold its data and keys."""
    disks = list(dict.fromkeys(filter(None, (options["data_dir"], options["wal_dir"]))))
    custom_wal_dir = paths["wal_dir"] if options["wal_dir"] else ""
    data_directories = list(filter(None, (f"{options['data_dir']}/member", custom_wal_dir)))
    shared: DirectoryData = {"group": options["system_group"]}
    private: DirectoryData = {**shared, "owner": options["system_user"], "mode": "0700"}
    directories: list[DirectoryData] = [{"path": options["config_dir"], **shared}]
    directories += [{"path": disk, **private} for disk in disks]
    # Debian's postinst script makes /var/lib/etcd accessible to its owner only.
    if options["install_from"] == "package" and any(disk.startswith("/var/lib/etcd/") for disk in disks):
        directories.insert(0, {"path": "/var/lib/etcd", **private})
    data_paths = []
    for path in data_directories:
        # A restore stages its data with the suffix.
        data_paths += [f"{path}.new", path]
    keys = []
    if manages_tls:
        directories.append({"path": paths["pki"], **shared})
        keys = [f"{paths['pki']}/server.key", f"{paths['pki']}/peer.key"]
    return {
        "disks": disks,
        "custom_wal_dir": custom_wal_dir,
        "directories": directories,
        "private_paths": data_directories + keys,
        "data_paths": data_paths,
        # A configured host that has neither data nor this file has lost its data.
        "unfinished_marker": {
            "path": paths["unfinished_file"],
            "content": f"The etcd of this host has yet to become a member of {options['name']}.\n",
        },
    }


def _tls(options: Options, pki: str) -> Tls:
    """Returns the source of the certificates, their paths in the directory `pki`, and etcd's settings for them."""
    source = options["certificates"] if options["tls"] else ""
    if source == HOST:
        without_tls = _tls(t.cast(Options, defaultdict(str)), pki)
        return host_tls_state(options, without_tls)
    bundles = [f"{pki}/{name}" for name in ("ca.crt", "peer-ca.crt") if options["tls"]]
    leaves = [f"{pki}/{name}" for name in LEAF_FILES if options["tls"]]
    client_files = {}
    if options["tls"]:
        client_files = {"ca_cert": "ca.crt", "client_cert": "client.crt", "client_key": "client.key"}
    return {
        "manages_tls": bool(options["tls"]),
        "host_certificates": False,
        "trust_files": [],
        "tls_settings": {
            flag: f"{pki}/{_pki_file_name(name)}" for name, flag in flags(certificates=True).items() if options["tls"]
        },
        "credentials": {
            name: host_credentials(options).get(name, f"{pki}/{file}") for name, file in client_files.items()
        },
        "lacks_client_certificate": False,
        "tls_files": {
            kind: {"certificate": f"{pki}/{kind}.crt", "key": f"{pki}/{kind}.key", "ca_cert": f"{pki}/{ca}.crt"}
            for kind, ca in (("client", "ca"), ("peer", "peer-ca"))
            if options["tls"]
        },
        "private_ca": source == "private_ca",
        "given_certificates": source == "given",
        "ca_host": options["ca_host"] if source == "private_ca" else "localhost",
        "ca_is_remote": source == "private_ca" and options["ca_host"] not in ("localhost", "127.0.0.1"),
        "bundle_files": bundles,
        "leaf_files": leaves,
        "certificate_files": [path for path in bundles + leaves if path.endswith(".crt")],
    }


def _pki_file_name(option: str) -> str:
    """Returns the file name for a certificate or key option, such as `peer-ca.crt` for `peer_ca_cert`."""
    return option.replace("_cert", ".crt").replace("_key", ".key").replace("_", "-")


def _network(options: Options) -> Network:
    """Returns the ports to open in the firewall, and the member's target for Prometheus."""
    urls = (*options["listen_peer_urls"], *options["listen_client_urls"], *options["metrics_urls"])
    external = [url for url in urls if not re.match(r"https?://(127[.]|\[::1\])", url)]
    address = options["address"]
    url_host = f"[{address}]" if ":" in address else address
    return {
        "firewall_ports": unique(url.rstrip("/").rpartition(":")[2] for url in external),
        "scrape_target": {
            "name": options["member_name"],
            "address": url_host,
            "metrics_urls": options["metrics_urls"],
            "client_urls": options["client_urls"],
        },
    }


def _settings(options: Options, paths: Paths, tls_settings: dict[str, str]) -> Data:
    """Returns etcd's settings. Dedicated variables override etcd_cluster_settings, which overrides the preset."""
    # A member that has lost its data must never bootstrap a cluster of its own.
    settings: Data = {"initial-cluster-state": "existing"}
    if options["tls"]:
        settings.update({**tls_settings, "client-cert-auth": True, "peer-client-cert-auth": True})
    declared = flag_settings({**options, "wal_dir": options["wal_dir"] and paths["wal_dir"]})
    return {**settings, **PRESETS.get(options["preset"], {}), **(options["settings"] or {}), **declared}


def _rehearsal_binary(options: Options, operation: ops.Operation, binary: str) -> str:
    """Returns the etcd binary for the test restore of a backup. `binary` is the path that the inventory describes."""
    if operation.only_backs_up and "program_dir" in options["explicit"]:
        return binary
    # Prefer the member's present binary, because a backup precedes the installation of another one.
    return options["unit_binary"] or (options["instance"] or {}).get("binary") or binary


def _backup_options(options: Options, operation: ops.Operation, binary: str) -> BackupOptions:
    """Returns the options of a backup to the controller. `binary` is the etcd for any test restore."""
    # Retention could delete the snapshot that is about to be restored.
    keeps_all = operation.restores_file or operation.copies_keys
    existing = options["rehearse_from"] if operation.only_backs_up else ""
    rehearses = options["backup_rehearse"] or existing
    return {
        "keep": None if keeps_all else options["backup_keep"],
        "keep_days": 0 if keeps_all else options["backup_keep_days"],
        "src": existing,
        "rehearse_with": binary if rehearses else "",
    }


def discovery_query(
    parsed: t.Mapping[str, t.Any], needs_address: bool, entry_point: str, explicit: t.Container[str] = ()
) -> Data:
    """Returns the arguments of host_discovery. Those that depend on invalid input are omitted."""
    if not {"config_dir", "data_dir", "peer_urls", "client_urls", "tls"} <= set(parsed):
        return {}
    desired = desired_state(parsed, ops.PLAN.name, check_mode=True)
    nearby = [normal_path(f"{parsed['data_dir']}/{name}") for name in ("..", "default")]
    query = {"pki_dir": desired["pki"], "data_dirs": [*DATA_DIRS, *nearby], "service": parsed.get("service", "")}
    query["program"] = desired["binary"] if "program_dir" in parsed else None
    query["client_files"] = host_credentials(t.cast(Options, defaultdict(str, parsed)))
    query["uninstalled_file"] = desired["uninstalled_file"]
    if "data_dir" in explicit:
        query.update(data_dir=parsed["data_dir"], wal_dir=desired["custom_wal_dir"] or None)
    operation = ops.OPERATIONS[entry_point]
    if operation.reconciles and not operation.is_preview:
        query["lease"] = parsed.get("service", "")
    if needs_address:
        query["settings_file"] = desired["settings_file"]
        query["urls"] = {flag: parsed.get(name, []) for name, flag in flags().items() if flag.endswith("-urls")}
        if desired["private_ca"]:
            query["certificate"] = f"{desired['pki']}/server.crt"
    return query
