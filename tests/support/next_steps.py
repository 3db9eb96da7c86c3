# Copyright (c) 2026, the quorum.etcd founders
# GNU General Public License v3.0 or later (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""The next step of a refusal or an error, in each context, and the options and arguments that it names."""

from __future__ import annotations

import re

import yaml
from ansible_collections.quorum.etcd.plugins.module_utils._core.refusals import advice


def module_step(failure):
    return advice.wording(failure.next_step, advice.MODULE)


def playbook_step(failure):
    return advice.wording(failure.next_step, advice.PLAYBOOK)


def foreign_step(failure):
    return advice.wording(failure.next_step, advice.FOREIGN)


def step_of(result):
    """Returns the next step in the result of a failed task."""
    return (result.get("refusal") or result["error"])["next_step"]


def options_in(step, start=""):
    """Returns, as a dictionary, the first `name: value` list in a module's next step that begins with `start`."""
    pair = r"""\w+: (?:\[\w+\]|"\w+"|[\w-]+)"""
    match = re.search(rf"(?={start})({pair}(?:, {pair})*)", step)
    assert match, step
    return yaml.safe_load(f"{{{match[1]}}}")


def arguments_in(step, playbook=None):
    """Returns the `-e` arguments that a next step gives for `playbook`, or else for the playbook that printed it."""
    variable = r"-e etcd_cluster_\w+=[\w,./@-]*\w"
    start = rf"quorum\.etcd\.{playbook}\b" if playbook else rf"(?<!\w ){variable}|(?:use|with) {variable}"
    match = re.search(rf"(?:{start})(?: {variable})*", step)
    assert match, step
    return [word for option in re.findall(variable, match[0]) for word in option.split()]


def discards(step):
    """Returns whether a printed next step has a command that discards data or a member, whatever its remedies say."""
    playbooks = r"quorum\.etcd\.(replace|remove|recover|restore)"
    return bool(re.search(rf"{playbooks}|etcd_cluster_(wipe_stale_data|forget|accept=\S*data_lost)", step))
