# Copyright (c) 2026, the quorum.etcd founders
# GNU General Public License v3.0 or later (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Turns the remedies of a refusal into the requests that an operator would try, the least lossy first."""

from __future__ import annotations

import re
import shlex

from ansible_collections.quorum.etcd.plugins.module_utils._core.refusals.remedy import RERUN

from .entry_points import Request
from .files import BACKUP, CONTROLLER, DOWNLOAD
from .host import BACKUP_DIR
from .play import CLUSTER_NAME

# These start the stopped members.
_STARTS = ("deploy", "restart", "start")


def path_of(file):
    """Returns the path of a backup on its machine."""
    return str(file.path) if file.place in (DOWNLOAD, CONTROLLER) else f"{BACKUP_DIR}/{file.path.name}"


def loss_of(request):
    """Returns 0 for a request that loses nothing, 1 if it names an entry, and 2 if it accepts a loss."""
    if request.get("accept") or request.get("recover_database_only"):
        return 2
    return int(request.get("restore_until").isdigit())


def next_requests(site, files, refused, outcome):
    """Yields a request for each remedy that needs no more than the printed commands."""
    # `status` passes on the remedies of a recovery that would be refused.
    repeated = Request.of("recover") if refused.entry_point == "status" else refused
    for remedy in outcome.remedies:
        request = _as_worded(repeated, remedy.text, outcome.output)
        for command in remedy.commands:
            variables = dict(command.variables)
            if command.action == RERUN:
                request = request or repeated
                request = Request.of(request.entry_point, **{**dict(request.variables), **variables})
            elif command.action in ("restore", "recover", "restore_keys"):
                request = Request.of(command.action, **variables)
            elif command.action in _STARTS:
                request = Request.of("start")
        if request:
            yield from _filled_in(site, files, request, outcome)


def _as_worded(refused, text, output):
    """Returns the refused request with the changes that a remedy describes in words or shows above, or None."""
    variables = dict(refused.variables)
    if "command above" in text:
        arguments = shlex.split(re.findall(r"ansible-playbook .*", output)[-1])
        given = (argument.removeprefix("etcd_cluster_").partition("=") for argument in arguments)
        variables.update({name: value for name, is_variable, value in given if is_variable})
    elif "set etcd_cluster_restore_again" in text:
        variables["restore_again"] = "again"
    elif "unset etcd_cluster_restore_until" in text:
        variables.pop("restore_until", None)
    else:
        return None
    return Request.of(refused.entry_point, **variables)


def _filled_in(site, files, request, outcome):
    """Yields the request with its placeholders replaced, if that is possible."""
    variables = dict(request.variables)
    source = request.get("restore_from")
    sources = [source]
    if source == "FILE":
        listed = [file for file in files if file.kind == BACKUP and file.is_intact and file.place != DOWNLOAD]
        sources = [path_of(file) for file in sorted(listed, key=lambda file: file.path.name)[-1:]]
    elif source.endswith("@CLUSTER"):
        labels = re.findall(r"@([0-9a-f]+(?:-[\w-]+)?)", outcome.output)
        own = [label for cluster_id in site.cluster_ids for label in labels if label.startswith(f"{cluster_id:x}")]
        sources = [source.replace("CLUSTER", label) for label in own[-1:]]
    if request.get("forget") == "NAME":
        variables["forget"] = CLUSTER_NAME
    if not {"NAME", "TIME"} & set(variables.values()):
        for chosen in sources:
            yield Request.of(request.entry_point, **{**variables, **({"restore_from": chosen} if source else {})})
