# Copyright (c) 2026, the quorum.etcd founders
# GNU General Public License v3.0 or later (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""The entry points that restore data. Each runs the steps of its task file up to the snapshot that it would install."""

from __future__ import annotations

import contextlib
import io
from dataclasses import dataclass, field, replace
from pathlib import Path
from unittest import mock

from ansible_collections.quorum.etcd.plugins.module_utils._core.refusals import advice, terms
from ansible_collections.quorum.etcd.plugins.module_utils._functions.etcd_data_dir_snapshot import provide_snapshot
from ansible_collections.quorum.etcd.plugins.module_utils._functions.etcd_snapshot_restore import restore_member
from ansible_collections.quorum.etcd.plugins.plugin_utils._call import Call
from ansible_collections.quorum.etcd.plugins.plugin_utils._steps import diagnosis

from .actions import run_drill
from .contents import Database, read_database, ttls_revoked_in_wal
from .play import CLUSTER_NAME, Failed, Play

# The code of a run that has only listed commands.
LISTED = "listed"
_DRILL_OPTIONS = {"restore_from": "src", "restore_until": "until", "accept": "accept"}


@dataclass(frozen=True)
class Request:
    """An entry point with role variables, as on a command line."""

    entry_point: str
    variables: tuple[tuple[str, str], ...] = ()

    @classmethod
    def of(cls, entry_point, **variables):
        return cls(entry_point, tuple(sorted((name, value) for name, value in variables.items() if value)))

    def changed(self, **variables):
        return self.of(self.entry_point, **{**dict(self.variables), **variables})

    def get(self, name):
        return dict(self.variables).get(name, "")

    def __str__(self):
        return " ".join([self.entry_point, *(f"{name}={value}" for name, value in self.variables)])


@dataclass(frozen=True)
class Outcome:
    """The restored data, or else a code with its message and remedies. `status` has only the latter."""

    data: Database | None = None
    code: str = ""
    message: str = ""
    remedies: list = field(default_factory=list)
    output: str = ""


def run(site, request, installs=False, after_task=None):
    """Runs an entry point. Unless it `installs` the result on the hosts, or restores keys, it changes nothing."""
    variables = dict(request.variables)
    backups = set(site.backup_dir.iterdir())
    playbook = request.entry_point if request.entry_point in PLAYBOOKS else "status"
    with Play(site, playbook, variables, after_task) as play, _captured() as output:
        try:
            outcome = {**PLAYBOOKS, **_TASKS}[request.entry_point](play, variables)
            if installs:
                _install(play)
        except Failed as failed:
            reason = failed.result.get("refusal") or failed.result.get("error") or {"code": "failed"}
            remedies = _remedies([advice.next_step_in(reason)])
            outcome = Outcome(None, reason["code"], str(failed), remedies)
    # A saved history stays, in its own directory.
    for path in () if installs else filter(Path.is_file, set(site.backup_dir.iterdir()) - backups):
        path.unlink()
    return replace(outcome, output=output.getvalue())


def back_up(site):
    """Runs the playbook `backup`."""
    with Play(site, "backup", {}) as play, _captured():
        play.everywhere("hosts.inspect_briefly", "observed")
        play.once("backup.take")


@contextlib.contextmanager
def _captured():
    with contextlib.redirect_stdout(io.StringIO()) as output, contextlib.redirect_stderr(output):
        yield output


def _remedies(steps):
    return list(advice.remedies_of(advice.in_order(*steps), advice.PLAYBOOK))


def _restore(play, _variables):
    play.once("restore_source.verify", "snapshot")
    play.everywhere("hosts.inspect", "observed")
    play.everywhere("replay.read_logs", "logs")
    play.once("replay.apply", "snapshot")
    plan = play.once("plan.cluster", "plan")
    source = play.once("snapshot_files.fetch", "snapshot")
    return Outcome(_as_planned(source["file"], plan) if plan["restore"] else play.site.data())


def _as_planned(snapshot, plan):
    data = read_database(snapshot)
    return data.without_leases(ttl for ttl in data.lease_ttls if ttl < plan["min_lease_ttl"])


def _recover(play, _variables):
    play.everywhere("hosts.inspect", "observed")
    play.everywhere("replay.read_logs", "logs")
    play.everywhere("recover.read_data_dir", "data_dir")
    if play.once("recover.plan_recovery", "recovery")["action"] != "recover":
        return _start(play, {})
    saved = play.once("recover.save_survivor", "snapshot", is_trial=True)
    return Outcome(_as_planned(saved["file"], play.once("plan.cluster", "plan")))


def _install(play):
    """Makes the moves of a restore. The test bed stops and starts the members."""
    if play.result("plan")["disposal"]["takes_backup"]:
        play.once("backup.take")
    for host in play.site.hosts.values():
        host.member.data_dir.mkdir(exist_ok=True)
        host.configure()
    play.everywhere("restore.stage", "staged_data")
    play.everywhere("restore.record_revision")
    play.site.crash()
    if "backup" in play.result("snapshot"):
        _add_last_writes(play)
    play.everywhere("restore.activate", "restored")
    play.everywhere("recover.end_recovery")


def _add_last_writes(play):
    play.everywhere("replay.read_logs", "logs")
    play.once("replay.apply_again", "snapshot")
    play.once("snapshot_files.fetch", "snapshot")
    play.everywhere("restore.stage_again", "staged_data")
    play.everywhere("restore.record_revision")


def _status(play, _variables):
    play.everywhere("hosts.inspect_briefly", "observed")
    # The result has the next steps only as text. It is a failure if no member responds.
    with _spy("status_text") as shown, _spy("_findings_result") as returned, contextlib.suppress(Failed):
        play.once("diagnosis.status")
    findings = (shown.call_args or returned.call_args).args[1]
    steps = [finding.next_step for finding in findings]
    return Outcome(None, "advice", advice.wording(advice.in_order(*steps), advice.PLAYBOOK), _remedies(steps))


def _spy(name):
    return mock.patch.object(diagnosis, name, wraps=getattr(diagnosis, name))


def _start(play, _variables):
    """Returns the data with which the members would resume, if a majority can start."""
    data = play.site.resumed_data()
    return (
        Outcome(data) if data else Outcome(None, "no_quorum", "too few members can start", _remedies([terms.RECOVER]))
    )


def _restore_keys(play, variables):
    play.everywhere("hosts.inspect_briefly", "observed")
    if "restore_from" not in variables:
        play.once("key_history.save")
        return Outcome(None, LISTED, "the history is saved")
    play.once("restore_source.verify", "snapshot")
    play.everywhere("replay.read_logs", "logs")
    play.once("restore_keys.plan", "key_plan")
    play.once("restore_keys.write", "written_keys")
    return Outcome(play.site.data())


def _require_success(result):
    if result.get("failed"):
        raise Failed(result)


def _call(play, host, call):
    """Runs the function of a public module. In the role's context, its advice keeps the commands."""
    (result,) = play.site.hosts[host].call([call.request(may_write=True)])
    _require_success(result)


def _drill(play, variables):
    output = play.temporary / "drilled.db"
    options = {_DRILL_OPTIONS[name]: value for name, value in variables.items() if name in _DRILL_OPTIONS}
    arguments = {**options, "replay_with": str(play.site.binary), "output": str(output)}
    if play.site.identity:
        arguments["identity"] = play.site.identity
    _require_success(run_drill(arguments, play.temporary))
    return Outcome(read_database(output))


def _save_data_dir(play, variables):
    output = play.temporary / "saved.db"
    arguments = {
        "data_dir": str(play.site.hosts[variables["host"]].member.data_dir),
        "dest": str(output),
        "program": str(play.site.binary),
        "database_only": "recover_database_only" in variables,
        "accept": _accepted(variables),
    }
    _call(play, variables["host"], Call(provide_snapshot, **arguments))
    return Outcome(read_database(output))


def _restore_data_dir(play, variables):
    arguments = {
        "snapshot": variables["restore_from"],
        "data_dir": str(play.temporary / "data"),
        "name": "n1",
        "initial_cluster": {"n1": [play.site.hosts["h1"].member.peer_url]},
        "initial_cluster_token": CLUSTER_NAME,
        "accept": _accepted(variables),
    }
    _call(play, "h1", Call(restore_member, **arguments))
    member = play.temporary / "data" / "member"
    # etcd applies the revocations when it starts.
    return Outcome(read_database(member / "snap" / "db").without_leases(ttls_revoked_in_wal(member / "wal")))


def _accepted(variables):
    return variables["accept"].split(",") if "accept" in variables else []


PLAYBOOKS = {"restore": _restore, "recover": _recover, "status": _status, "restore_keys": _restore_keys}
_TASKS = {
    "drill": _drill,
    "etcd_data_dir_snapshot": _save_data_dir,
    "etcd_snapshot_restore": _restore_data_dir,
    "start": _start,
}
