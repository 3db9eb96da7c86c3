# Copyright (c) 2026, the quorum.etcd founders
# GNU General Public License v3.0 or later (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""member_binaries: verifies a release archive, and stages or installs its binaries."""

from __future__ import annotations

import os
import shutil
import typing as t

from ansible.module_utils.basic import AnsibleModule

from .._core.state.versions import is_same_release
from .._operations.host.atomic import remove_tree
from .._operations.host.host_files import Access, Directory, HostFileProblem, Rename, ensure_files
from .._operations.host.programs import Runner, binary_version, run_in_task
from .._operations.host.release_archive import checksum_of, unpack
from .._operations.host.selinux import restore_contexts
from . import etcd_host_files
from .etcd_module import validate_options

Result = t.Dict[str, t.Any]

OPTIONS: dict[str, t.Any] = {
    "archive": {"type": "str", "required": True},
    "checksum": {"type": "str", "required": True},
    "staging_dir": {"type": "path", "required": True},
    "dest": {"type": "path"},
    "version": {"type": "str"},
    "host_files": {"type": "dict"},
}


def main() -> None:
    provide_binaries(AnsibleModule(argument_spec=OPTIONS, supports_check_mode=True))


def provide_binaries(module: AnsibleModule) -> None:
    """Verifies the archive, creates the `host_files`, stages or installs the binaries, and exits the module."""
    if module.check_mode:
        module.exit_json(changed=True)
    try:
        params = module.params
        _verify_checksum(params["archive"], params["checksum"])
        file_options = validate_options(module, etcd_host_files.ALL_OPTIONS, params["host_files"] or {})
        files_result = etcd_host_files.ensure_account_and_files(file_options, run_in_task, check=False)
        module.exit_json(**_stage_and_install(params, run_in_task), diff=files_result["diff"])
    except HostFileProblem as problem:
        module.fail_json(msg=f"{problem}.")
    except OSError as error:
        module.fail_json(msg=f"{error.filename or module.params['staging_dir']}: {error.strerror}.")


def _stage_and_install(params: t.Mapping[str, t.Any], run: Runner) -> Result:
    """Unpacks `archive`, a file on this host, and installs its binaries if `dest` is set.

    Raises HostFileProblem or OSError, after it has deleted the staging directory.
    """
    staging = params["staging_dir"]
    try:
        result = _stage_binaries(params, run)
        if params["dest"]:
            _install_binaries(result["binaries"], f"{staging}/unpacked", params["dest"])
            remove_tree(staging)
    except (HostFileProblem, OSError):
        shutil.rmtree(staging, ignore_errors=True)
        raise
    return result


def _verify_checksum(archive: str, checksum: str) -> None:
    """Raises HostFileProblem unless the archive has the checksum, which is given as `algorithm:digest`."""
    if "://" in checksum:
        # The action plugin has get_url verify a checksum that is a URL.
        return
    algorithm = checksum.partition(":")[0]
    actual = checksum_of(archive, algorithm)
    if actual.lower() != checksum.lower():
        raise HostFileProblem(
            f"The archive has the checksum {actual}, but {checksum} was expected",
            "Correct etcd_cluster_archive or etcd_cluster_archive_checksum",
        )


def _stage_binaries(params: t.Mapping[str, t.Any], run: Runner) -> Result:
    """Unpacks the archive in `staging_dir`. Raises HostFileProblem unless its etcd runs and has the right version."""
    unpacked = f"{params['staging_dir']}/unpacked"
    requested_version = params["version"]
    access = Access(str(os.geteuid()), str(os.getegid()), 0o700)
    ensure_files([Directory(params["staging_dir"], access, is_exclusive=True), Directory(unpacked, access)], ())
    names = unpack(run, params["archive"], unpacked)
    version = binary_version(run, f"{unpacked}/etcd")
    if not version:
        raise HostFileProblem(
            f"The archive's etcd does not run in {params['staging_dir']}",
            f"Set etcd_cluster_archive to one for {os.uname().machine}, and use a file system without noexec",
        )
    if requested_version and not is_same_release(version, requested_version):
        raise HostFileProblem(
            f"The archive's binary is etcd {version}, but etcd {requested_version} was requested",
            "Set etcd_cluster_archive to the archive of that version",
        )
    return {"changed": True, "binaries": names, "version": version}


def _install_binaries(names: t.Sequence[str], source: str, dest: str) -> None:
    """Moves the named binaries from the directory `source` to `dest`, and restores their SELinux contexts."""
    # The reverse order puts etcd last, because a run that finds it does not install again.
    ensure_files((), (), renames=[Rename(f"{source}/{name}", f"{dest}/{name}") for name in sorted(names, reverse=True)])
    restore_contexts([dest])
