# Copyright (c) 2026, the quorum.etcd founders
# GNU General Public License v3.0 or later (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""The results that modules return to the recorder. Those in recording/results come from real runs."""

from __future__ import annotations

import functools
import json
from pathlib import Path

from ansible_collections.quorum.etcd.plugins.module_utils._core.refusals.advice import PLAYBOOK, render_advice
from ansible_collections.quorum.etcd.plugins.module_utils._operations.backup.verification import read_snapshot
from ansible_collections.quorum.etcd.plugins.module_utils._operations.restore.contents import describe_snapshot

RECORDED = Path(__file__).with_name("recording") / "results"
# The temporary files that modules leave on their host.
REPLAYED = "/staging/replay/etcd-backup.db"
_SNAPSHOT = next(Path(__file__).parents[1].glob("unit/stored_formats/fixtures/cc66e10/backups/*.db"))
_DESCRIBED = describe_snapshot(read_snapshot(str(_SNAPSHOT), counts_keys=True))
NOTHING_FOUND = {
    "deletions": [],
    "hidden": {"group_count": 0, "key_count": 0, "patterns": [], "has_more_patterns": False},
    "writes": [],
    "write_count": 0,
    "lost_puts": None,
    "collectors": [],
    "times": {},
}
EMPTY_HISTORY = {**NOTHING_FOUND, "first_revision": 1, "last_revision": 1, "begins_at": 0}
BUNDLE = "/staging/increments/etcd-backup.db"
ARCHIVE = {
    "sha256": "b" * 64,
    "is_related": True,
    "count": 2,
    "directories": ["/download"],
    "last_index": 15,
    "last_digest": "d15",
    "last_term": 2,
    "revision": 0,
    "current_at": 0,
    "begins_at": 1000,
    "ends_at": 2000,
    "clock_stepped_back": False,
    "moment": None,
    "gap": "",
    "known_index": 15,
    "fork": "",
    "is_ambiguous": False,
}
NO_LOGS = {"logs": [], "states": [], "earlier": {"records": [], "saved": [], "initial_revision": None}}
_COMPARED = {"changed": False, "difference": "", "gap": "", "history": {"compacted": 0, "records": [], "creation": ""}}
PLANNED_WRITES = "/staging/keys/etcd-backup.db"
_KEYS = {"outcomes": {}, "conflicts": []}
_CHANGED = {"changed": True}
# The results that are not recorded: of Ansible's modules, of host_copy, which wraps one of them, and of the modules
# that the recorded playbooks do not call.
WRITTEN = {
    **dict.fromkeys(("apt", "copy", "file", "package", "replace", "systemd_service"), _CHANGED),
    "command": {"changed": True, "rc": 0, "stdout": "", "stderr": ""},
    "setup": {"ansible_facts": {"ansible_pkg_mgr": "apt"}},
    "ping": {"ping": "pong"},
    "slurp": {"content": "c2VjcmV0"},
    "stat": {"stat": {"exists": False}},
    "wait_for": {},
    "etcd_ca_extend": {"changed": True, "not_after": "2037-01-01T00:00:00Z"},
    "etcd_certificate_check": {},
    "expired_certificates": {"changed": True, "signed": []},
    "host_copy": {"changed": True, "dest": "/copy"},
    "inventory_variables": {"changed": True, "files": ["group_vars/etcd.yml"], "text": ""},
    "member_backups": {"changed": False, "backups": [], "file": None, "problem": ""},
    "member_backups described": {"changed": False, "snapshot": None},
    "member_data count_keys": {"changed": False, "key_count": 0},
    "member_data digest": {"changed": False, "digests": {}, "damage": "", "problem": ""},
    "member_data origin": {"changed": False, "was_copied": None},
    "member_data keep_as": {"changed": False, "kept": [], "diff": {}},
    "member_data remove_leftovers": {"changed": False, "disks": [], "diff": {}},
    "member_service dependents_recorded": {"changed": False},
    "member_keys planned": {**_KEYS, "changed": False, "owned": [], "managers": {}, "staged": PLANNED_WRITES},
    "member_keys saved": {"changed": False},
    "member_keys searched": {"changed": False, "found": EMPTY_HISTORY},
    "member_keys written": {**_KEYS, "changed": True, "has_stayed": True},
    "member_replay": {"changed": False, **NO_LOGS},
    "member_replay applied": {"changed": False, "staged": REPLAYED, "verified_index": 20, **_DESCRIBED},
    "member_replay collected": {"changed": False, "archive": ARCHIVE, "staged": BUNDLE},
    "member_replay received": {"changed": False, "staged": BUNDLE},
    "member_replay compared": {**_COMPARED, "found": None},
    "member_replay searched": {**_COMPARED, "found": NOTHING_FOUND},
    "member_binaries": {"changed": True, "binaries": ["etcd", "etcdctl"], "version": "3.6.16"},
    "member_image_binary": {"changed": True, "diff": {}},
    "release_archive": {"changed": True, "path": "/cache/etcd.tar.gz", "checksum": "sha256:00"},
    "role_options": {"default_address": "10.0.0.3", "evaluated": {}},
    "root_password_reset": {"changed": True, "diff": {}},
}
# The variants that are not recorded, each with a recorded variant whose result has the same keys.
SAME_KEYS_AS = {
    "etcd_downgrade default": "cancelled",
    "etcd_downgrade finished": "cancelled",
    "etcd_gate started": "running",
    "etcd_gate stoppable": "running",
    # Only a slow run renews its lease, so this would be in some recordings and not in others.
    "etcd_host_lease renewed": "default",
    "member_change activated": "committed",
    # A real rollback fails, except in check mode.
    "member_change rolled_back": "committed",
    "member_service enabled": "stopped",
    "member_service fenced": "stopped",
    "member_service joined": "stopped",
    "member_service started": "stopped",
}


@functools.cache
def _recorded_results(module):
    return json.loads((RECORDED / f"{module}.json").read_text())


def variant(args):
    """Returns the `state`, or else the name of the option that decides which keys a call's result has, or ""."""
    return args.get("state") or next(
        (option for option in ("digest", "origin", "keep_as", "remove_leftovers") if args.get(option)), ""
    )


def result_name(module, args):
    """Returns the key of a call's result in the module's file."""
    if module == "member_data" and args.get("count_keys"):
        return "count_keys"
    return variant(args) or "default"


def default_result(module, args):
    """Returns the written or recorded result of a call. Fails if there is none for its variant."""
    name = result_name(module, args)
    for key in (f"{module} {name}", module):
        if key in WRITTEN:
            return WRITTEN[key]
    name = SAME_KEYS_AS.get(f"{module} {name}", name)
    results = _recorded_results(module)
    assert name in results, f"{module} has no result for {name}. Record it, or add it to WRITTEN or SAME_KEYS_AS."
    return results[name]


def merged(base, fields):
    """Returns `base` with `fields` merged in recursively. An empty dictionary, like any non-dictionary, replaces."""
    if not (isinstance(base, dict) and isinstance(fields, dict) and fields):
        return fields
    return {**base, **{key: merged(base.get(key), value) for key, value in fields.items()}}


def inspection(observed):
    """Returns the fields of a host's registered result that come from etcd_host_info."""
    # The hosts from the tests' state builder also have the fields of a member.
    host = {key: value for key, value in observed.get("host", {}).items() if key not in ("id", "healthy", "is_learner")}
    return {**{key: value for key, value in observed.items() if key not in ("requested", "skipped")}, "host": host}


def output(stdout="", rc=0, stderr=""):
    """Returns a result of the module `command`, which is a failure unless `rc` is 0."""
    failure = {"failed": True, "msg": "non-zero return code"} if rc else {}
    return {"changed": True, "rc": rc, "stdout": stdout, "stderr": stderr, **failure}


def refused(code, next_step="Wait.", **fields):
    """Returns the result of a module that refuses with this code, worded for a playbook."""
    refusal = {"code": code, "message": code, "next_step": next_step, **fields}
    result = {"failed": True, "msg": f"Refused ({code}): {code}. " + next_step, "refusal": refusal, "done": []}
    return render_advice(result, PLAYBOOK, keeps_remedies=True)


def error(code):
    """Returns the result of a module that fails with this error code."""
    return {"failed": True, "msg": code, "error": {"code": code, "message": code, "next_step": "Wait."}, "done": []}
