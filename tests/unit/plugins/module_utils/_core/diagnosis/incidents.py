# Copyright (c) 2026, the quorum.etcd founders
# GNU General Public License v3.0 or later (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""A cluster of three with the evidence of its hosts, which tests then damage."""

from __future__ import annotations

from dataclasses import replace

from ansible_collections.quorum.etcd.plugins.module_utils._core.diagnosis.diagnose import diagnose
from ansible_collections.quorum.etcd.plugins.module_utils._core.role.report.evidence import build_observation
from ansible_collections.quorum.etcd.plugins.module_utils._core.role.report.offers import Planners

from tests.unit.plugins.module_utils._core.role.instances import instance
from tests.unit.plugins.module_utils._core.role.runs import HOSTS, Run, member

NOW = 1_800_000_000.0
DATA_DIR, WAL_DIR = "/data", "/data/member/wal"
CRC = "failed to read WAL, cannot be repaired: walpb: crc mismatch"
IN_USE = "listen tcp 10.0.0.3:2380: bind: address already in use"
KILLED = "etcd.service: Main process exited, code=killed, status=9/KILL"
NO_RESPONSE = {
    "msg": "refused. Start it.",
    "error": {"code": "timeout", "message": "refused", "next_step": "Start it."},
}
ORIGINS = {
    "unit": {},
    "pod": {"supervisor": {"kind": "static_pod", "name": "/etc/kubernetes/manifests/etcd.yaml"}},
    "process": {"supervisor": {"kind": "none", "name": ""}},
    "k3s": {"supervisor": {"kind": "none", "name": ""}, "distribution": "k3s"},
}


class Incident(Run):
    def __init__(self, origin=None, entry_point="status", **options):
        super().__init__(entry_point, **options)
        if origin:
            self.discover(instance(**ORIGINS[origin]))
        self.members = {host: member(number, reachable=True) for number, host in enumerate(HOSTS, 1)}
        self.response = None
        for host in HOSTS:
            evidence = {"pid": 7, "frozen": False, "listening": True, "exit_reason": "", "user": "etcd"}
            evidence["binary_fault"] = None
            lists = ("complaints", "crashes", "damage", "inaccessible", "missing_addresses", "ports", "certificates")
            evidence.update(open_files=None, data_is_newer=False, last_index=None, wal_span=None, unresolved={})
            evidence.update({name: list(self.host(host)[name]) for name in ("peer_urls", "client_urls")})
            evidence.update({name: [] for name in lists}, began=NOW, ended=NOW, now="2027-01-15 08:00:00 UTC")
            evidence["members"] = [member(number, healthy=False) for number in (1, 2, 3)]
            self.observed(host).update(evidence=evidence, requested=[NOW - 1, NOW + 1], disks=[])
            self.observed(host)["service"].update(state="active", masked=False)
            self.host(host)["data_dir"].update(path=DATA_DIR, wal_dir=WAL_DIR, reason=None)
            # Those of another tool's process are unknown.
            paths = {"data_dir": None if origin else DATA_DIR, "wal_dir": None if origin else WAL_DIR}
            self.host(host)["past"].update(paths, holds_data=not origin, holds_log=not origin)
            self.host(host)["past"].update({f"process_{name}": path for name, path in paths.items()})

    def evidence(self, host, **fields):
        self.observed(host)["evidence"].update(fields)
        return self

    def silent(self, host, **evidence):
        self.members[host].update(healthy=False, reachable=False)
        return self.evidence(host, **evidence)

    def down(self, host, reason="", **evidence):
        self.host(host)["running"] = False
        self.host(host)["past"].update(process_data_dir=None, process_wal_dir=None)
        self.observed(host)["service"]["state"] = "activating" if reason else "inactive"
        return self.silent(host, exit_reason=reason, listening=False, **evidence)

    def emptied(self, host):
        self.host(host)["data_dir"].update(state="empty", member_id=None, cluster_id=None)
        self.host(host)["past"].update(holds_data=False, holds_log=False)
        return self.down(host, members=[])

    def gone(self, host):
        self.silent(host)
        del self.of[host]["observed"]
        return self

    def failed(self, host, error="Is a directory", outcome="failed"):
        self.of[host]["observed"] = {outcome: True, "msg": error}
        return self

    def excluded(self, *hosts):
        self.variables["ansible_play_hosts_all"] = [one for one in HOSTS if one not in hosts]
        for host in hosts:
            self.of[host].clear()
        return self

    def other_directory(self, host, name):
        """The inventory has a new `data_dir` or `wal_dir`."""
        data = self.host(host)["data_dir"]
        data.update(state="absent" if name == "data_dir" else "incomplete", member_id=None, cluster_id=None)
        data.update(path="/new" if name == "data_dir" else DATA_DIR, wal_dir="/new/member/wal")
        return self.evidence(host, members=[]) if name == "data_dir" else self

    def cluster(self):
        members = list(self.members.values())
        unhealthy = [one["name"] for one in members if not one["healthy"]]
        has_quorum = 2 * len(unhealthy) < len(members)
        found = [{"code": "no_fault_tolerance" if has_quorum else "no_quorum"}] if unhealthy else []
        found += [{"code": "member_unhealthy", "member": name} for name in unhealthy]
        concerns = [{**one, "message": "Symptom.", "next_step": "Guess."} for one in found]
        return {"members": members, "has_quorum": has_quorum, "healthy": not unhealthy, "concerns": concerns}

    def seen(self, **fields):
        context = self.context(self.variables["ansible_play_hosts_all"][0])
        return replace(build_observation(context, self.response or self.cluster(), context.reachable), **fields)

    def findings(self, **fields):
        seen = self.seen(**fields)
        return [one.data(seen.context) for one in diagnose(seen).findings]

    def codes(self, **fields):
        return [one["code"] for one in self.findings(**fields)]


def planners_answering(answer, **others):
    """Returns planners that all give this answer and find empty data directories, apart from the `others`."""
    planners = dict.fromkeys(Planners._fields, lambda _request: answer)
    return Planners(**{**planners, "read_data": lambda _host: {"directory": {}, "states": []}, **others})
