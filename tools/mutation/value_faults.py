# Copyright (c) 2026, the quorum.etcd founders
# GNU General Public License v3.0 or later (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Faults that change or omit an argument that the role's steps pass to functions and modules."""

from __future__ import annotations

from .step_faults import in_step

VALUE_FAULTS = (
    in_step("backup", "a backup loses its recipients", 'recipients=options["backup_recipients"]', "recipients=[]"),
    in_step("maintenance", "maintenance always compacts", 'compact=step.run.options["compact"]', "compact=True"),
    in_step("wal", "a replay reads the wrong WAL", '"suffix": candidate.log["suffix"]', '"suffix": ""'),
    in_step(
        "restore",
        "a restore always resets the root password",
        "reset_root_password=is_reset_confirmed(run)",
        "reset_root_password=True",
    ),
    in_step(
        "members",
        "a member is added with another host's version",
        'run.of(move["host"]).observed["version"]',
        'run.observed["version"]',
    ),
    in_step(
        "members",
        "a removal is not pinned to the member ID",
        """member_id=f"0x{step.run.move['id']}",""",
        'name=step.run.move["name"],',
    ),
    in_step(
        "recover",
        "the survivor is saved from another host's directory",
        'survivor.options["data_dir"],\n        "wal_dir": survivor.desired',
        'run.options["data_dir"],\n        "wal_dir": run.desired',
    ),
    in_step(
        "backup",
        "a backup runs the off-site command of the hosts",
        'options["backup_offsite_command"]',
        'options["backup_host_offsite_command"]',
    ),
    in_step("ca", "certificates last as long as their CA", 'run.options["certificate_days"]', 'run.options["ca_days"]'),
    in_step(
        "packages",
        "apt may always downgrade",
        '"allow_downgrade": step.run.operation.downgrades',
        '"allow_downgrade": True',
    ),
    in_step(
        "change",
        "functions get the parent of the WAL directory",
        'run.desired["custom_wal_dir"]',
        'run.options["wal_dir"]',
    ),
)
