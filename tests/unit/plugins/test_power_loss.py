# Copyright (c) 2026, the quorum.etcd founders
# GNU General Public License v3.0 or later (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""What a task reports as done survives a power loss. tests/integration/power_loss runs these on real file systems."""

import contextlib
import errno
import functools
import json
import os
import shutil
import tarfile
from dataclasses import asdict

import pytest
from ansible_collections.quorum.etcd.plugins.action import etcd_backup as backup_action
from ansible_collections.quorum.etcd.plugins.module_utils._core.backup.snapshots import Snapshot
from ansible_collections.quorum.etcd.plugins.module_utils._functions import (
    expired_certificates,
    host_lease,
    member_binaries,
    member_change,
    member_data,
    member_service,
    release_archive,
)
from ansible_collections.quorum.etcd.plugins.module_utils._functions.ca_files import write_cas
from ansible_collections.quorum.etcd.plugins.module_utils._functions.host_cleanup import clean_up
from ansible_collections.quorum.etcd.plugins.module_utils._functions.host_files import ensure
from ansible_collections.quorum.etcd.plugins.module_utils._module import scheduled_backup
from ansible_collections.quorum.etcd.plugins.module_utils._module.scheduled_jobs import main as run_job
from ansible_collections.quorum.etcd.plugins.module_utils._operations.archive import store as archive_store
from ansible_collections.quorum.etcd.plugins.module_utils._operations.backup import age, backups
from ansible_collections.quorum.etcd.plugins.module_utils._operations.host import accounts, atomic, cleanup, selinux
from ansible_collections.quorum.etcd.plugins.module_utils._operations.host.digest import file_digest
from ansible_collections.quorum.etcd.plugins.module_utils._operations.host.host_files import Access, File, Rename
from ansible_collections.quorum.etcd.plugins.module_utils._operations.restore import restore, writer
from ansible_collections.quorum.etcd.plugins.module_utils._operations.service import static_pod, unit_control
from ansible_collections.quorum.etcd.plugins.module_utils._operations.service.staged_files import Change
from ansible_collections.quorum.etcd.plugins.plugin_utils import _backup, _plaintext
from ansible_collections.quorum.etcd.plugins.plugin_utils._inventory_variables import save_variables

from tests.integration.modules.driver import call_function
from tests.support.age_keys import new_key
from tests.support.disks import StrictDisk
from tests.support.trees import locked, write_tree
from tests.unit.plugins.module_utils._functions.test_ca_files import create_ca
from tests.unit.plugins.module_utils._functions.test_client_files import CHANGED, Host
from tests.unit.plugins.module_utils._functions.test_member_backups import store_replay
from tests.unit.plugins.module_utils._functions.test_member_certificates import issue
from tests.unit.plugins.module_utils._functions.test_member_change import Member
from tests.unit.plugins.module_utils._functions.test_member_service import control
from tests.unit.plugins.module_utils._functions.test_release_archive import DIGEST, MIRROR
from tests.unit.plugins.module_utils._module import test_etcd_backup as backup_tests
from tests.unit.plugins.module_utils._module.host_tasks import (
    ENDPOINTS,
    OWNER,
    fake_action,
    fake_cluster,
    fake_commands,
    fake_rehearsals,
    run_task,
    staging_in,
)
from tests.unit.plugins.module_utils._module.systemd import Systemd
from tests.unit.plugins.module_utils._module.test_etcd_data_dir_snapshot import stopped_member
from tests.unit.plugins.module_utils._module.test_etcd_snapshot import EXISTING, serve_snapshots
from tests.unit.plugins.module_utils._operations.archive.scripted_host import ScriptedHost
from tests.unit.plugins.module_utils._operations.backup.test_retention import store
from tests.unit.plugins.module_utils._operations.data.test_member_data import DATA
from tests.unit.plugins.module_utils._operations.lease.test_lease_file import ME
from tests.unit.plugins.module_utils._operations.restore.test_replacement import INNER_WAL, SEPARATE_WAL, over_old_data
from tests.unit.plugins.module_utils._operations.tls.test_expired_files import LEAF, PAIR
from tests.unit.plugins.plugin_utils._steps.arguments.cluster import cluster, record

ACCESS = Access(OWNER["owner"], OWNER["group"], 0o644)


@pytest.fixture
def disk(tmp_path, monkeypatch):
    (tmp_path / "disk").mkdir()
    with contextlib.closing(StrictDisk(tmp_path / "disk", monkeypatch)) as made:
        yield made


@contextlib.contextmanager
def killed_before_its_flushes(disk):
    """The block leaves its changes in the page cache only."""
    disk.settle()
    with pytest.MonkeyPatch.context() as patch:
        patch.setattr(os, "fsync", lambda _descriptor: None)
        yield


def cross_file_systems(monkeypatch, name, suffix):
    """Makes the function of `os` fail for a source with this suffix."""
    real = getattr(os, name)

    def function(source, target, **options):
        if str(source).endswith(suffix):
            raise OSError(errno.EXDEV, os.strerror(errno.EXDEV))
        real(source, target, **options)

    monkeypatch.setattr(os, name, function)


def test_a_write_without_a_flush_is_lost(disk):
    disk.settle()
    write_tree(disk.root, {"file": b"content"})
    assert disk.losses() == ["file"]


@pytest.mark.parametrize("dest", ["opt/etcd/bin", ""])
def test_binaries(disk, tmp_path, monkeypatch, dest):
    write_tree(tmp_path, {"etcd": b"binary" * 10_000})
    with tarfile.open(tmp_path / "etcd.tar", "w") as archive:
        for name in ("etcd", "etcdctl"):
            archive.add(tmp_path / "etcd", f"release/{name}")
    fake_commands(monkeypatch, lambda _command: (0, "etcd Version: 3.6.9", ""))
    source = {"archive": tmp_path / "etcd.tar", "checksum": f"sha256:{file_digest(str(tmp_path / 'etcd.tar'))}"}
    with disk.loses_nothing():
        places = {"staging_dir": disk.root / "opt/etcd/bin/.staging", "dest": dest and disk.root / dest}
        assert call_function(member_binaries.unpack, **source, **places).changed


def test_downloaded_archive(disk, monkeypatch):
    monkeypatch.setattr(release_archive, "_read_chunks", lambda _source: [b"new"])
    with disk.loses_nothing():
        release = release_archive.Release(MIRROR, "3.6.9", "arm64")
        assert release.provide(f"sha256:{DIGEST}", str(disk.root / "cache/etcd"), check=False)[1]


def host_files(root, mode="0644"):
    directories = [{"path": root / "etc/etcd/pki", "exclusive": True, **OWNER}, {"path": root / "var/data", **OWNER}]
    files = [{"path": root / "etc/etcd/pki/ca.crt", "content": "ca", "mode": mode, **OWNER}]
    return call_function(ensure, directories=directories, files=files)


def test_files_and_directories(disk):
    with disk.loses_nothing():
        assert host_files(disk.root).changed
    write_tree(disk.root, {"etc/etcd/pki/old/ca.key": b"key"})
    (disk.root / "var/data").chmod(0o700)
    with disk.loses_nothing():
        assert host_files(disk.root, "0600").changed


def test_files_of_a_killed_run(disk):
    with killed_before_its_flushes(disk):
        host_files(disk.root)
    assert (host_files(disk.root).changed, disk.losses()) == (False, [])


def test_renamed_file_that_another_program_has_written(disk):
    write_tree(disk.root, {"upload/other": b"", "bin/etcd": b"old"})
    with disk.loses_nothing():
        write_tree(disk.root, {"upload/etcd": b"new"})
        renames = [{"source": disk.root / "upload/etcd", "path": disk.root / "bin/etcd"}]
        assert call_function(ensure, renames=renames).changed


def test_file_that_is_renamed_out_of_its_directory(disk):
    write_tree(disk.root, {"new/ca.key": b"key"})
    with disk.loses_nothing():
        atomic.rename(str(disk.root / "new/ca.key"), str(disk.root / "ca.key"))


def test_selinux_labels(disk, tmp_path, monkeypatch):
    """A mode stands in for the label."""
    write_tree(tmp_path, {"bin/restorecon": b'#!/bin/sh\nshift; chmod 700 "$@"'})
    (tmp_path / "bin/restorecon").chmod(0o755)
    monkeypatch.setattr(selinux, "search_path", lambda: str(tmp_path / "bin"))
    with disk.loses_nothing():
        assert host_files(disk.root).changed


def test_account(disk, monkeypatch):
    def useradd(_command):
        write_tree(disk.root, {"etc/passwd": b"etcd"})
        return 0, "", ""

    monkeypatch.setattr(accounts, "_ACCOUNT_FILES", [str(disk.root / "etc/passwd")])
    with disk.loses_nothing():
        accounts.ensure_account(useradd, "no-such-user", "root", "/", check=False)


@pytest.fixture
def systemd(disk, monkeypatch):
    """Has the link of each enabled unit on the disk."""
    wants = disk.root / "units/multi-user.target.wants"
    wants.mkdir(parents=True)
    run = Systemd._run

    def run_and_link(self, command):
        result = run(self, command)
        for unit in {*os.listdir(wants)} - self.enabled:
            (wants / unit).unlink()
        for unit in self.enabled - {*os.listdir(wants)}:
            (wants / unit).symlink_to(f"../{unit}")
        return result

    monkeypatch.setattr(Systemd, "_run", run_and_link)
    for module in (unit_control, cleanup):
        monkeypatch.setattr(module, "UNIT_DIRECTORY", str(wants.parent))
    return Systemd(monkeypatch, disk.root / "var/lib/quorum-etcd")


def test_links_of_a_unit(disk, systemd):
    with disk.loses_nothing():
        assert call_function(member_service.enable, service="kv").changed
    with disk.loses_nothing():
        assert call_function(member_service.stop, service="kv", disable=True).changed


def test_record_of_dependents(disk, systemd):
    systemd.active.update(("kv", "other"))
    systemd.bound_by["kv"] = "other.service"
    for function in (member_service.record_dependents, member_service.start_dependents):
        with disk.loses_nothing():
            assert call_function(function, service="kv").ok


def test_cleanup(disk, systemd):
    call_function(member_service.enable, service="kv")
    write_tree(disk.root, {"data/member/snap/db": b"data", "etc/pki/peer.key": b"key"})
    paths = [disk.root / "data/member", disk.root / "etc/pki/peer.key"]
    with disk.loses_nothing():
        assert call_function(clean_up, units=["kv"], paths=paths, if_empty=[disk.root / "etc/pki"]).changed


def test_cleanup_of_a_killed_run(disk):
    write_tree(disk.root, {"etc/peer.key": b"key"})
    with killed_before_its_flushes(disk):
        call_function(clean_up, paths=[disk.root / "etc/peer.key"])
    assert (call_function(clean_up, paths=[disk.root / "etc/peer.key"]).changed, disk.losses()) == (False, [])


def test_what_other_programs_have_written_under_the_lease(disk, tmp_path):
    write_tree(disk.root, {"etc/unfinished": b"marker"})
    flush = {"paths": [disk.root / "etc/unfinished", disk.root / "bin/etcd"], "trees": [disk.root / "units"]}
    with disk.loses_nothing():
        write_tree(disk.root, {"bin/etcd": b"binary", "units/timers.target.wants/backup.timer": b"timer"})
        (disk.root / "etc/unfinished").unlink()
        lease = {"name": "etcd", "directory": tmp_path / "leases", "holder": asdict(ME)}
        assert call_function(host_lease.release, **lease, flush=flush).ok


@pytest.mark.parametrize(
    ("last", "options", "error"),
    [(member_change.commit, {}, None), (member_change.roll_back, {"cause": "it has failed"}, "rolled_back")],
)
def test_each_state_of_a_change(disk, systemd, monkeypatch, last, options, error):
    member = Member(monkeypatch, disk.root)
    member.systemd.enabled.clear()
    write_tree(disk.root, {"staging/unpacked/etcdctl": b"binary", "state/kv.uninstalled": b"", "pki/other": b""})
    binaries = [{"source": disk.root / "staging/unpacked/etcdctl", "path": disk.root / "bin/etcdctl"}]
    with disk.loses_nothing():
        contents = {"etcd.env": b"# new", "../pki/ca.crt": b"new"}
        assert member.stage(contents, renames=binaries, obsolete=[disk.root / "state/kv.uninstalled"]).changed
    with disk.loses_nothing():
        assert member.start().changed
    with disk.loses_nothing():
        assert member.change(last, **options).error == error


def staged_change(root):
    write_tree(root, {"units/kv.service": b"of another tool", "bin/etcd": b"new"})
    change = Change(str(root / "etc/change.json"), "kv")
    change.stage([], [File(str(root / "units/kv.service"), b"new", ACCESS)], [])
    return change


def test_discarded_change(disk):
    change = staged_change(disk.root)
    with disk.loses_nothing():
        change.discard()


def test_files_that_are_discarded_after_an_activation(disk):
    change = staged_change(disk.root)
    change.save_phase("activated")
    with disk.loses_nothing():
        change.discard()


def test_previous_files_before_the_member_restarts_with_them(disk):
    change = staged_change(disk.root)
    change.stage([], [File(str(disk.root / path), b"new", ACCESS) for path in ("units/kv.service", "bin/etcdutl")], [])
    change.activate()
    with disk.loses_nothing():
        change.restore()


def test_manifest_of_a_static_pod(disk, monkeypatch):
    write_tree(disk.root, {"manifests/etcd.yaml": b"pod"})
    monkeypatch.setattr(static_pod, "kubelet_runs", lambda: True)
    monkeypatch.setattr(static_pod.StaticPod, "_wait", lambda *_arguments: None)
    pod = static_pod.StaticPod(str(disk.root / "manifests/etcd.yaml"), str(disk.root / "data"))
    for change in (pod.stop, pod.start, functools.partial(pod.replace, "another pod")):
        with disk.loses_nothing():
            change(1)


def test_change_that_is_staged_again(disk):
    change = staged_change(disk.root)
    write_tree(disk.root, {"unpacked": b"binary"})
    with disk.loses_nothing():
        change.stage([], [], [Rename(str(disk.root / "unpacked"), str(disk.root / "bin/etcd"))])


def test_replaced_unit_of_another_tool(disk):
    change = staged_change(disk.root)
    change.activate()
    with disk.loses_nothing():
        change.commit()


def test_binary_that_a_rollback_needs(disk, tmp_path):
    change = staged_change(disk.root)
    write_tree(tmp_path, {"running": b"old"})
    with disk.loses_nothing(), open(tmp_path / "running", "rb") as running:
        change.keep_binary(str(disk.root / "bin/etcd"), running)
    with disk.loses_nothing():
        change.restore_binary()


@pytest.fixture(params=[INNER_WAL, SEPARATE_WAL], ids=["one_disk", "separate_wal"])
def restoring(request, disk, monkeypatch):
    monkeypatch.setattr(writer, "WAL_SEGMENT_BYTES", 4096)
    return over_old_data(disk.root, request.param)


def test_restore(disk, restoring, monkeypatch):
    write_tree(disk.root, {"data/member.new/snap/db": b"of an earlier run"})
    with disk.loses_nothing():
        assert restore.stage(restoring).changed
    # A mode stands in for the owner, which only root can change.
    monkeypatch.setattr(os, "geteuid", lambda: 0)
    monkeypatch.setattr(os, "lchown", lambda path, *_owner: os.chmod(path, 0o700 | os.stat(path).st_mode))
    with disk.loses_nothing():
        assert control(restoring.layout, member_service.activate_restored, restoring.member.identity).changed


@pytest.mark.parametrize("rerun", [member_service.activate_restored, member_service.join, restore.restore])
def test_data_of_a_killed_run(disk, restoring, monkeypatch, rerun):
    Systemd(monkeypatch, disk.root)
    identity = restoring.member.identity
    if rerun is member_service.join:
        control(restoring.layout, rerun, identity)
        wal = os.path.join(restoring.layout.wal, writer.WAL_NAME)
        renames = [(wal, f"{wal}.tmp")]
    else:
        restore.restore(restoring)
        renames = [(path, f"{path}.new") for path in restoring.layout.replaced]
    for path, temporary in renames:
        os.rename(path, temporary)
    with disk.loses_nothing():
        for path, temporary in renames:
            os.rename(temporary, path)
        if rerun is restore.restore:
            assert restore.restore(restoring).was_in_place
        else:
            assert control(restoring.layout, rerun, identity).ok


def test_fence_and_join(disk, restoring, monkeypatch):
    Systemd(monkeypatch, disk.root)
    with disk.loses_nothing():
        assert call_function(member_service.fence, data_dir=disk.root / "new/data").changed
    restore.stage(restoring)
    with disk.loses_nothing():
        assert control(restoring.layout, member_service.join, (2, 7)).changed


@pytest.mark.parametrize("has_links", [True, False])
def test_data_that_is_set_aside(disk, monkeypatch, has_links):
    write_tree(disk.root, DATA)
    if not has_links:
        cross_file_systems(monkeypatch, "link", "")
    with disk.loses_nothing():
        paths = {"data_dir": disk.root / "data", "wal_dir": disk.root / "disk/wal"}
        assert call_function(member_data.keep, **paths, suffix="-kept").changed


def test_deleted_copy_of_a_defragmentation(disk):
    write_tree(disk.root, {"member/snap/db": b"data", "member/snap/db.tmp.1": b"copy"})
    with disk.loses_nothing(), locked(disk.root / "member/snap/db"):
        assert call_function(member_data.remove_leftovers, data_dir=disk.root).changed


@pytest.mark.parametrize("rehearse_with", [None, "/opt/etcd"])
def test_snapshot_and_retention(disk, tmp_path, monkeypatch, rehearse_with):
    serve_snapshots(monkeypatch)
    fake_rehearsals(monkeypatch, tmp_path)
    with disk.loses_nothing():
        options = {"endpoints": ENDPOINTS, "rehearse_with": rehearse_with, "keep": 1}
        assert run_task("etcd_snapshot", dest=disk.root / "first.db", **options).changed
    with disk.loses_nothing():
        assert run_task("etcd_snapshot", dest=disk.root / "second.db", **options)["removed"]


def test_snapshot_that_is_moved_to_another_directory(disk):
    write_tree(disk.root, {"arrived/etcd.db.json": b"record", "backups/other": b""})
    with disk.loses_nothing():
        write_tree(disk.root, {"arrived/etcd.db": b"snapshot"})
        snapshot = Snapshot(str(disk.root / "arrived/etcd.db"), 8, "", taken_at="2027-01-01T00:00:00Z")
        backups.store_snapshot(snapshot, str(disk.root / "backups"))
    with disk.loses_nothing(), backups.staged_replacement(str(disk.root / "backups/latest.db")) as candidate:
        write_tree(disk.root, {candidate: b"snapshot"})


def test_snapshot_that_exists_already(disk, monkeypatch):
    serve_snapshots(monkeypatch)
    with disk.loses_nothing():
        write_tree(disk.root, EXISTING)
        assert not run_task("etcd_snapshot", dest=disk.root / "etcd.db", endpoints=ENDPOINTS).changed


@pytest.mark.parametrize("existing", [{}, EXISTING], ids=["new", "set aside"])
@pytest.mark.parametrize("is_copied", [False, True])
def test_snapshot_of_a_stopped_member(disk, monkeypatch, is_copied, existing):
    stopped_member(monkeypatch, disk.root)
    (disk.root / "backups").mkdir()
    write_tree(disk.root / "backups", existing)
    if is_copied:
        cross_file_systems(monkeypatch, "rename", "snap/db")
    with disk.loses_nothing():
        paths = {"data_dir": disk.root / "data", "dest": disk.root / "backups/etcd.db"}
        assert run_task("etcd_data_dir_snapshot", **paths).changed


def test_replayed_snapshot(disk, monkeypatch):
    monkeypatch.setattr(os, "geteuid", lambda: 0)
    monkeypatch.setattr(os, "chown", lambda path, *_owner: os.chmod(path, 0o700))
    with disk.loses_nothing():
        assert store_replay(disk.root / "var/backups/etcd").changed


@pytest.mark.parametrize("recipients", [[], [backup_tests.RECIPIENT]], ids=["plain", "encrypted"])
def test_backup_on_the_controller(disk, tmp_path, monkeypatch, recipients):
    serve_snapshots(monkeypatch)
    (disk.root / "plaintext").mkdir()
    monkeypatch.setattr(_plaintext, "_own", lambda: disk.root / "plaintext")
    monkeypatch.setattr(_plaintext, "remove_leftovers", lambda: None)
    monkeypatch.setattr(_backup, "check_recipients", lambda _recipients: None)
    monkeypatch.setattr(age, "encrypt", lambda source, target, _recipients: shutil.copyfile(source, target))
    options = {"dest": disk.root / "backups/orders", "recipients": recipients}
    action = fake_action(
        backup_action.ActionModule, backup_tests.run_on_host, options, tmpdir=staging_in(tmp_path).parent
    )
    with disk.loses_nothing():
        assert action.execute({})["changed"]


def test_deleted_plaintext(disk, monkeypatch):
    write_tree(disk.root, {"plaintext/work/decrypted.db": b"secrets"})
    monkeypatch.setattr(_plaintext, "_own", lambda: disk.root / "plaintext")
    with disk.loses_nothing():
        _plaintext.remove()


def test_scheduled_backup(disk, tmp_path, monkeypatch):
    serve_snapshots(monkeypatch)
    fake_cluster(monkeypatch, scheduled_backup).revision = 5
    monkeypatch.setattr(scheduled_backup.Backup, "limit_time", lambda *_seconds: None)
    store(disk.root, 1)
    settings = {"directory": str(disk.root), "connection": {"endpoints": ENDPOINTS}, "keep": 1, "keep_days": 0}
    (tmp_path / "backup.conf").write_text(json.dumps(settings))
    with disk.loses_nothing():
        assert run_job([str(tmp_path / "backup.conf")]) == 0


@pytest.mark.parametrize("is_encrypted", [False, True])
def test_increments(disk, tmp_path, monkeypatch, is_encrypted):
    # The real file systems of these tests can be smaller than the archive's reserve.
    monkeypatch.setattr(archive_store, "reserved_bytes", lambda *_sizes: 0)
    recipients = [new_key(tmp_path / "identity.txt").recipient] if is_encrypted else []
    host = ScriptedHost(disk.root, monkeypatch, keep=1, recipients=recipients, offsite_command=["true", "{path}"])
    for value in "cd":
        host.back_up()
        host.write(value)
        config = host.config("archive")
        with disk.loses_nothing():
            assert run_job([config]) == 0
    assert len(list(host.backups.rglob("*.increment*"))) == 1


def test_cas(disk):
    directory = disk.root / "cas/orders"
    copies = {f"{directory}/signing/ca.{kind}": f"{directory}/ca.{kind}" for kind in ("key", "crt")}
    with disk.loses_nothing():
        assert call_function(write_cas, directory=directory, directory_mode="0755", mode="0600").changed
    with disk.loses_nothing():
        assert create_ca(directory / "prepared", directory=directory / "prepared").changed
    for options in (
        {"restrict": [directory]},
        {"keys": {f"{directory}/ca.key": "the key"}, "certificates": {f"{directory}/ca.crt": "the certificate"}},
        {"renames": {f"{directory}/prepared": f"{directory}/signing"}},
        {"copies": copies},
    ):
        with disk.loses_nothing():
            assert call_function(write_cas, mode="0600", **options).changed


def test_ca_of_a_killed_run_is_flushed_before_it_signs(disk):
    with killed_before_its_flushes(disk):
        create_ca(disk.root / "ca", directory=disk.root / "ca")
    assert (issue(disk.root / "ca").ok, disk.losses()) == (True, [])


def test_renewed_certificate(disk):
    write_tree(disk.root, {"peer.crt": LEAF.encode()})
    with disk.loses_nothing():
        assert call_function(
            expired_certificates.install, paths=[disk.root / "peer.crt"], renewals={LEAF: PAIR.cert}
        ).changed


def test_client_files(disk, tmp_path):
    host = Host(tmp_path)
    host.dest = disk.root / "etc/client"
    with disk.loses_nothing():
        assert host.deliver()["changed"]
    with disk.loses_nothing():
        assert (host.deliver(CHANGED)["changed"], host.reloads) == (True, 2)


def test_monitoring_files(disk):
    def copy(call):
        write_tree(disk.root, {call.args["dest"]: b"content"})
        return {}

    state = cluster("monitor", monitoring_dir=str(disk.root / "monitoring")).context()
    with disk.loses_nothing():
        assert record("reports.write_monitoring_files", state, copy=copy).outcome == "ok"


def adopt(directory):
    return save_variables(str(directory), {"etcd": {"etcd_cluster_name": "orders"}}, {}, check_mode=False)["changed"]


def test_variables_of_an_adoption(disk):
    with disk.loses_nothing():
        assert adopt(disk.root)


def test_variables_of_a_killed_adoption(disk):
    with killed_before_its_flushes(disk):
        adopt(disk.root)
    assert (adopt(disk.root), disk.losses()) == (False, [])
