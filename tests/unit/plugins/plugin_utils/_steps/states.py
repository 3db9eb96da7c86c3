# Copyright (c) 2026, the quorum.etcd founders
# GNU General Public License v3.0 or later (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""States of a run that the tests of several step files need."""

import copy
import hashlib
from pathlib import Path

from ansible_collections.quorum.etcd.plugins.module_utils._core.backup.later_writes.state import KnownState
from ansible_collections.quorum.etcd.plugins.module_utils._core.role.data import disposal
from ansible_collections.quorum.etcd.plugins.module_utils._core.role.run.sequence import moves

from tests.support.module_results import NO_LOGS, default_result
from tests.unit.plugins.module_utils._core.backup.test_point_in_time import log
from tests.unit.plugins.module_utils._core.role.instances import instance
from tests.unit.plugins.module_utils._core.role.runs import HOSTS, Run, move

SNAPSHOT = next(Path(__file__).parents[3].glob("stored_formats/fixtures/cc66e10/backups/*.db"))
SHA256 = hashlib.sha256(SNAPSHOT.read_bytes()).hexdigest()
ON_HOST = "/var/backups/etcd/on-a-host.db"
DATA = "/var/lib/etcd/data"
STAGING = "/usr/bin/.quorum-etcd"
PASSWORD = "root-password"


def at_move(run, action, number=3, host=None, **private):
    """The state in the turn of member `number`, by default on its host."""
    if not run.plan["sequence"]:
        run.moves(move(action, number))
    turn = next(one for one in moves(run.context()) if one["action"] == action)
    return run.context(host or f"h{number}", move=turn, **private)


def foreign(entry_point, **fields):
    return Run(entry_point).discover(instance(**fields))


def upgrading(entry_point="upgrade", version="3.7.3", **options):
    """Member n1 changes its version."""
    run = Run(entry_point, **{f"{entry_point}_to": version}, **options)
    run.moves(move(entry_point, 1))
    run.plan[entry_point] = ["n1"]
    return run


def with_password(run):
    run.shared["root_password"] = PASSWORD
    return run


def renewing(run, **plan):
    """Every member gets new certificates."""
    for host in run.certificates["hosts"]:
        host.update(due=True, renews=True)
    run.certificates.update(plan)
    run.shared["issued"] = {"certificates": ["SERVER", "PEER", "CLIENT"], "private_keys": ["KEY1", "KEY2", "KEY3"]}
    return run


def stored(**fields):
    """What member_data reads from a member's directory."""
    return {**default_result("member_data", "describe")["data"], **fields}


def planned_disposal(fate, **fields):
    found = {host: stored() for host in HOSTS}
    return {**disposal.NOTHING, "found": found, "fates": dict.fromkeys(HOSTS, fate), "suffix": "-kept", **fields}


def restoring(entry_point="restore", root_login="current", **options):
    run = Run(entry_point, **options)
    snapshot = {**default_result("etcd_backup", "stage_backup")["snapshot"], "path": "/backups/monday.db", "size": 1000}
    run.shared["snapshot"] = {"snapshot": snapshot, "time": "Monday", "key_count": 7, "root_login": root_login}
    run.shared["snapshot"].update(
        file=snapshot["path"], raft_index=8, database_size=968, notes="", host="", is_encrypted=False, replay=None
    )
    run.shared["snapshot"].update(on_host=None, modified="2001-02-03T04:05:06Z", term=2, auth_revision=0, origin="")
    run.shared["snapshot"].update(leases=[], current_at=None, written_at=981173106, put_digests=[])
    for host in HOSTS:
        run.of[host]["logs"] = copy.deepcopy(NO_LOGS)
    run.plan.update(restore=["n1", "n2", "n3"], disposal=planned_disposal(disposal.REPLACED), min_lease_ttl=500)
    run.moves(*(move("restore", number) for number in (1, 2, 3)))
    return run


def with_backup(run, host=""):
    """The run has verified the sample snapshot on this host, or else on the controller. It ends with entry 8."""
    verified = run.shared["snapshot"] = restoring().shared["snapshot"]
    verified["snapshot"].update(cluster_id="c1", sha256=SHA256, revision=4, members=[{"id": "a1"}])
    on_host = {"host": host, "path": ON_HOST, "is_temporary": False} if host else None
    verified.update(host=host, on_host=on_host, file="" if host else str(SNAPSHOT))
    return run


def with_logs(run, ends=(20, 20, 20), **fields):
    for number, (host, end) in enumerate(zip(HOSTS, ends, strict=True), 1):
        run.of[host]["logs"] = {**copy.deepcopy(NO_LOGS), "logs": [log(number, end, **{"commit": end, **fields})]}
    return run


def with_state(run, host, kind, raft_index, revision=None, cluster_id="c1", **fields):
    """A file on this host, or on the controller for "", shows the cluster at this entry."""
    defaults = {"path": f"/{kind}-{raft_index}", "member_ids": (), "term": 3, "host": host}
    position = {"raft_index": raft_index, "revision": revision}
    state = KnownState(kind, cluster_id=cluster_id, **{**defaults, **position, **fields})
    run.of[host or HOSTS[0]]["logs"]["states"].append(state._asdict())
    return run
