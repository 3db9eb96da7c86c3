# Copyright (c) 2026, the quorum.etcd founders
# GNU General Public License v3.0 or later (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""`play` runs a step, and checks what must hold for every step in every state."""

from __future__ import annotations

from functools import partial

from ansible_collections.quorum.etcd.plugins.module_utils._core.role.run.state import OPTIONS
from ansible_collections.quorum.etcd.plugins.plugin_utils._scope import STEPS

from tests.support.module_results import refused
from tests.support.recorder import CONTROLLER, HELD, SUMMARY, Recorder

RENEWAL = "host_lease renew"
# The commands that change nothing, and so may run in check mode.
QUERIES = (
    *("getent", "journalctl", "dpkg --search", "dpkg --dry-run", "ufw status", "ufw --dry-run"),
    "firewall-cmd --state",
    "dnf versionlock list",
)
# The calls whose failure does not end their step at once, and why.
INFO, INSPECTION = "etcd_cluster_info", "host_info"
RELEASES = ("apt-mark unhold", "dnf versionlock delete")
FIREWALLS = ("firewall-cmd --state", "ufw status")
TOLERATED = {
    # They report what they cannot read, or a later task does.
    **dict.fromkeys(("reports.query", "reports.compare", "uninstall.query", "identity.verify", SUMMARY), (INFO,)),
    "reports.try_handshakes": ("served_certificate",),
    "reports.try_start": ("member_preflight",),
    "diagnosis.status": ("member_data", "member_logs", "cluster_plan", "etcd_data_dir_info", "recovery_plan"),
    "diagnosis.check": ("cluster_plan", "member_data"),
    "drift.compare_host": (INSPECTION, "probes read_file"),
    **dict.fromkeys(
        ("drift.compare_access", "plan.show_other_changes", "restore.verify_access"),
        ("etcd_authentication", "etcd_role", "etcd_user"),
    ),
    "hosts.select_address": ("getent",),
    # Another host has the WAL too.
    "restore_keys.list_deletions": ("member_replay_search",),
    # Only a failed connection matters.
    "controller.check": ("ping",),
    # Data that cannot be compared is kept.
    **dict.fromkeys(("uninstall.check", "recover.resume_recovery"), (INFO,)),
    "removal.plan_wipe": (INFO, "member_data"),
    # Only a rejected password matters.
    "plan.cluster": (INFO, "etcd_authentication"),
    **dict.fromkeys(("jobs.install", "root_password.store"), ("etcd_user",)),
    # A backup must also work on a full disk.
    "protections.record_encryption": ("host_files",),
    # They try again.
    "replay.apply": ("member_replay", "member_replay_search", "member_backups describe", INFO),
    "replay.apply_again": ("member_replay", INFO),
    "restore_keys.plan": ("member_replay", "member_replay_search", INFO),
    "change.finish": (INFO,),
    "members.promote": ("etcd_member",),
    "members.restart": (INSPECTION, *RELEASES),
    # The tool may be missing, or the package may have no hold.
    "firewall.open_ports": FIREWALLS,
    **dict.fromkeys(("install.host", "install.stage_version"), RELEASES),
    "uninstall.delete": (*RELEASES, "dpkg --search", "dpkg --dry-run", "systemctl unmask"),
    # All jobs are tested before the step fails.
    "jobs.run_once": ("systemctl start", "journalctl"),
    # The cleanup continues, and the host of a removed member may be dead.
    "lease.release": ("member_change", RENEWAL, "host_cleanup", "member_service"),
    "snapshot_files.clean_up": ("transfers discard",),
    "maintenance.clean_up": ("member_data",),
    "former_hosts.clean": ("host_discovery", "member_data", "host_cleanup"),
}
# What a step may still write after a failure.
CLEANUP = {"install.stage_version": ["host_cleanup"]}


def writes(step, start=0):
    """The calls that can change something."""
    return [call for call in step.calls[start:] if not (call.check_mode or _is_query(call))]


def _is_query(call):
    if call.matches("probes free_space"):
        return True
    return call.function == "query" and (
        "--query-port" in call.text or _is_search(call) or any(map(call.matches, QUERIES))
    )


def _is_search(call):
    return call.matches("find") and "--extract" not in call.text


def play(name, state, options=None, leases=None, seconds=0, **answers):
    """Returns the recorder. `state` is from `Run.context`. Unless it is read-only, it has a fresh lease on each host.

    The step is run again in check mode, in a read-only run, without its lease, and once for each call that can fail.
    """
    if leases is None:
        leases = dict.fromkeys(state.reachable if state.maybe_options and not state.desired["read_only"] else (), HELD)

    def run(variables=state._variables, answers=answers, leases=leases, **keywords):
        step = Recorder(variables, answers, leases, seconds, **keywords).run(name, **(options or {}))
        assert "skipped" not in step.result, "only Ansible may skip a task"
        return step

    # With ignore_errors, a failure gets no diagnosis.
    again = partial(run, ignore_errors=True)
    _check_read_only(partial(again, leases={}), state._variables)
    step = run()
    if not STEPS[name][1].writes:
        assert not writes(step), f"a reading step has written: {writes(step)}"
    elif STEPS[name][1].renews_lease:
        _check_lost_lease(partial(again, answers={**answers, RENEWAL: refused("lease_lost")}), step, leases)
    _check_failures(again, step, name)
    return step


def _check_read_only(run, variables):
    for check_mode in (True, False):
        step = run(_read_only(variables, check_mode), check_mode=check_mode)
        assert (writes(step), step.leases) == ([], {}), f"a read-only run has written: {writes(step)}"


def _read_only(variables, check_mode):
    def changed(own):
        if "desired" not in own.get(OPTIONS, ()):
            return own
        desired = {**own[OPTIONS]["desired"], "read_only": True, "check_mode": check_mode}
        return {**own, OPTIONS: {**own[OPTIONS], "desired": desired}}

    return {**changed(variables), "hostvars": {host: changed(own) for host, own in variables["hostvars"].items()}}


def _check_lost_lease(run, step, leases):
    if any(call.host in leases and call.host != CONTROLLER for call in writes(step)):
        lost = run(leases={host: held._replace(renewed_at=None) for host, held in leases.items()})
        labels = [call.label for call in writes(lost)]
        assert (lost.outcome, labels) == ("lease_lost", [RENEWAL]), f"it continued without its lease: {labels}"


def _check_failures(run, step, name):
    for index, call in enumerate(step.calls):
        # Two attempts stand for all those of a loop.
        if step.calls[:index].count(call) > 1:
            continue
        failed = run(failing=index)
        if not any(map(call.matches, TOLERATED.get(name, ()))):
            later = [one.label for one in writes(failed, index + 1)]
            assert failed.result.get("failed"), f"{name} ignores the failure of {call.text}"
            assert later in ([], CLEANUP.get(name)), f"after the failure of {call.text}, {name} runs {later}"
