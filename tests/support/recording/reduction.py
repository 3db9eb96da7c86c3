# Copyright (c) 2026, the quorum.etcd founders
# GNU General Public License v3.0 or later (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Reduces the logged calls to one result for each module and variant, with the names of the unit tests' cluster."""

from __future__ import annotations

import json
import re

from tests.support.module_results import SAME_KEYS_AS, WRITTEN, result_name

_PEM = re.compile(r"-----BEGIN ([A-Z ]+)-----.*?-----END \1-----")
_CONTROLLER_FOLDER = re.compile(r'/[^\s"]*quorum-etcd-recording-\w+')
# The lease's holder describes the controller.
_HOLDER = {"host": "controller", "user": "user", "boot_id": "boot", "pid_namespace": "pid:[1]"}
_NOT_KEPT = ("ansible_facts", "ansible_parsed", "deprecations", "failed", "invocation", "warnings")


def reduced(calls):
    """The results by module and variant. The first successful call counts, preferably a real one on n1."""
    names, results = _names(calls), {}
    for call in sorted(calls, key=_drawbacks):
        module, result = call["module"].rpartition(".")[2], call["result"]
        name = result_name(module, call["args"])
        has_substitute = module in WRITTEN or f"{module} {name}" in {*WRITTEN, *SAME_KEYS_AS}
        if not has_substitute and not result.get("failed"):
            results.setdefault(module, {}).setdefault(name, _anonymous(result, names))
    return results


def _drawbacks(call):
    return call["check_mode"] and call["result"].get("changed", False), call["host"] != "n1"


def _names(calls):
    """Member nN gets the ID aN and the address 10.0.0.N, and every cluster the ID c1."""
    names = {}
    for result in (call["result"] for call in calls):
        for member in (one for one in result.get("members") or () if one["name"]):
            address = re.search("//(.*):", member["peer_urls"][0])[1]
            names.update({member["id"]: f"a{member['name'][1:]}", address: f"10.0.0.{member['name'][1:]}"})
        names.update({result["cluster_id"]: "c1"} if result.get("cluster_id") else {})
    return names


def _anonymous(result, names):
    kept = {key: value for key, value in result.items() if key not in _NOT_KEPT}
    if kept.get("holder"):
        kept["holder"] = {**kept["holder"], **_HOLDER}
    # A test supplies the instances that it is about.
    if "instances" in kept:
        kept.update(instances=[], interfaces=None)
    # The diff of a file repeats its content.
    if isinstance(kept.get("diff"), list):
        kept["diff"] = []
    text = re.sub(
        r"(?<=0x)\w+|0x|[\w.]*\w", lambda word: names.get(word[0], word[0]), _PEM.sub(r"<\1>", json.dumps(kept))
    )
    return json.loads(_CONTROLLER_FOLDER.sub("/inventory", text))
