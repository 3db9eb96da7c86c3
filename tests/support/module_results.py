# Copyright (c) 2026, the quorum.etcd founders
# GNU General Public License v3.0 or later (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""The results that functions and modules return to the recorder. Those in recording/results come from real runs."""

from __future__ import annotations

import functools
import json
from pathlib import Path

from ansible_collections.quorum.etcd.plugins.module_utils._core.refusals.advice import PLAYBOOK, render_advice
from ansible_collections.quorum.etcd.plugins.module_utils._operations.backup.verification import read_snapshot
from ansible_collections.quorum.etcd.plugins.module_utils._operations.restore.contents import describe_snapshot

RECORDED = Path(__file__).with_name("recording") / "results"
# The temporary files that functions get, and leave on their host.
STAGING = "/staging/etcd-backup.db"
REPLAYED = "/staging/replay/etcd-backup.db"
_SNAPSHOT = next(Path(__file__).parents[1].glob("unit/stored_formats/fixtures/cc66e10/backups/*.db"))
_DESCRIBED = describe_snapshot(read_snapshot(str(_SNAPSHOT), counts_keys=True))
NOTHING_FOUND = {
    "deletions": [],
    "hidden": {"group_count": 0, "key_count": 0, "patterns": [], "has_more_patterns": False},
    "writes": [],
    "write_count": 0,
    "has_deletion_after_put": False,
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
KEPT = {"member_replay": REPLAYED, "increments": BUNDLE, "transfers": BUNDLE, "member_keys": PLANNED_WRITES}
_KEYS = {"outcomes": {}, "conflicts": []}
_CHANGED = {"changed": True}
_UNCHANGED = {"changed": False}
FREE = 10**12
# The files of which the steps call several functions. For the others, a variant is the argument `state`, if any.
_WITH_SEVERAL = {
    *("client_files", "etcd_backup", "expired_certificates", "host_lease", "member_backups", "member_change"),
    *("member_data", "member_keys", "member_replay_search", "member_service", "probes", "transfers"),
}
# The results that are not recorded: of Ansible's modules, and of the functions that the recorded playbooks do not call.
WRITTEN = {
    **dict.fromkeys(("apt", "copy", "file", "get_url", "package", "replace", "systemd_service"), _CHANGED),
    "setup": {"ansible_facts": {"ansible_pkg_mgr": "apt"}},
    "ping": {"ping": "pong"},
    "commands": {"rc": 0, "stdout": "", "stderr": ""},
    "probes read_file": {"content": "c2VjcmV0"},
    "probes free_space": {"free": FREE},
    "probes await_port": {},
    "transfers": _UNCHANGED,
    "transfers describe_copy": {"size": None, "sha256": "", "free": FREE},
    "transfers place": _CHANGED,
    "transfers stage_for_fetch": {"changed": False, "staged_size": 1},
    "client_files request_reload": _CHANGED,
    "etcd_backup check_room": {"changed": False, "rehearsed": False},
    "etcd_backup rehearse_staged": {"changed": False, "rehearsed": True},
    "etcd_ca_extend": {"changed": True, "not_after": "2037-01-01T00:00:00Z"},
    "etcd_certificate_check": {},
    "expired_certificates sign": {"signed": []},
    "expired_certificates install": _CHANGED,
    "host_packages": {"requested": ["kv"], "names": ["kv"], "not_held": [], "locks": {}},
    "increments": {"changed": False, "archive": ARCHIVE},
    "inventory_variables": {"changed": True, "files": ["group_vars/etcd.yml"], "text": ""},
    "member_backups": {"changed": False, "backups": [], "file": None, "problem": ""},
    "member_backups describe": {"changed": False, "snapshot": None},
    "member_data count_keys": {"changed": False, "key_count": 0},
    "member_data digest": {"changed": False, "digests": {}, "damage": "", "problem": ""},
    "member_data origin": {"changed": False, "was_copied": None},
    "member_data keep": {"changed": False, "kept": [], "diff": {}},
    "member_data remove_leftovers": {"changed": False, "disks": [], "diff": {}},
    "member_service record_dependents": _UNCHANGED,
    "member_keys plan": {**_KEYS, "changed": False, "owned": [], "leased": [], "managers": {}},
    "member_keys save": _UNCHANGED,
    "member_keys search": {"changed": False, "found": EMPTY_HISTORY},
    "member_keys write": {**_KEYS, "changed": True, "has_stayed": True},
    "member_logs": {"changed": False, **NO_LOGS},
    "member_replay": {"changed": False, "verified_index": 20, **_DESCRIBED},
    "member_replay_search compare": {**_COMPARED, "found": None},
    "member_replay_search save_writes": {"changed": False, "staged_size": 0},
    "member_replay_search search": {**_COMPARED, "found": NOTHING_FOUND},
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
    "host_lease renew": "take",
    "member_change activate": "commit",
    # A real rollback fails, except in check mode.
    "member_change roll_back": "commit",
    "member_service enable": "stop",
    "member_service fence": "stop",
    "member_service join": "stop",
    "member_service start": "stop",
}


@functools.cache
def _recorded_results(module):
    return json.loads((RECORDED / f"{module}.json").read_text())


def variant(module, function, args):
    """Returns the function or the `state` that tells a call from the others of its file, or ""."""
    return function if module in _WITH_SEVERAL else args.get("state", "")


def default_result(module, call_variant):
    """Returns the written or recorded result of a call. Fails if there is none for its variant."""
    name = call_variant or "default"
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
    """Returns the fields of a host's registered result that come from host_info."""
    # The hosts from the tests' state builder also have the fields of a member.
    host = {key: value for key, value in observed.get("host", {}).items() if key not in ("id", "healthy", "is_learner")}
    return {**{key: value for key, value in observed.items() if key not in ("requested", "skipped")}, "host": host}


def output(stdout="", rc=0, stderr=""):
    """Returns a result of a command, which is a failure unless `rc` is 0."""
    failure = {"failed": True, "msg": "non-zero return code"} if rc else {}
    return {"rc": rc, "stdout": stdout, "stderr": stderr, **failure}


def refused(code, next_step="Wait.", **fields):
    """Returns the result of a module that refuses with this code, worded for a playbook."""
    refusal = {"code": code, "message": code, "next_step": next_step, **fields}
    result = {"failed": True, "msg": f"Refused ({code}): {code}. " + next_step, "refusal": refusal, "done": []}
    return render_advice(result, PLAYBOOK, keeps_remedies=True)


def error(code):
    """Returns the result of a module that fails with this error code."""
    return {"failed": True, "msg": code, "error": {"code": code, "message": code, "next_step": "Wait."}, "done": []}
