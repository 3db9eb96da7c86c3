# Copyright (c) 2026, the quorum.etcd founders
# GNU General Public License v3.0 or later (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""The work that is pending on a host."""

from __future__ import annotations

import typing as t

from ...records.cluster import PlanData
from ...state.versions import is_same_release
from ...tls.trust import TRUST_MARK
from ..data.rebuild import rebuilds_foreign
from ..install.addresses import needs_address
from ..tls.certificates import keys_for_vault, keys_need_restart, keys_to_encrypt, planned_certificates
from .group import needs_raft_files
from .state import Run


def _is_configured(run: Run) -> bool:
    """Returns whether the role's file with etcd's settings exists on the host."""
    return run.observed["files"][run.desired["settings_file"]] is not None


def changed_parts(run: Run) -> list[str]:
    """Returns which of "certificates", "settings" and "unit" the current change may write on this host."""
    if run.desired["is_foreign"]:
        return []
    if run.certificates_only:
        return ["certificates"]
    if run.desired["manages_certificates"]:
        return ["certificates", "settings", "unit"]
    # Another etcd version, even one installed by hand, may know the settings under other names.
    has_new_binary = run.desired["version"] or "etcd" in run.observed["host"]["outdated"]
    if not (has_new_binary and _is_configured(run)):
        return []
    if run.desired["former_binary"]:
        return ["settings", "unit"]
    return ["settings"]


def stages_certificates(run: Run) -> bool:
    """Returns whether the run stages certificate files. Check mode does not, because it issues no certificates."""
    return run.desired["manages_certificates"] and not run.check_mode


def changes_version(run: Run) -> bool:
    """Returns whether the plan upgrades or downgrades this host's member."""
    return run.member_name in (*run.plan.get("upgrade", ()), *run.plan.get("downgrade", ()))


def has_target_version(run: Run) -> bool:
    return is_same_release(run.observed["version"] or "", run.desired["version"])


def needs_download(run: Run) -> bool:
    """Returns whether the role must get the binaries of the target version for this host."""
    is_managed = run.options["install_from"] != "present"
    return is_managed and changes_version(run) and not has_target_version(run) and not run.check_mode


class Installation(t.NamedTuple):
    """The work that is due before a member can be configured. `resume` finishes an interrupted installation."""

    resume: bool
    protect_ca: bool
    create_account: bool
    create_directories: bool
    create_ca: bool
    issue_certificates: bool
    binaries: bool


def installation(run: Run) -> Installation:
    """Returns the work that is due before this host's member can be configured."""
    desired = run.desired
    observed = run.observed
    applies = not run.check_mode
    unheld = observed["system"]["not_held"] if run.options["hold_packages"] else []
    # On a new host, check mode shows only the plan.
    manages_accounts = (applies or _is_configured(run)) and not desired["is_foreign"]
    is_vacant = observed["host"]["data_dir"]["state"] in ("absent", "empty")
    issues = applies and desired["private_ca"]
    return Installation(
        resume=bool(unheld or observed["access"][desired["staging_dir"]]),
        protect_ca=desired["private_ca"] and bool(run.ca["exposed"] or keys_to_encrypt(run) or keys_for_vault(run)),
        create_account=manages_accounts and not (observed["system"]["user"] and observed["system"]["group"]),
        create_directories=applies and is_vacant and not rebuilds_foreign(run),
        create_ca=issues and not run.ca["exists"] and certificates_are_due(run),
        issue_certificates=issues and planned_certificates(run)["renews"],
        binaries=not (observed["version"] or desired["is_foreign"]),
    )


def certificates_are_due(run: Run) -> bool:
    return any(host["due"] for host in run.certificate_plan["hosts"])


def is_restarted(run: Run) -> bool:
    """Returns whether the current change restarts this host's member."""
    return not run.certificates_only and (run.member_name in run.plan["restart"] or changes_version(run))


def needs_trial(run: Run) -> bool:
    """Returns whether to test the member's start before its restart, even if this run changes none of its files."""
    is_planned = run.maybe_plan and run.member_name in run.plan["restart"]
    return bool(is_planned) and not run.observed["service"].get("unchanged_since_start")


def needs_staging(run: Run) -> bool:
    """Returns whether the run must prepare new files beside this host's live ones, or test that etcd can start."""
    if run.desired["is_foreign"] or (run.check_mode and not _is_configured(run)):
        return False
    if run.operation.changes_version:
        return changes_version(run) and not run.check_mode
    return run.desired["manages_certificates"] or (is_restarted(run) and bool(changed_parts(run) or needs_trial(run)))


def can_test(run: Run) -> bool:
    """Returns whether a temporary etcd can test the staged files. Check mode has only what is on the host already."""
    observed = run.observed
    if not run.check_mode:
        return _is_configured(run) or "settings" in changed_parts(run)
    is_installed = bool(observed["version"] and observed["system"]["user"] and observed["system"]["group"])
    return _is_configured(run) and is_installed and not planned_certificates(run)["due"]


def needs_commit(run: Run) -> bool:
    """Returns whether new files still wait beside the live ones after the planned actions.

    A restart or a certificate renewal puts its files in place itself.
    """
    if run.check_mode or not (run.change and run.change["pending"]) or is_restarted(run):
        return False
    only_leaves = set(run.change["changed_paths"]) <= set(run.desired["leaf_files"])
    return not (only_leaves and run.member_name in rolling_renewals(run))


def needs_enabling(run: Run) -> bool:
    """Returns whether the member's unit must still be enabled, or systemd reloaded, after the planned actions."""
    service = run.observed["service"]
    moves = run.plan["plan"] if run.maybe_plan else []
    # A bootstrap enables the unit of a member that was not running.
    if any(move["action"] == "bootstrap" for move in moves) and not run.observed["host"]["running"]:
        return False
    has_unit = _is_configured(run) or (not run.check_mode and run.observed["host"]["running"])
    return bool(run.desired["manages_host"] and has_unit and (not service["enabled"] or service["need_daemon_reload"]))


def rolling_renewals(run: Run) -> list[str]:
    """Returns the names of the members that switch to new certificates one at a time, without a restart."""
    if not stages_certificates(run):
        return []
    names = [name for name in run.certificate_plan["rolling"] if not keys_need_restart(run.of_member(name))]
    if run.operation.rotates_certificates:
        # A rotation has waited for all members, including those that were unhealthy when it was planned.
        return names
    # A member that is down or isolated cannot verify its new certificates.
    return [name for name in names if name in run.plan["connected"]]


def unused_tls_files(run: Run) -> list[str]:
    """Returns the staged files that can become live at once, because the running member does not depend on them.

    etcd reads its certificates for each connection, but its CA bundles only when it starts.
    """
    host = run.observed["host"]
    planned = planned_certificates(run)
    if not (stages_certificates(run) and host["running"]):
        return []
    if planned["renews"] and run.member_name not in rolling_renewals(run) and not keys_need_restart(run):
        return [*run.desired["bundle_files"], *run.desired["leaf_files"]]
    if planned["installs_ca"] and TRUST_MARK not in host["outdated"]:
        return run.desired["bundle_files"]
    return []


def has_quorum(plan: PlanData) -> bool:
    return plan["quorum"] is not None and plan["quorum"]["healthy"] >= plan["quorum"]["size"]


def has_unfinished_change(run: Run) -> bool:
    return run.observed["files"][run.desired["change_record"]] is not None


def needs_resuming(run: Run) -> bool:
    """Returns whether the run must first finish or roll back an interrupted change to this host's files."""
    return has_unfinished_change(run) and not run.desired["read_only"]


def lacks_raft_files(run: Run) -> bool:
    """Returns whether the plan needs this host's WAL entries, and the inspection has not read them."""
    return needs_raft_files(run) and run.observed["host"]["raft_files"] is None


def opens_firewall(run: Run) -> bool:
    return bool(run.desired["manages_host"] and run.options["manage_firewall"])


def preparations(run: Run) -> list[str]:
    """Returns what must be done between the inspection and the plan, as lines of the form "host: reason"."""
    tests: dict[str, t.Callable[[Run], t.Any]] = {
        "another run holds the lease": lambda member: member.options["last_run"] and member.options["last_run"]["held"],
        "a change was interrupted": needs_resuming,
        "the address must be selected": needs_address,
        "the WAL must be read": lacks_raft_files,
        "the firewall must be opened": opens_firewall,
    }
    reasons = []
    for member in run.everywhere:
        reasons += [f"{member.host}: {reason}" for reason, applies in tests.items() if applies(member)]
    return reasons


def has_dependents(run: Run) -> bool:
    """Returns whether units that depend on this host's etcd may have to be started again."""
    service = run.observed["service"]
    return bool(service["dependents"] or service["dependents_recorded"]) and not run.desired["read_only"]
