# Copyright (c) 2026, the quorum.etcd founders
# GNU General Public License v3.0 or later (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Faults in the role's steps. The unit tests must catch them, without a container."""

from __future__ import annotations

from .fault import Fault

DIRECTORY = "plugins/plugin_utils/_steps"


def in_step(file: str, name: str, original: str, replacement: str) -> Fault:
    return Fault(f"{DIRECTORY}/{file}.py", name, original, replacement)


DATA = (
    in_step(
        "members",
        "a wipe deletes the data before it is set aside",
        '    discard.keep(step)\n    return {"deleted": step.remove(*run.desired["data_paths"])}',
        '    deleted = step.remove(*run.desired["data_paths"])\n    discard.keep(step)\n'
        '    return {"deleted": deleted}',
    ),
    in_step(
        "discard",
        "a wipe continues if the data cannot be set aside",
        'suffix=planned["suffix"]))',
        'suffix=planned["suffix"]).optional())',
    ),
    in_step(
        "discard",
        "the data of the querying host is assessed instead of the wiped one",
        "step.call(call.on(host))",
        "step.call(call)",
    ),
    in_step(
        "restore",
        "a failed backup leaves the copies of the snapshot",
        'unused_snapshot=run.desired["snapshot_copy"]',
        'unused_snapshot=""',
    ),
    in_step(
        "restore",
        "a restore stops the members instead of killing them",
        "stop_calls(step.run, kill=True)",
        "stop_calls(step.run)",
    ),
    in_step(
        "recover",
        "check mode deletes the snapshot of a recovery",
        "if step.may_write and not is_trial:",
        "if not is_trial:",
    ),
    in_step(
        "recover",
        "a recovery ignores the survivor that the user has named",
        "survivor=survivor_name(run),",
        'survivor="",',
    ),
    in_step("backup", "an upgrade continues after a failed backup", "        raise End(result)\n", "        return\n"),
    in_step(
        "removal",
        "a removed member's data is wiped without consent",
        'if run.options["wipe_stale_data"] and not run.check_mode:',
        "if not run.check_mode:",
    ),
    in_step(
        "packages",
        "packages are removed in check mode",
        "step.command(*tool.remove, *names)",
        "step.query(*tool.remove, *names)",
    ),
)

QUORUM = (
    in_step(
        "members",
        "a member stops before the gate",
        'gate_call(step, "stoppable", step.run.member_name), *stop_calls(step.run)',
        '*stop_calls(step.run), gate_call(step, "stoppable", step.run.member_name)',
    ),
    in_step(
        "members",
        "a restart does not wait for the member's return",
        'wait_for_return=not run.move["has_new_peer_urls"]',
        'wait_for_return=run.move["has_new_peer_urls"]',
    ),
    in_step(
        "members",
        "a member that lost its data starts as a new cluster",
        '    if action != "bootstrap":\n',
        '    if action not in ("bootstrap", "start_all"):\n',
    ),
    in_step(
        "reboot",
        "a reboot omits the member's name from the gate",
        'gate_call(step, "stoppable", run.member_name, accept',
        'gate_call(step, "stoppable", accept',
    ),
    in_step(
        "packages",
        "a package may restart its unit",
        '**cache, "policy_rc_d": _ACTION_FORBIDDEN',
        "**cache",
    ),
    in_step(
        "reports",
        "a check has etcd hash the data although that is not safe",
        "needs_hashes(step.run, t.cast(StatusData, status)):",
        "needs_hashes:",
    ),
)

LEASE = (
    in_step(
        "members",
        "the lease is not renewed after an installation",
        "        packages.install_downloaded(step)\n        lease.renew(step)\n",
        "        packages.install_downloaded(step)\n",
    ),
    in_step("reboot", "a reboot leaves the host without a lease", "lease.renew(step, force=True)", "lease.renew(step)"),
    in_step(
        "members",
        "a removal renews only the lease of one host",
        "@writes(MOVE_QUERY_HOST)\ndef remove(",
        "@writes(MOVE_QUERY_HOST._replace(renews_all=False))\ndef remove(",
    ),
    in_step(
        "lease",
        "a run continues after it has lost its lease",
        "step.defer(_renewal_call(step, held), lambda: _leases.update(host, renewed_at=now))",
        "step.call(_renewal_call(step, held).optional())\n        _leases.update(host, renewed_at=now)",
    ),
    in_step(
        "lease",
        "a run deletes the staged binaries of its successor",
        'if leftovers and not step.call(_renewal_call(step, held).optional()).get("failed"):',
        "if leftovers:",
    ),
)

SECRETS = (
    in_step(
        "ca",
        "an imported CA key appears in the diff",
        "keys=keys, certificates=texts))\n",
        "keys=keys, certificates=texts))\n    step.add_plan(str(keys))\n",
    ),
    in_step(
        "jobs",
        "the backups are readable by all",
        '"owner": job["user"], "mode": "0700"}',
        '"owner": job["user"]}',
    ),
    in_step(
        "root_password",
        "the timers' new password appears in the diff",
        "    with step.secret():\n",
        "    if True:\n",
    ),
    in_step(
        "clients",
        "a client's user loses the roles that an administrator has granted",
        "append=True",
        "append=False",
    ),
)

RESTORE_FILES = (
    in_step(
        "snapshot_files",
        "a copy of the data stays on a host",
        "_plaintext.note_host_file(host, staging.path)",
        "pass",
    ),
    in_step(
        "snapshot_files",
        "a fetched snapshot is not compared with the verified one",
        'require_unchanged(file, snapshot["sha256"], snapshot["path"])',
        "pass",
    ),
    in_step(
        "wal",
        "a search ignores the history of the member's database",
        "if attempt.src and not difference:",
        "if False:",
    ),
    in_step(
        "restore_keys",
        "keys are copied from the backup instead of the replay's result",
        'if source and source["is_temporary"]:',
        "if False:",
    ),
)

STEP_FAULTS = (*DATA, *RESTORE_FILES, *QUORUM, *LEASE, *SECRETS)
