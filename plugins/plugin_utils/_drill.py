# Copyright (c) 2026, the quorum.etcd founders
# GNU General Public License v3.0 or later (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""The drill of etcd_backup: restores a downloaded directory on the controller, without a cluster."""

from __future__ import annotations

import os
import shlex
import sys
import time
import typing as t

from ansible.module_utils.common.arg_spec import ArgumentSpecValidator
from ansible.utils.display import Display

from ..module_utils._core.archive import drill
from ..module_utils._core.archive.listing import listing_text
from ..module_utils._core.archive.target import archive_sentences
from ..module_utils._core.backup.point_in_time import END, verification_text
from ..module_utils._core.backup.snapshot_refusals import unusable_path
from ..module_utils._core.config.architecture import go_architecture
from ..module_utils._core.options.converters import ConversionError
from ..module_utils._core.options.log_position import log_position
from ..module_utils._core.output.lines import wrap
from ..module_utils._functions import member_binaries, release_archive
from ..module_utils._functions.failures import failure_result
from ..module_utils._functions.results import Failed
from ..module_utils._functions.transfers import refusing_os_errors
from ..module_utils._module.arguments import ACCEPT, CONNECTION
from ..module_utils._module.option_forms import InvalidOption, parse_options
from ..module_utils._operations.archive.bucket import Bucket, Selected
from ..module_utils._operations.archive.bucket_files import parse_location
from ..module_utils._operations.backup.snapshot_records import snapshot_data
from ..module_utils._operations.cluster.exceptions import Refused
from ..module_utils._operations.restore.drill import (
    Drilled,
    find_binary,
    needed_release,
    replay_selected,
    require_output,
    save_output,
)
from . import _plaintext
from ._action import Action, Result, show, show_warnings
from ._progress import progress
from ._role_variables import RoleVariables

OWN_OPTIONS = ("until", "max_age", "output")
# No module runs in a drill, so the action validates the options.
_OPTIONS: t.Mapping[str, t.Any] = {
    "src": {"type": "path", "required": True},
    "replay_with": {"type": "str", "required": True, "context": {"form": "command"}},
    "identity": {"type": "path"},
    "until": {"type": "raw", "default": END},
    "max_age": {"type": "float"},
    "output": {"type": "path"},
    **ACCEPT,
}
_WITHOUT_CLUSTER: Result = {"damaged_members": [], "removed": [], "seconds": None, "bytes_per_second": None}


def run_drill(action: Action, task_args: Result, task_vars: Result, check_mode: bool) -> Result:
    """Selects, replays and verifies the files for the target, and returns the task's result.

    Raises InvalidOption, Refused and EtcdError.
    """
    options = _parse(task_args)
    if sys.platform != "linux":
        raise Refused(drill.needs_linux())
    with refusing_os_errors(options["src"]), _plaintext.temporary_directory() as work:
        return _drill(action, options, task_vars, work, check_mode)


def _parse(task_args: Result) -> Result:
    """Returns the validated options. Those of the connection may come from module defaults. Raises InvalidOption."""
    given = {name: value for name, value in task_args.items() if name not in CONNECTION and value is not None}
    if given.get("max_age") == "":
        raise InvalidOption("max_age is empty: set a number of seconds, or check the variable that it comes from")
    validation = ArgumentSpecValidator(_OPTIONS).validate(parse_options(_OPTIONS, given, Display().warning))
    if validation.error_messages:
        raise InvalidOption(f"The options are not those of a drill: {'; '.join(validation.error_messages)}")
    options = dict(validation.validated_parameters)
    if options["max_age"] is not None and options["max_age"] <= 0:
        raise InvalidOption(f"max_age is {options['max_age']:g}: it must be a positive number of seconds")
    try:
        options["until"] = log_position(options["until"])
    except ConversionError as problem:
        raise InvalidOption(f"until is invalid. {problem}") from None
    return options


def _drill(action: Action, options: Result, task_vars: Result, work: str, check_mode: bool) -> Result:
    """Runs the drill in the directory `work`. Raises Refused, EtcdError and OSError."""
    output = options["output"]
    location = parse_location(options["src"])
    if location is None:
        step = "Set src to the downloaded directory. To test a single file, use rehearse_with instead of replay_with."
        raise Refused(unusable_path(options["src"], "a drill needs a directory with backups", step))
    if output:
        require_output(output)
    with progress(lambda: f"Reading {location.directory}"):
        bucket = Bucket(location, _plaintext.identity(options["identity"] or "", action), work)
        show(listing_text(bucket.clusters, location, lambda source: f"{shlex.quote(f'src={source}')} until={END}"))
        try:
            selected = bucket.select(options["until"])
        finally:
            show_warnings(bucket.warnings)
    needed = needed_release(selected)
    show(needed.text)
    program = options["replay_with"]
    if program == drill.DOWNLOAD:
        program = _download(action, task_vars, needed, work)
    binary, warnings = find_binary(program, selected, needed)
    show_warnings(warnings)
    with progress(lambda: "Replaying the increments"):
        drilled = replay_selected(selected, options["until"], binary, needed.release, options["accept"])
    show_warnings(drilled.warnings)
    show(_report(selected, drilled, options["until"]))
    result = {**_WITHOUT_CLUSTER, "drill": drilled.data, "rehearsed": True, "snapshot": None, "changed": False}
    too_old = drill.check_age(drilled.data, options["max_age"])
    # A task that only asks for a snapshot may be part of a recovery.
    if options["until"] == END and (options["max_age"] or not output):
        too_old = too_old or drill.check_archive(selected.series, options["max_age"], time.time())
    if too_old:
        return {**result, "failed": True, **failure_result(Refused(too_old))}
    if output and not check_mode:
        save_output(drilled.snapshot, output, {"sha256": selected.snapshot.sha256, "until": options["until"]})
        result["snapshot"] = snapshot_data(drilled.snapshot._replace(path=output))
    diff = {"before": "", "after": f"the restored data: {output}\n" if output else ""}
    return {**result, "changed": bool(output), "diff": diff, "msg": drill.summary(drilled.data)}


def _download(action: Action, task_vars: Result, needed: drill.Needed, work: str) -> str:
    """Fetches a release with the role's variables and cache, and returns its binary in `work`. Raises Refused."""
    variables = RoleVariables(task_vars, action._templar, action._loader)
    mirror, directory, checksum = map(variables.outside_role, ("mirror", "download_dir", "archive_checksum"))
    staging = os.path.join(work, "release")
    try:
        with progress(lambda: f"Downloading etcd {needed.release}"):
            architecture = go_architecture(os.uname().machine)
            archive = release_archive.download(needed.release, architecture, mirror, directory, checksum)
        member_binaries.unpack(archive["path"], archive["checksum"], staging, version=needed.release)
    except Failed as problem:
        raise Refused(drill.failed_download(str(problem), needed)) from problem
    return os.path.join(staging, "unpacked", "etcd")


def _report(selected: Selected, drilled: Drilled, until: str) -> str:
    """Returns the paragraph that says what was replayed, how far it is verified, and what the result has."""
    data = drilled.data
    sentences = [selected.reason, *archive_sentences(until, selected.archive, selected.snapshot.taken_at or "")]
    if data["increments"]:
        sentences.append(verification_text(selected.raft_index, data["last_index"], data["verified_index"]))
    return "\n".join(["", *(line for sentence in (*sentences, drill.summary(data)) for line in wrap(sentence))])
