# Copyright (c) 2026, the quorum.etcd founders
# GNU General Public License v3.0 or later (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""The variables of a run on a healthy cluster of three hosts, which tests modify."""

from __future__ import annotations

import hashlib
from pathlib import Path

from ansible_collections.quorum.etcd.plugins.module_utils._core.config.host_network import HostNetwork
from ansible_collections.quorum.etcd.plugins.module_utils._core.options.sources import Sources
from ansible_collections.quorum.etcd.plugins.module_utils._core.role.existing.adopted_variables import adopted_variables
from ansible_collections.quorum.etcd.plugins.module_utils._core.role.existing.selection import discovered_variables
from ansible_collections.quorum.etcd.plugins.module_utils._core.role.identity.host_history import NO_RECORD
from ansible_collections.quorum.etcd.plugins.module_utils._core.role.install.addresses import describe_addressing
from ansible_collections.quorum.etcd.plugins.module_utils._core.role.install.etcdctl import script_text
from ansible_collections.quorum.etcd.plugins.module_utils._core.role.install.files import (
    inspected_directories,
    inspected_files,
)
from ansible_collections.quorum.etcd.plugins.module_utils._core.role.report.summary import known_state, summary
from ansible_collections.quorum.etcd.plugins.module_utils._core.role.run import state
from ansible_collections.quorum.etcd.plugins.module_utils._core.role.run.desired import desired_state
from ansible_collections.quorum.etcd.plugins.module_utils._core.role.tls.certificates import NO_CERTIFICATES
from ansible_collections.quorum.etcd.plugins.module_utils._core.tls.ca_state import CA_PATHS

from tests.support.fast_yaml import load_yaml

ROLE = Path(__file__).resolve().parents[6] / "roles" / "etcd_cluster"
DEFAULTS = {
    name.removeprefix("etcd_cluster_"): "" if "{{" in str(value) else value
    for name, value in load_yaml((ROLE / "defaults" / "main.yml").read_text()).items()
}
DEBIAN = {"architecture": "x86_64", "name": "Debian 13", "ids": ["debian"], "version": "13"}
HOSTS = ("h1", "h2", "h3")
PKI = "/etc/etcd/pki"
SETTINGS = "/etc/etcd/etcd.env"
SCRIPT = "/usr/local/bin/etcdctl.sh"
KINDS = ("server", "peer", "client")


def member(number, **fields):
    return {
        "id": f"a{number}",
        "name": f"n{number}",
        "peer_urls": [f"https://10.0.0.{number}:2380"],
        "client_urls": [f"https://10.0.0.{number}:2379"],
        "healthy": True,
        "is_learner": False,
        **fields,
    }


def move(action, number, **fields):
    full = member(number, **fields)
    return {"action": action, "member": {key: full[key] for key in ("id", "name", "peer_urls")}}


def summarized(context, exists=lambda _path: True):
    return summary(context, None if context.desired["read_only"] else known_state(context), exists)


def change(*paths, staged=None):
    """The result of staging these files."""
    return {"changed": bool(paths), "pending": bool(paths), "changed_paths": list(paths), "staged": staged or {}}


class Run:
    """Host hN has the member nN. `of[host]` holds its private variables, and `shared` the results of run_once tasks."""

    def __init__(self, entry_point="main", check_mode=False, **options):
        self.check_mode = check_mode
        self.plan = {
            **{key: [] for key in ("plan", "sequence", "bootstrap", "start", "restore", "restart", "snapshots")},
            **{key: [] for key in ("deferred", "unlisted", "upgrade", "downgrade")},
            "changed": False,
            "complete": True,
            "cluster_id": "c1",
            "quorum": {"voters": 3, "healthy": 3, "size": 2, "fault_tolerance": 1},
            "members": [member(number) for number in (1, 2, 3)],
            "connected": ["n1", "n2", "n3"],
        }
        self.ca = {
            "exists": True,
            "stage": "settled",
            "exposed": [],
            "problems": [],
            "creation_problems": [],
            "usable": list(CA_PATHS),
            "keys": {"ca": "plain", "peer-ca": "vault"},
            "signers": {"ca": "ca", "peer-ca": "peer-ca"},
            "signing": {"ca": "CA", "peer-ca": "PEER CA"},
            "bundles": {"ca": "BUNDLE", "peer-ca": "PEER BUNDLE"},
            "trust_mark": "abcd",
            "certificates": {},
        }
        hosts = [{"name": f"n{number}", "due": False, "renews": False, "installs_ca": False} for number in (1, 2, 3)]
        self.certificates = {**NO_CERTIFICATES, "hosts": hosts}
        secrets = {"root_password": "", "previous_root_password": "", "ca_passphrase": ""}
        self.shared = {"plan": self.plan, "ca": self.ca, "status": {}, **secrets}
        self.shared.update(given_certificates=[], given_keys=[])
        if entry_point == "restore":
            self.shared["snapshot"] = {
                "host": "",
                "is_encrypted": False,
                "replay": None,
                "root_login": "current",
                "database_size": 968,
                "current_at": 60,
                "time": "1970-01-01T00:01:00Z",
            }
        self.of = {host: _host(number, entry_point, check_mode, options) for number, host in enumerate(HOSTS, 1)}
        self.variables = {"groups": {"etcd": list(HOSTS)}, "ansible_play_hosts_all": list(HOSTS)}
        for host in HOSTS:
            self.of[host]["checked"] = {"preparations": [], "certificates": self.certificates, "differences": []}
            self.observed(host)["files"] = dict.fromkeys(inspected_files(self.context(host)))
            self.observed(host)["files"][SETTINGS] = "checksum"
            self.observed(host)["access"] = dict.fromkeys(inspected_directories(self.context(host)))
        for host in HOSTS if entry_point not in ("remove", "migrate_tls") else ():
            self.observed(host)["files"][SCRIPT] = hashlib.sha256(script_text(self.context(host)).encode()).hexdigest()

    def observed(self, host="h1"):
        return self.of[host]["observed"]

    def host(self, host="h1"):
        return self.observed(host)["host"]

    def make_new(self, host="h1"):
        """The host has no account, binary, settings or data."""
        self.observed(host).update(version=None, system={"user": False, "group": False, "not_held": []})
        self.observed(host)["files"][SETTINGS] = None
        self.host(host).update(running=False, release=None, data_dir={"state": "absent", "member_id": None})
        self.host(host)["data_dir"]["cluster_id"] = None
        self.observed(host)["history"].update(record=None, unit_name=None, revision=None)

    def discover(self, instance, *hosts, **explicit):
        """These hosts, or else all, have this instance of another tool."""
        for host in hosts or HOSTS:
            options = self.of[host]["options"]
            entry_point, name = options["desired"]["entry_point"], options["member_name"]
            adopted = adopted_variables(instance, {**options, **explicit}) if entry_point == "adopt" else {}
            options.update(
                {**discovered_variables(instance, entry_point), **adopted}, member_name=name, instance=instance
            )
            options.update(explicit, explicit=list(explicit), is_deployed=False)
            options["desired"] = desired_state(options, entry_point, self.check_mode)
            self.observed(host)["files"] = dict.fromkeys(inspected_files(self.context(host)))
            self.observed(host)["access"] = dict.fromkeys(inspected_directories(self.context(host)))
        return self

    def limit(self, *hosts):
        """The other hosts have only the results of the delegated tasks."""
        self.variables.update(ansible_limit=",".join(hosts), ansible_play_hosts_all=list(hosts))
        others = {host: self.of.pop(host) for host in HOSTS if host not in hosts}
        for name in ("options", "observed"):
            results = [{**own[name], state.EXCLUDED_HOST: host} for host, own in others.items()]
            self.shared[f"excluded_{name}"] = {"results": results}
        return self

    def moves(self, *sequence):
        self.plan.update(plan=list(sequence), sequence=list(sequence), changed=True)

    def context(self, host="h1", **private):
        hostvars = {
            name: {state.PREFIX + key: value for key, value in {**self.shared, **own}.items()}
            for name, own in self.of.items()
        }
        active = [name for name in self.variables["ansible_play_hosts_all"] if self.of.get(name, {}).get("options")]
        variables = {
            "ansible_play_hosts": active,
            "ansible_play_batch": active,
            **self.variables,
            **hostvars[host],
            **{state.PREFIX + key: value for key, value in private.items()},
            "hostvars": hostvars,
            "inventory_hostname": host,
            "ansible_check_mode": self.check_mode,
        }
        return state.Run(variables, lambda value: value)


def _host(number, entry_point, check_mode, overrides):
    own = member(number)
    options = {
        **DEFAULTS,
        "member": "",
        "accept_is_extra": False,
        "member_name": own["name"],
        "address": f"10.0.0.{number}",
        "peer_urls": own["peer_urls"],
        "listen_peer_urls": own["peer_urls"],
        "client_urls": own["client_urls"],
        "listen_client_urls": [*own["client_urls"], "https://127.0.0.1:2379"],
        "program_dir": "/usr/bin",
        "ca_dir": "/ca",
        "install_from": "package",
        "system": DEBIAN,
        "unit_binary": "/usr/bin/etcd",
        "unit_name": "etcd",
        "last_run": {"run_id": "earlier", "held": False},
        "instance": {},
        "discovery_failure": {},
        "explicit": [],
        "backup_recipients": [],
        "requests_plaintext": False,
        "sources": Sources({}, {}, [], ["hosts.yml"], [])._asdict(),
        "command_line": {"arguments": ["-i", "hosts.yml", "quorum.etcd.restore"], "omitted": []},
        "whole_command_line": {"arguments": ["-i", "hosts.yml", "whole.yml"], "omitted": []},
        "is_deployed": True,
        "other_data": [],
        "addressing": describe_addressing({}, entry_point, HostNetwork(None), "", ""),
        "adopted": {},
        "scripts": {"etcd": SCRIPT},
        "neighbors": [],
        "proxies": {},
        "own": {"overrides": [], "trusted": {}},
        **{name: [] for name in ("timers", "backup_units", "takeover", "detached")},
        "evaluated": {f"{state.PREFIX}unit_mark": "1234"},
        **overrides,
    }
    options["desired"] = desired_state(options, entry_point, check_mode)
    data_dir = {"state": "data", "member_id": own["id"], "cluster_id": "c1"}
    record = {**NO_RECORD, "name": options["name"], "cluster_id": "c1"}
    observed = {
        "host": {
            **own,
            "running": True,
            "release": "3.6.16",
            "outdated": [],
            "changes": {},
            "data_dir": data_dir,
            "raft_files": None,
            "first_start": None,
            "past": {"unfinished": False, "files": []},
        },
        "history": {
            "record": record,
            "error": None,
            "unit_name": options["name"],
            "set_aside_ids": [],
            "revision": 9,
            "lost_votes": [],
            "compacted_revision": 0,
            "snapshot_voters": [],
        },
        "contents": {},
        "disks": [],
        "version": "3.6.16",
        "system": {"user": True, "group": True, "not_held": []},
        "service": {
            "known": True,
            "masked": False,
            "unchanged_since_start": True,
            "enabled": True,
            "need_daemon_reload": False,
            "marks": {},
            "dependents": [],
            "dependents_recorded": False,
        },
        "certificates": [],
        "expiring": [],
        "backups": None,
        "jobs": {},
        "trust": None,
        "evidence": None,
        "set_aside": [],
    }
    return {"options": options, "observed": observed}
