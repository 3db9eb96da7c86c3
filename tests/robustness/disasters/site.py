# Copyright (c) 2026, the quorum.etcd founders
# GNU General Public License v3.0 or later (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""A cluster of three hosts with a controller and a bucket, and everything that a disaster can do to them."""

from __future__ import annotations

import base64
import contextlib
import shutil
from dataclasses import replace

from etcd_testbed import Cluster, releases, waiting
from etcd_testbed.gateway import GatewayError
from tests.support.age_keys import new_key

from . import entry_points
from .clock import Clock
from .contents import MARK, Database, writes_in_wal
from .files import DATABASE, find_files, is_saved
from .host import Host
from .ledger import ADD_USER, DELETE_KEYS, DELETE_USER, LEASE, Ledger, Write, send
from .plan import HOSTS

_MEMBERS = ("n1", "n2", "n3")


class Site:
    """A context manager whose public methods are the events of a disaster.

    `state` has the writes in the running cluster, and `cluster_ids` are its IDs, the oldest first. `damaged` has the
    files that were damaged, as they were before. A method that takes a `fraction` selects its victim with it.
    """

    def __init__(self, disaster, folder, version=None):
        self.folder = folder
        self.bucket = folder / "download" / "bucket"
        self.backup_dir = folder / "controller" / "backups" / "orders"
        self.backup_dir.mkdir(parents=True)
        self.elsewhere = folder / "elsewhere"
        self.key = new_key(folder / "identity") if disaster.is_encrypted else None
        self.recipients = [self.key.recipient] if self.key else []
        self.identity = str(self.key.identity) if self.key else ""
        self.clock = Clock()
        self.largest_clock_error = 0
        self.ledger = Ledger()
        self.state = frozenset()
        self.cluster_ids = []
        self.cluster_id_of = {}
        self.damaged = {}
        self.job_errors = []
        self._shares_prefix = disaster.shares_prefix
        self._is_partitioned = "partition" in disaster.faults
        self._version = version

    def __enter__(self):
        self._cluster = Cluster(
            3, version=self._version, names=_MEMBERS, partitionable=self._is_partitioned, strict=False
        )
        self.binary = releases.find(self._cluster.version).etcd
        self._cluster.__enter__()
        members = self._cluster.members
        self.hosts = {name: self._new_host(name, member, name) for name, member in zip(HOSTS, members, strict=True)}
        self._identify()
        return self

    def __exit__(self, *exception):
        self._cluster.__exit__(*exception)

    @property
    def has_quorum(self):
        return len(self._serving) > 1

    @property
    def has_former_member(self):
        return any(host.is_configured or host.member.data_dir.exists() for host in self.hosts.values())

    @property
    def _serving(self):
        return [host.member for host in self.hosts.values() if host.member.is_running and not host.is_cut_off]

    def data(self):
        """Returns the contents of the running cluster."""
        found = []

        def attempt():
            gateway = self._serving[0].gateway
            try:
                keys = {key: value for key, (value, _revision) in gateway.range("/", prefix=True, timeout=1)[1].items()}
                users = gateway.call("/auth/user/list", timeout=1).get("users", ())
                roles = gateway.call("/auth/role/list", timeout=1).get("roles", ())
            except (OSError, GatewayError) as problem:
                return repr(problem)
            found.append(Database(keys, frozenset(users), frozenset(roles)))
            return None

        waiting.until("the data", attempt)
        return found[0]

    def resumed_data(self):
        """Returns the data that the cluster would have after a start of all members, or None without a majority."""
        files = [file for file in find_files(self) if file.kind == DATABASE]
        logs = {name: host.member.data_dir / "member" / "wal" for name, host in self.hosts.items()}
        intact = [file for file in files if any(logs[file.place].glob("*.wal"))]
        majority = [file for file in intact if sum(file.cluster_id == peer.cluster_id for peer in intact) > 1]
        writes = max((file.writes | writes_in_wal(logs[file.place]) for file in majority), key=max, default=None)
        marks = frozenset(map(MARK.format, writes or ()))
        return writes and Database(self.ledger.values_after(writes), frozenset(self.ledger.users_after(writes)), marks)

    def run(self, request):
        """Returns the outcome that a request would have. Only a restore of keys changes the cluster."""
        self._stamp_data()
        with self.clock.applied([self.backup_dir]):
            return entry_points.run(self, request)

    def install(self, request, is_busy):
        """Runs a restore or a recovery to its end. If the cluster `is_busy`, a client writes until the members stop.

        Returns the outcome, and the writes that the replaced cluster has acknowledged.
        """

        def write():
            if is_busy and self.has_quorum:
                self.write(1)
            self._stamp_data()

        with self.clock.applied([self.backup_dir, *(host.root for host in self.hosts.values())]):
            outcome = entry_points.run(self, request, installs=True, after_task=write)
        acknowledged = self.state
        if outcome.data:
            self.start()
            outcome = replace(outcome, data=self.data())
        return outcome, acknowledged

    def clear_inspections(self):
        for host in self.hosts.values():
            host.inspections.clear()

    def pause(self, seconds):
        self._stamp_data()
        self.clock.advance(seconds)
        if self.has_quorum:
            self.ledger.current_until[self.state] = self.clock.now

    def write(self, count):
        for _write in range(count):
            self._make()

    def delete_keys(self):
        self._make(kind=DELETE_KEYS)

    def grant_leases(self, ttls):
        for ttl in ttls:
            self._make(kind=LEASE, ttl=ttl)

    def add_user(self):
        self._make(kind=ADD_USER)
        # No member may stay between the two requests of this write.
        self._wait_replicated()

    def delete_user(self, fraction):
        for user in self._pick(fraction, sorted(self.ledger.users_after(self.state))):
            self._make(kind=DELETE_USER, user=user)
            self._wait_replicated()

    def back_up(self, host):
        self._run_job(self.hosts[host], "backup", self._serving)

    def archive(self, host):
        self._run_job(self.hosts[host], "archive", self._serving)

    def back_up_to_controller(self):
        self.clear_inspections()
        with self.clock.applied([self.backup_dir]):
            entry_points.back_up(self)

    def save_snapshot(self, fraction):
        """Saves a member's snapshot as etcdctl does: without a record, and with any name."""
        name = f"snapshot-{len(list(self.elsewhere.glob('*')))}"
        # A restore also searches the directories beside that of its snapshot.
        path = self.elsewhere / name / "etcd" / f"{name}.db"
        path.parent.mkdir(parents=True)
        self._wait_replicated()
        (member,) = self._pick(fraction, self._serving)
        parts = []
        for message in member.gateway.stream("/maintenance/snapshot", {}, timeout=15):
            parts.append(base64.b64decode(message["blob"]))
        path.write_bytes(b"".join(parts))
        self.clock.stamp([self.elsewhere])

    def set_clock(self, host, error):
        self.largest_clock_error = max(self.largest_clock_error, abs(error))
        self.hosts[host].clock_error = error

    def cut_off(self, host):
        """Isolates a host, which can still upload. As a leader, its member logs a write that is never committed."""
        member = self.hosts[host].member
        self.hosts[host].is_cut_off = True
        member.cut_off()
        with contextlib.suppress(OSError, GatewayError):
            member.gateway.put("unacknowledged", "", timeout=0.1)

    def stop(self, host):
        self.hosts[host].member.kill()

    def bring_back(self, host):
        if self.hosts[host].is_cut_off:
            self.hosts[host].is_cut_off = False
            self._cluster.heal()
        self.start()

    def remove_member(self, host):
        """Takes a host's member out of the cluster. Its data stays."""
        member = self.hosts[host].member
        send(self._serving, "/cluster/member/remove", {"ID": str(member.member_id)})
        member.kill()

    def add_member(self, host):
        """Gives the host of a removed member a new one."""
        member = self.hosts[host].member
        member.wipe()
        send(self._serving, "/cluster/member/add", {"peerURLs": [member.peer_url]})
        self._wait_replicated()
        member.start(wait=False)

        def not_ready():
            # After a snapshot with a high index, etcd rejects the member's own requests until it has applied an entry.
            send([peer for peer in self._serving if peer is not member], "/maintenance/alarm", {"action": "GET"})
            return member.not_ready_because()

        waiting.until(f"{member.name} to be ready", not_ready)
        self.start()

    def start(self):
        """Starts the stopped members, and reads which cluster they are, and which writes it has."""
        for host in self.hosts.values():
            if not host.member.is_running:
                host.member.restart(wait=False)
        self._wait_healthy()
        for host in self.hosts.values():
            host.mark_ready()
        self._identify()

    def copy_disks(self):
        for host in self.hosts.values():
            host.member.copy_data()
            shutil.rmtree(host.root.with_suffix(".copy"), ignore_errors=True)
            shutil.copytree(host.root, host.root.with_suffix(".copy"))

    def revert(self, hosts, with_jobs):
        """Restarts the cluster after these hosts, or only their members' data, have returned to the last copy."""
        self._wait_replicated()
        self.crash()
        for host in map(self.hosts.get, hosts):
            host.member.roll_back()
            if with_jobs:
                shutil.rmtree(host.root)
                shutil.copytree(host.root.with_suffix(".copy"), host.root)
        before = self.state
        self.start()
        self.ledger.abandoned |= before - self.state

    def rebuild(self, keeps_files):
        """Wipes the cluster, which was a trial, and starts another with the same addresses and so the same IDs."""
        for name, host in self.hosts.items():
            (self.lose_data if keeps_files else self.lose_host)(name)
            host.configure()
        self.ledger.end_trial()
        self.start()

    def run_neighbor(self, count):
        """Runs another cluster, which uploads to the prefix of the first host."""
        with Cluster(1, version=self._cluster.version) as cluster:
            (member,) = cluster.members
            host = self._new_host(f"neighbor{len(self.ledger.writes)}", member, HOSTS[0])
            status = member.status()
            self.cluster_id_of[status["member_id"]] = status["cluster_id"]
            state = frozenset()
            for job in ("backup", "archive"):
                for _write in range(count):
                    state |= {self.ledger.make(Write(status["cluster_id"], state, self.clock.now), [member])}
                self._run_job(host, job, [member])

    def crash(self):
        """Kills every member that is not cut off."""
        for member in self._serving:
            member.kill()

    def lose_data(self, host):
        self.hosts[host].member.kill()
        self.hosts[host].member.wipe()

    def lose_host(self, host):
        self.lose_data(host)
        self.hosts[host].reinstall()

    def lose_file(self, fraction):
        for file in self._pick(fraction, self._saved_files()):
            file.path.unlink()

    def damage_file(self, fraction, how):
        for file in self._pick(fraction, self._saved_files()):
            data = file.path.read_bytes()
            middle = len(data) // 2
            flipped = data[:middle] + bytes(byte ^ 0xFF for byte in data[middle:][:64]) + data[middle + 64 :]
            file.path.write_bytes({"emptied": b"", "flipped": flipped}.get(how, data[:middle]))
            path = file.path.rename(f"{file.path}.c0ffee00.partial") if how == "unfinished" else file.path
            self.damaged[path] = file

    def expire_files(self, fraction):
        """Deletes the oldest uploads, as the lifecycle rule of a bucket does."""
        uploads = sorted(filter(is_saved, self.bucket.rglob("*")), key=lambda path: path.stat().st_mtime)
        for path in uploads[: int(fraction * len(uploads) * 0.6)]:
            path.unlink()

    def damage_database(self, fraction):
        for member in self._pick(fraction, self._members_with_data()):
            member.kill()
            path = member.data_dir / "member" / "snap" / "db"
            path.write_bytes(b"\xff" * path.stat().st_size)

    def lose_wal(self, fraction):
        for member in self._pick(fraction, self._members_with_data()):
            member.kill()
            for segment in member.data_dir.glob("member/wal/*"):
                segment.unlink()

    def revert_disk(self, fraction):
        for member in self._pick(fraction, [host.member for host in self.hosts.values()]):
            member.kill()
            member.roll_back()

    def _make(self, **fields):
        write = Write(self.cluster_ids[-1], self.state, self.clock.now, **fields)
        self.state |= {self.ledger.make(write, self._serving)}

    def _stamp_data(self):
        for host in self.hosts.values():
            self.clock.stamp([host.member.data_dir], host.clock_error)

    def _new_host(self, name, member, prefix):
        return Host(member, self.folder / "hosts" / name, self._prefix_of(prefix), self.recipients)

    def _prefix_of(self, host):
        return self.bucket / ("" if self._shares_prefix else host)

    def _identify(self):
        self.state = self.data().writes
        for host in self.hosts.values():
            status = host.member.status()
            self.cluster_id_of[status["member_id"]] = status["cluster_id"]
        if status["cluster_id"] not in self.cluster_ids[-1:]:
            self.cluster_ids.append(status["cluster_id"])

    def _wait_healthy(self):
        self._cluster.wait_healthy()

    def _wait_replicated(self):
        def behind():
            return None if len({member.status()["applied"] for member in self._serving}) == 1 else "a member"

        waiting.until("the members to have the same entries", behind)

    def _run_job(self, host, job, members):
        with self.clock.applied([host.root], host.clock_error):
            errors = host.run_job(job, [member.client_url for member in members])
        # The bucket has a clock of its own.
        with self.clock.applied([self.bucket]):
            self.job_errors += errors.splitlines()

    def _saved_files(self):
        """Returns the intact backups and increments, of which the latest matter most, and so come several times."""
        files = [file for file in find_files(self) if file.is_intact and is_saved(file.path)]
        files.sort(key=lambda file: (max(file.writes), file.place, file.kind))
        return files + 3 * files[-len(files) // 3 :]

    def _members_with_data(self):
        return [host.member for host in self.hosts.values() if host.member.data_dir.exists()]

    @staticmethod
    def _pick(fraction, choices):
        return choices[int(fraction * len(choices)) :][:1]
