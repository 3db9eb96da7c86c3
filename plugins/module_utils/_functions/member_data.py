# Copyright (c) 2026, the quorum.etcd founders
# GNU General Public License v3.0 or later (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""member_data: describes a member's data, and sets it aside."""

from __future__ import annotations

from ansible.module_utils.basic import AnsibleModule

from .._operations.backup.past_revisions import past_revisions
from .._operations.data.data_copy import digest_data, was_copied
from .._operations.data.database_file import database_path
from .._operations.data.member_data import describe_data, keep_data, revisions_set_aside, stored_key_count
from .._operations.host.disks import find_disks, remove_leftovers

_DIGEST = {
    "compacted": {"type": "int", "required": True},
    "revisions": {"type": "list", "elements": "int", "required": True},
}


def _exit_after_removing_leftovers(module: AnsibleModule, data_dir: str, wal_dir: str) -> None:
    """Deletes the files that a defragmentation has left, and exits the module with the resulting free disk space."""
    try:
        removed = remove_leftovers(data_dir, module.check_mode)
    except OSError as error:
        module.fail_json(msg=f"Cannot delete the copy that a defragmentation has left: {error}. Check that disk.")
    disks = find_disks(data_dir, wal_dir)
    if module.check_mode and disks[0]["free"] is not None:
        disks[0]["free"] += sum(removed.values())
    diff = {"before": "".join(f"{path}\n" for path in removed), "after": ""}
    module.exit_json(changed=bool(removed), disks=disks, diff=diff)


def main() -> None:
    """Deletes defragmentation leftovers, counts keys, digests the data or sets it aside; by default, describes it."""
    module = AnsibleModule(
        argument_spec={
            "data_dir": {"type": "path", "required": True},
            "wal_dir": {"type": "path"},
            "backup_dir": {"type": "path"},
            "revision_file": {"type": "path"},
            "keep_as": {"type": "str"},
            "count_keys": {"type": "bool", "default": False},
            "remove_leftovers": {"type": "bool", "default": False},
            "digest": {"type": "dict", "options": _DIGEST},
            "origin": {"type": "bool", "default": False},
        },
        supports_check_mode=True,
    )
    params = module.params
    data_dir = params["data_dir"]
    wal_dir = params["wal_dir"] or ""
    if params["remove_leftovers"]:
        _exit_after_removing_leftovers(module, data_dir, wal_dir)
    if params["count_keys"]:
        module.exit_json(changed=False, key_count=stored_key_count(database_path(data_dir)))
    if params["digest"]:
        digest = digest_data(data_dir, params["digest"]["compacted"], params["digest"]["revisions"])
        module.exit_json(changed=False, **digest)
    if params["origin"]:
        module.exit_json(changed=False, was_copied=was_copied(data_dir, wal_dir))
    if not params["keep_as"]:
        revisions = [*revisions_set_aside(data_dir), *past_revisions(params["backup_dir"], params["revision_file"])]
        module.exit_json(changed=False, data={**describe_data(data_dir, wal_dir), "past_revisions": revisions})
    _exit_after_setting_aside(module, data_dir, wal_dir)


def _exit_after_setting_aside(module: AnsibleModule, data_dir: str, wal_dir: str) -> None:
    """Sets the member's data aside, and exits the module with the paths at which the data is kept."""
    try:
        kept = keep_data(data_dir, wal_dir, module.params["keep_as"], module.check_mode)
    except OSError as error:
        module.fail_json(
            msg=f"Cannot set aside the data in {data_dir}, so it was not deleted: {error}. Correct that or move the "
            "data away, then run this again."
        )
    module.exit_json(changed=bool(kept), kept=kept, diff={"before": "", "after": "".join(f"{path}\n" for path in kept)})
