# Copyright (c) 2026, the quorum.etcd founders
# GNU General Public License v3.0 or later (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Reduces the logged calls to one result for each module and variant, with the names of the unit tests' cluster."""

from __future__ import annotations

import json
import re

from tests.support.module_results import SAME_KEYS_AS, WRITTEN, variant

_PEM = re.compile(r"-----BEGIN ([A-Z ]+)-----.*?-----END \1-----")
_CONTROLLER_FOLDER = re.compile(r'/[^\s"]*quorum-etcd-recording-\w+')
# The lease's holder describes the controller.
_HOLDER = {"host": "controller", "user": "user", "boot_id": "boot", "pid_namespace": "pid:[1]"}
_NOT_KEPT = ("failed", "warnings")


def reduce_calls(calls):
    """Returns the results by module and variant, each from the first successful call, preferably a real one on n1."""
    names, results = _stable_names(calls), {}
    for call in sorted(calls, key=_preference_key):
        module, _dot, function = call["name"].partition(".")
        result = call["result"]
        name = variant(module, function, call["args"]) or "default"
        has_substitute = module in WRITTEN or f"{module} {name}" in {*WRITTEN, *SAME_KEYS_AS}
        if not has_substitute and not result.get("failed"):
            results.setdefault(module, {}).setdefault(name, _anonymize(result, names))
    return results


def _preference_key(call):
    """Returns a sort key that puts changes in check mode last, and otherwise calls on n1 first."""
    return call["check_mode"] and call["result"].get("changed", False), call["host"] != "n1"


def _stable_names(calls):
    """Returns replacements for IDs and addresses: aN and 10.0.0.N for member nN, and c1 for every cluster."""
    names = {}
    for result in (call["result"] for call in calls):
        for member in (listed for listed in result.get("members") or () if listed["name"]):
            address = re.search("//(.*):", member["peer_urls"][0])[1]
            names.update({member["id"]: f"a{member['name'][1:]}", address: f"10.0.0.{member['name'][1:]}"})
        names.update({result["cluster_id"]: "c1"} if result.get("cluster_id") else {})
    return names


def _anonymize(result, names):
    """Returns a result without PEM content or details of the controller, and with the replacements in `names`."""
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
