# Copyright (c) 2026, the quorum.etcd founders
# GNU General Public License v3.0 or later (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""member_binaries: verifies a release archive, and stages or installs its binaries."""

from __future__ import annotations

import os
import shutil
import typing as t

from ansible.module_utils.basic import AnsibleModule

from .._core.state.versions import same_release
from .._operations.host.atomic import remove_tree
from .._operations.host.host_files import Access, Directory, HostFileProblem, Rename, ensure_files
from .._operations.host.programs import Runner, binary_version
from .._operations.host.release_archive import checksum_of, unpack
from .._operations.host.selinux import restore_contexts
from . import etcd_host_files
from .commands import runner_of
from .etcd_module import validated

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
    run_binaries(AnsibleModule(argument_spec=OPTIONS, supports_check_mode=True))


def run_binaries(module: AnsibleModule) -> None:
    if module.check_mode:
        module.exit_json(changed=True)
    try:
        params, run = module.params, runner_of(module)
        _verify(params["archive"], params["checksum"])
        first = etcd_host_files.provided(
            validated(module, etcd_host_files.ALL_OPTIONS, params["host_files"] or {}), run, check=False
        )
        module.exit_json(**_provide(params, run), diff=first["diff"])
    except HostFileProblem as problem:
        module.fail_json(msg=f"{problem}.")
    except OSError as error:
        module.fail_json(msg=f"{error.filename or module.params['staging_dir']}: {error.strerror}.")


def _provide(params: t.Mapping[str, t.Any], run: Runner) -> Result:
    """`archive` is a file on this host. Raises HostFileProblem, OSError."""
    staging = params["staging_dir"]
    try:
        result = _stage(params, run)
        if params["dest"]:
            _install(result["binaries"], f"{staging}/unpacked", params["dest"])
            remove_tree(staging)
    except (HostFileProblem, OSError):
        shutil.rmtree(staging, ignore_errors=True)
        raise
    return result


def _verify(archive: str, checksum: str) -> None:
    """The action plugin has get_url verify a checksum that is a URL."""
    found = checksum if "://" in checksum else checksum_of(archive, checksum.partition(":")[0])
    if found.lower() != checksum.lower():
        raise HostFileProblem(
            f"The archive has the checksum {found}, but {checksum} was expected",
            "Correct etcd_cluster_archive or etcd_cluster_archive_checksum",
        )


def _stage(params: t.Mapping[str, t.Any], run: Runner) -> Result:
    unpacked, wanted = f"{params['staging_dir']}/unpacked", params["version"]
    access = Access(str(os.geteuid()), str(os.getegid()), 0o700)
    ensure_files([Directory(params["staging_dir"], access, is_exclusive=True), Directory(unpacked, access)], ())
    names = unpack(run, params["archive"], unpacked)
    version = binary_version(run, f"{unpacked}/etcd")
    if not version:
        raise HostFileProblem(
            f"The archive's etcd does not run in {params['staging_dir']}",
            f"Set etcd_cluster_archive to one for {os.uname().machine}, and use a file system without noexec",
        )
    if wanted and not same_release(version, wanted):
        raise HostFileProblem(
            f"The archive's binary is etcd {version}, but etcd {wanted} was requested",
            "Set etcd_cluster_archive to the archive of that version",
        )
    return {"changed": True, "binaries": names, "version": version}


def _install(names: t.Sequence[str], source: str, dest: str) -> None:
    """etcd is last, because a run that finds it does not install again."""
    ensure_files((), (), renames=[Rename(f"{source}/{name}", f"{dest}/{name}") for name in sorted(names, reverse=True)])
    restore_contexts([dest])
