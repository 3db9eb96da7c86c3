# Copyright (c) 2026, the quorum.etcd founders
# GNU General Public License v3.0 or later (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Turns the remedies of a refusal into the requests that an operator would try, the least lossy first."""

from __future__ import annotations

import itertools
import json
import re
import shlex

from ansible_collections.quorum.etcd.plugins.module_utils._core.refusals.remedy import RERUN

from .entry_points import LISTED, Request
from .files import BACKUP, CONTROLLER, DATABASE, DOWNLOAD
from .host import BACKUP_DIR
from .ledger import TRIAL
from .plan import HOSTS

# These start the stopped members.
_STARTS = ("deploy", "restart", "start")


def path_of(file):
    """Returns the path of a backup on its machine."""
    return str(file.path) if file.place not in HOSTS else f"{BACKUP_DIR}/{file.path.name}"


def loss_of(request):
    """Returns 0 for a request that loses nothing, 1 if it names an entry, and 2 if it accepts a loss.

    A restore that accepts a loss and replays nothing has 3. A start comes last, because no rule checks what it loses.
    """
    if request.entry_point == "start":
        return 4
    if request.get("accept"):
        return 3 if request.entry_point == "restore" and not request.get("restore_until") else 2
    return int(request.get("restore_until").isdigit())


def next_requests(site, files, refused, outcome):
    """Yields a request for each remedy that needs no more than the printed commands."""
    if outcome.code == LISTED:
        yield from _printed(outcome.output)[:1]
    # `status` passes on the remedies of a recovery that would be refused.
    repeated = Request.of("recover") if refused.entry_point == "status" else refused
    for remedy in outcome.remedies:
        shown = _printed(outcome.output)[-1:] if "command above" in remedy.text else []
        for request in (*shown, *_as_commanded(repeated, remedy)):
            yield from _filled_in(site, files, request, outcome)


def _as_commanded(refused, remedy):
    """Returns the request that a remedy's commands make, in a list, which is empty if there is none."""
    requests = []
    for command in remedy.commands:
        variables = dict(command.variables)
        if command.action == RERUN:
            requests = [(requests or [refused])[0].changed(**variables)]
        elif command.action in ("restore", "recover") or command.action == refused.entry_point == "restore_keys":
            requests = [Request.of(command.action, **variables)]
        elif command.action in _STARTS:
            # Before it discards the data of one of two clusters, the operator must choose the other.
            requests = [Request.of("recover" if command.discards else "start")]
    return requests


def _printed(output):
    """Returns the requests of the whole commands in a run's output."""
    requests = []
    for command in re.findall(r"ansible-playbook .*", output):
        given = {}
        for option, value in itertools.pairwise(shlex.split(command)):
            if option == "-e":
                given.update(json.loads(value) if value.startswith("{") else [value.split("=", 1)])
        variables = {
            name.removeprefix("etcd_cluster_"): ",".join(value) if isinstance(value, list) else str(value)
            for name, value in given.items()
        }
        requests.append(Request.of(re.search(r"quorum\.etcd\.(\w+)", command)[1], **variables))
    return requests


def _filled_in(site, files, request, outcome):
    """Returns the requests that an operator would make of one with placeholders."""
    source = request.get("restore_from")
    if source == "FILE":
        own = [file for file in files if file.cluster_id in site.cluster_ids]
        listed = [file for file in own if file.kind == BACKUP and file.is_intact and file.place in (CONTROLLER, *HOSTS)]
        newest = sorted(listed, key=lambda file: file.path.name)[-1:]
        return [request.changed(restore_from=path_of(file)) for file in newest]
    if source.endswith("@CLUSTER"):
        directory = source.removesuffix("@CLUSTER")
        sources = [f"{directory}@{label}" for label in _own_labels(site, files, directory, outcome.output)]
        printed = _printed(outcome.output) if request.entry_point == "restore" else []
        listed = [command for command in reversed(printed) if command.get("restore_from") in sources]
        # The listing has no command for a cluster without a backup.
        return listed or [request.changed(restore_from=named) for named in reversed(sources)]
    if request.get("recover_from") == "NAME":
        hosts = [site.hosts[file.place] for file in files if file.kind == DATABASE]
        return [request.changed(recover_from=host.member.name) for host in hosts]
    return [] if request.get("restore_until") == "TIME" else [request]


def _own_labels(site, files, directory, listing):
    """Returns the labels in a directory's listing of the operator's newest cluster that has a backup there."""
    is_bucket = directory == str(site.bucket)
    backups = [file for file in files if file.kind == BACKUP and (file.place == DOWNLOAD or not is_bucket)]
    labels = re.findall(r"@([0-9a-f]+(?:-[\w-]+)?)", listing)
    # The time in a label is that of its history's first backup, so the latest history sorts last.
    labels = sorted(label for label in labels if not _is_of_trial(site, backups, label))
    usable = {file.cluster_id for file in backups if file.is_intact}
    newest_first = site.cluster_ids[::-1]
    for cluster_id in (*filter(usable.__contains__, newest_first), *newest_first):
        if own := [label for label in labels if label.startswith(f"{cluster_id:x}")]:
            return own
    return []


def _is_of_trial(site, backups, label):
    """Returns whether a label has a time of the trial, which has the real cluster's ID."""
    time = label.partition("-")[2]
    trial_times = {file.path.name.partition(".")[0] for file in backups if file.cluster_id == TRIAL}
    if site.largest_clock_error:
        return time in trial_times
    return "" < time <= max(trial_times, default="")
