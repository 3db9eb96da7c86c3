# Copyright (c) 2026, the quorum.etcd founders
# GNU General Public License v3.0 or later (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
# Note that this module util is **PRIVATE** to the collection. It can have breaking changes at any time.
# Do not use this from other collections or standalone plugins/modules!
"""The work that is pending on a host. These values are the conditions of the role's tasks."""

from __future__ import annotations

import hashlib

from ..state.versions import same_release
from .addresses import needs_address
from .certificates import TRUST_MARK, keys_to_encrypt, planned_certificates
from .context import Context, Data
from .group import group
from .rebuild import rebuilds_foreign


def _is_configured(context: Context) -> bool:
    return context.observed["files"][context.desired["settings_file"]] is not None


def changed_parts(context: Context) -> list[str]:
    """The kinds of files that the current change manages, apart from binaries."""
    if context.desired["is_foreign"]:
        return []
    if context["certificates_only"]:
        return ["certificates"]
    if context.desired["manages_certificates"]:
        return ["certificates", "settings", "unit"]
    # Another etcd version, even one installed by hand, may know the settings under other names.
    has_new_binary = context.desired["version"] or "etcd" in context.observed["host"]["outdated"]
    parts = ["settings", "unit"] if context.desired["former_binary"] else ["settings"]
    return parts if has_new_binary and _is_configured(context) else []


def stages_certificates(context: Context) -> bool:
    """Check mode issues no certificates."""
    return context.desired["manages_certificates"] and not context.check_mode


def _changes_version(context: Context) -> bool:
    return context.member_name in (*context.plan.get("upgrade", ()), *context.plan.get("downgrade", ()))


def _has_target_version(context: Context) -> bool:
    return same_release(context.observed["version"] or "", context.desired["version"])


def needs_download(context: Context) -> bool:
    is_managed = context.options["install_from"] != "present"
    return is_managed and _changes_version(context) and not _has_target_version(context) and not context.check_mode


def pending(context: Context) -> Data:
    return {**_installation(context), **_version_change(context), **_change(context), **_cluster(context)}


def _installation(context: Context) -> Data:
    desired, observed, applies = context.desired, context.observed, not context.check_mode
    unheld = observed["system"]["not_held"] if context.options["hold_packages"] else []
    has_leftovers = bool(observed["access"][desired["staging_dir"]])
    # On a new host, check mode shows only the plan.
    manages_accounts = (applies or _is_configured(context)) and not desired["is_foreign"]
    is_vacant = observed["host"]["data_dir"]["state"] in ("absent", "empty")
    issues = applies and desired["private_ca"]
    return {
        "resume_installation": bool(unheld) or has_leftovers,
        "protect_ca": desired["private_ca"] and bool(context["ca"]["exposed"] or keys_to_encrypt(context)),
        "create_account": manages_accounts and not (observed["system"]["user"] and observed["system"]["group"]),
        "create_directories": applies and is_vacant and not rebuilds_foreign(context),
        "create_ca": issues and not context["ca"]["exists"] and _certificates_are_due(context),
        "issue_certificates": issues and planned_certificates(context).get("renews", False),
    }


def _certificates_are_due(context: Context) -> bool:
    return any(host["due"] for host in context["certificate_plan"].get("hosts", ()))


def _version_change(context: Context) -> Data:
    uses_packages = context.options["install_from"] == "package" and not context.check_mode
    # Staged binaries are started before their packages are installed, so that a rollback needs no old packages.
    is_staged = context.desired["binary"] in context["change"].get("staged", ())
    return {
        "change_version": _changes_version(context),
        "download": needs_download(context),
        "packages_before_restart": uses_packages and needs_download(context) and not is_staged,
        "packages_after_restart": uses_packages and needs_download(context) and is_staged,
        # A run may have been interrupted between those two steps.
        "resume_packages": uses_packages and _has_target_version(context),
    }


def _change(context: Context) -> Data:
    observed, planned, parts = context.observed, planned_certificates(context), changed_parts(context)
    configured, applies = _is_configured(context), not context.check_mode
    is_installed = bool(observed["version"] and observed["system"]["user"] and observed["system"]["group"])
    # Check mode can test only with what is on the host already.
    can_test = (
        (configured or "settings" in parts) if applies else (configured and is_installed and not planned.get("due"))
    )
    # A restart commits the change itself.
    restarts = context.member_name in context.plan.get("restart", ()) or _changes_version(context)
    is_restarted = restarts and not context["certificates_only"]
    has_unit = configured or (applies and observed["host"]["running"])
    needs_enabling = not observed["service"]["enabled"] or observed["service"]["need_daemon_reload"]
    return {
        "parts": parts,
        "stage": (applies or configured) and bool(parts or restarts) and not context.desired["is_foreign"],
        "certificates_due": _certificates_are_due(context),
        "check_certificates": stages_certificates(context) and planned.get("renews", False),
        "test_configuration": can_test and not context.desired["is_foreign"],
        "commit": applies and context["change"].get("pending", False) and not (is_restarted or _only_renews(context)),
        "unused_tls_files": _unused_tls_files(context),
        "enable_unit": context.desired["deploys"] and has_unit and needs_enabling,
    }


def rolling_renewals(context: Context) -> list[str]:
    """The members that switch to new certificates one at a time. One that is down or isolated cannot verify them."""
    rolling = context["certificate_plan"].get("rolling", ()) if stages_certificates(context) else ()
    # A rotation has waited for all members, including those that were unhealthy when it was planned.
    all_healthy = context.entry_point == "rotate_certificates"
    return [name for name in rolling if all_healthy or name in context.plan.get("connected", ())]


def _only_renews(context: Context) -> bool:
    """Whether the member's turn to renew its certificates commits everything that is staged."""
    changed = set(context["change"].get("changed_paths", ()))
    return context.member_name in rolling_renewals(context) and changed <= set(context.desired["leaf_files"])


def _unused_tls_files(context: Context) -> list[str]:
    """The staged files that can become live at once, because the running member does not depend on them.

    etcd reads its certificates for each connection, but its CA bundles only when it starts.
    """
    host, planned = context.observed["host"], planned_certificates(context)
    if not (stages_certificates(context) and host["running"]):
        return []
    if planned.get("renews") and context.member_name not in rolling_renewals(context):
        return [*context.desired["bundle_files"], *context.desired["leaf_files"]]
    return context.desired["bundle_files"] if planned.get("installs_ca") and TRUST_MARK not in host["outdated"] else []


def _cluster(context: Context) -> Data:
    quorum = context.plan.get("quorum")
    return {
        "has_quorum": quorum is not None and quorum["healthy"] >= quorum["size"],
        "moves": bool(context.plan.get("plan")) and not context.check_mode,
        # Whether a new member can join, or read a snapshot, depends on the version that was installed.
        "plan_after_installation": bool(context.plan.get("cluster_id")) or context.entry_point == "recover",
    }


def preparation(context: Context) -> Data:
    """What must be done on this host between its inspection and the plan."""
    desired, observed = context.desired, context.observed
    return {
        "resume": observed["files"][desired["change_record"]] is not None and not desired["read_only"],
        "select_address": needs_address(context),
        "read_raft_files": group(context)["needs_raft_files"] and observed["host"]["raft_files"] is None,
        "check_schedule": desired["manages_certificates"] and backup_schedule(context) == "schedule",
    }


def phases(context: Context) -> Data:
    """The optional phases that have work on this host. Skipping a phase costs one task instead of many."""
    has_changes = any(change.get("pending") for change in context.results("change").values())
    return {
        "install": any(_installation(context).values()) or group(context)["lacks_binaries"],
        "apply": _cluster(context)["moves"] or has_changes or _change(context)["enable_unit"],
    }


def has_dependents(context: Context) -> bool:
    """Whether units that depend on this host's etcd may have to be started again."""
    service = context.observed.get("service", {})
    return bool(service.get("dependents") or service.get("dependents_recorded")) and not context.desired["read_only"]


def backup_schedule(context: Context) -> str:
    """The pending change to the scheduled backup: `schedule`, `unschedule`, or empty for none."""
    timer, is_foreign = context.observed.get("backups"), context.desired["is_foreign"]
    # Without `deploy`, another tool's cluster gets its schedule from `backup`. That must not remove one by omission.
    is_requested = is_foreign and "backup_schedule" in context.options["explicit"] and "host" in context.observed
    if not (is_requested if context.entry_point == "backup" else not is_foreign):
        return ""
    if not context.options["backup_schedule"]:
        return "" if timer is None else "unschedule"
    if not (timer and timer["active"] and timer["working"]):
        return "schedule"
    # The configuration is written last and contains a checksum of the other files.
    checksum = hashlib.sha256(context["backup_config_text"].encode()).hexdigest()
    return "" if context.observed["files"][context.desired["backup_config_file"]] == checksum else "schedule"
