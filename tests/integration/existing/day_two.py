# Copyright (c) 2026, the quorum.etcd founders
# GNU General Public License v3.0 or later (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""The steps that every origin goes through, and what must hold after each."""

from __future__ import annotations

import json
import re
from contextlib import contextmanager

from tests.support import reboots
from tests.support.printed_commands import play_in_shell, run_in_shell, undo_commands
from tests.support.site import codes, failed

BACK_UP = "Back up the cluster to the controller"


def succeeds(cluster, playbook, *options, **variables):
    tasks = cluster.play(playbook, *options, **variables)
    assert failed(tasks) == []
    return tasks


def failures(cluster, playbook, *options, **variables):
    return [task.result for task in cluster.run(playbook, *options, **variables) if task.outcome == "failed"]


def refusals(cluster, playbook, *options, **variables):
    return codes(failures(cluster, playbook, *options, **variables))


def result_of(tasks, name):
    done = (task for task in tasks if task.outcome == "ok" and not task.was_skipped)
    return next(task.result for task in done if task.name.endswith(f": {name}"))


def changes(tasks):
    """The tasks that changed a host or the cluster."""
    return [task.name for task in tasks if task.changed and "lease" not in task.name]


def login(cluster):
    return {"root_password": cluster.layout.password} if cluster.layout.password else {}


def state(cluster):
    return cluster.cluster_id(), cluster.members(), cluster.configuration()


@contextmanager
def undisturbed(cluster):
    """No member restarts, no write is lost, and the other tool's files stay as they are."""
    before = state(cluster), cluster.starts()
    with cluster.writing():
        yield
    assert (state(cluster), cluster.starts()) == before


def status(cluster):
    shown = result_of(succeeds(cluster, "status"), "Show the members")
    assert {member["name"] for member in shown["members"] if member["healthy"]} == set(cluster.members())


def observe_and_maintain(cluster):
    with undisturbed(cluster):
        status(cluster)
        succeeds(cluster, "check")
        succeeds(cluster, "maintain")


def monitor(cluster):
    succeeds(cluster, "monitor")
    (file,) = (cluster.inventory.parent / "etcd-monitoring").glob("targets-*.json")
    targets = {one["labels"]["member"]: one["targets"][0].rpartition(":")[0] for one in json.loads(file.read_text())}
    assert set(targets) == set(cluster.members())
    assert set(targets.values()) == {cluster.hosts[name].address for name in cluster.names}


def back_up(cluster, **variables):
    """Returns the path of the snapshot."""
    return result_of(succeeds(cluster, "backup", **variables), BACK_UP)["snapshot"]["path"]


def schedule_backups(cluster, **variables):
    """A second run only backs up to the controller."""
    with undisturbed(cluster):
        back_up(cluster, backup_schedule="daily", **variables)
        (change,) = changes(succeeds(cluster, "backup", backup_schedule="daily", **variables))
        assert change.endswith(BACK_UP)
        for name in cluster.names:
            timers = cluster.shell(name, "systemctl list-timers --output=json etcd-backup.timer kvstore-backup.timer")
            assert timers != "[]"
            assert len(cluster.shell(name, "ls /var/backups/*/*.db").split()) == 1


def schedule_maintenance(cluster, **variables):
    """The timers stay for the tests that follow."""
    given = {"maintain_schedule": "2099-01-01", "textfile_dir": "/srv/textfiles", **variables}
    with undisturbed(cluster):
        succeeds(cluster, "maintain", **given)
        for name in cluster.names:
            text = cluster.shell(name, "cat /srv/textfiles/*.prom")
            assert re.search(r"alarms_known\{.*\} 1", text)
            assert re.search(r'last_success.*task="maintain"', text)
            assert not re.search(r"expiry.*\} 0", text)
        assert changes(succeeds(cluster, "maintain", **given)) == []
        assert refusals(cluster, "uninstall", forget="etcd", **variables) == {"managed_elsewhere"}


def restart(cluster, **variables):
    before, starts = state(cluster), cluster.starts()
    with cluster.writing():
        succeeds(cluster, "restart", **variables)
    assert state(cluster) == before
    assert [name for name, start in cluster.starts().items() if start == starts[name]] == []


def reboot(cluster, **variables):
    reboots.allow(host.container for host in cluster.hosts.values())
    boots = [cluster.shell(name, reboots.OPTIONS["boot_time_command"]) for name in cluster.names]
    before = state(cluster)
    with cluster.writing():
        succeeds(cluster, "reboot", reboot_options=reboots.OPTIONS, **variables)
    assert state(cluster) == before
    assert not {*boots} & {cluster.shell(name, reboots.OPTIONS["boot_time_command"]) for name in cluster.names}


def reconnect(cluster):
    """A restored member blocks on a token of the old cluster until it has reached the token's Raft index."""
    cluster.client = cluster.layout.client()
    cluster.wait_healthy(len(cluster.names))


def restore(cluster, **variables):
    cluster.put("restored", "from the snapshot")
    snapshot, files = back_up(cluster), cluster.configuration()
    cluster.put("restored", "later")
    succeeds(cluster, "restore", restore_from=snapshot, forget="etcd", **variables)
    reconnect(cluster)
    assert (cluster.get("restored"), cluster.configuration()) == ("from the snapshot", files)
    starts = cluster.starts()
    assert changes(succeeds(cluster, "restore", restore_from=snapshot, forget="etcd")) == []
    assert cluster.starts() == starts


def restore_keys(cluster):
    """The printed command brings a deleted prefix back, including a key that only the WAL has."""
    keys = ("/plain/saved", "/plain/replayed", "/plain/later")
    cluster.put("/plain/saved", "first")
    snapshot = back_up(cluster)
    cluster.put("/plain/replayed", "second")
    cluster.delete_prefix("/plain/")
    cluster.put("/plain/later", "third")
    with undisturbed(cluster):
        variables = {"restore_from": snapshot, "restore_keys": "*", "accept": "later_writes_exist"}
        listing = play_in_shell(cluster, "restore_keys", "--check", **variables)
        (command,) = {command for command in undo_commands(listing) if "/plain/" in command}
        assert "/plain/replayed" in run_in_shell(cluster, f"{command} --check")
        assert [cluster.get(key) for key in keys] == [None, None, "third"]
        run_in_shell(cluster, command)
    assert [cluster.get(key) for key in keys] == ["first", "second", "third"]


def restore_from_history(cluster):
    """The printed command brings a deleted prefix back, without a backup or an etcd binary."""
    keys = ("/unsaved/first", "/unsaved/second")
    for key in keys:
        cluster.put(key, "value")
    cluster.delete_prefix("/unsaved/")
    with undisturbed(cluster):
        commands = undo_commands(play_in_shell(cluster, "restore_keys"), "restore_revision")
        (command,) = {command for command in commands if "/unsaved/" in command}
        run_in_shell(cluster, command)
    assert [cluster.get(key) for key in keys] == ["value", "value"]


def overwrite_keys(cluster):
    """Without a replay, a deleted key and an overwritten one get the values of the backup."""
    keys = ("/settings/deleted", "/settings/changed")
    for key in keys:
        cluster.put(key, "saved")
    snapshot = back_up(cluster)
    cluster.delete_prefix("/settings/deleted")
    cluster.put("/settings/changed", "wrong")
    with undisturbed(cluster):
        tasks = succeeds(cluster, "restore", restore_from=snapshot, restore_keys="/settings/*", accept="keys_differ")
    assert result_of(tasks, BACK_UP)["changed"]
    assert [cluster.get(key) for key in keys] == ["saved", "saved"]


def recover(cluster, stop, files=None):
    """`stop` is the command that stops a member for good. All but the first lose their data.

    `files` is the expected configuration afterwards; by default, the current one.
    """
    cluster.put("recovered", "yes")
    files, survivor = files or cluster.configuration(), cluster.layout.member_name(cluster.hosts["node1"])
    paths = f"{cluster.layout.data_dir}/member {getattr(cluster.layout, 'wal_dir', '/nonexistent')}/wal"
    for name in cluster.names[1:]:
        cluster.shell(name, f"{stop}; rm -rf {paths}")
    succeeds(cluster, "recover", recover_from=survivor)
    reconnect(cluster)
    assert (cluster.get("recovered"), cluster.configuration()) == ("yes", files)


def rebuild(cluster, host, **variables):
    """Only this host's member changes, and it runs from the other tool's unit. Returns the tasks."""
    name, others = cluster.layout.member_name(cluster.hosts[host]), [one for one in cluster.names if one != host]
    (cluster_id, members, files), starts = state(cluster), cluster.starts(*others)
    cluster.put("rebuilt", name)
    with cluster.writing():
        tasks = succeeds(cluster, "replace", member=name, **variables)
    # A token is not valid at a member that has received it in a snapshot.
    reconnect(cluster)
    assert (cluster.cluster_id(), cluster.configuration(), cluster.starts(*others)) == (cluster_id, files, starts)
    assert {one for one, number in cluster.members().items() if number != members.get(one)} == {name}
    assert cluster.shell(host, f"systemctl is-active {cluster.layout.unit}") == "active"
    return tasks


def remove_last(cluster, **variables):
    *others, last = cluster.names
    name, members, starts = cluster.layout.member_name(cluster.hosts[last]), cluster.members(), cluster.starts(*others)
    with cluster.writing():
        succeeds(cluster, "remove", member=name, **variables)
    del members[name]
    assert (cluster.members(), cluster.starts(*others)) == (members, starts)
    assert cluster.hosts[last].process_start("etcd") == ""


def environment(cluster, name="node1"):
    """The variables of the etcd process, read as its own user."""
    command = "pid=$(pgrep -x etcd); setpriv --reuid $(stat -c %u /proc/$pid) --regid $(stat -c %g /proc/$pid) "
    lines = cluster.shell(name, command + "--clear-groups cat /proc/$pid/environ | tr '\\0' '\\n'").splitlines()
    return dict(line.partition("=")[::2] for line in lines)


def adopt(cluster, **variables):
    """The cluster's own client keeps its certificate throughout. Afterwards `deploy` has nothing to do."""
    identity = cluster.cluster_id(), cluster.members()
    cluster.put("adopted", "yes")
    with cluster.writing():
        succeeds(cluster, "adopt", **variables)
        starts = cluster.starts()
        assert changes(succeeds(cluster, "deploy", **variables)) == []
    assert (cluster.cluster_id(), cluster.members(), cluster.starts()) == (*identity, starts)
    assert cluster.get("adopted") == "yes"
    script = "$(grep -l 'Made by the role' /usr/local/bin/etcdctl*.sh | head -1)"
    login = f"--password '{variables['root_password']}'" if "root_password" in variables else ""
    cluster.shell(cluster.names[0], f"{script} {login} endpoint health")
    assert list((cluster.inventory.parent / "etcd-backups").rglob("*.db"))


def join_spare(cluster, **variables):
    (spare,), members, starts = cluster.spares, cluster.members(), cluster.starts()
    cluster.install_programs(spare)
    cluster.set_group(*cluster.names, spare)
    with cluster.writing():
        succeeds(cluster, "deploy", **variables)
    assert members.items() < cluster.members().items()
    assert cluster.starts() == starts
