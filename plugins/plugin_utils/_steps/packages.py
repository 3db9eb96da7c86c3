# Copyright (c) 2026, the quorum.etcd founders
# GNU General Public License v3.0 or later (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Downloads, installs and holds a distribution's packages, as a part of other steps."""

from __future__ import annotations

import typing as t

from ...module_utils._core.config.distributions import family_of
from ...module_utils._core.records.desired import DirectoryData, FileData
from ...module_utils._core.refusals.failure import VERIFICATION_FAILED, Failure
from ...module_utils._core.refusals.refusal import Refusal
from ...module_utils._core.role.existing.neighbors import package_unit
from ...module_utils._core.role.install.installation import check_held, check_hold
from ...module_utils._core.role.run.host_prerequisites import check_binary_version, check_disk_space, download_failure
from ...module_utils._functions import host_files, host_info, host_packages
from .._call import Call
from .._compat import Data
from .._step import Step
from . import change

# After any installation, needrestart may restart every service that has an outdated binary or library.
_NO_NEEDRESTART = {"NEEDRESTART_SUSPEND": "1"}
_APT_CACHE_SECONDS = 3600
# The exit code with which policy-rc.d forbids a package to start or stop a service.
_ACTION_FORBIDDEN = 101


def _package_manager(step: Step) -> str:
    """Returns the name of the host's package manager. Gathers that fact if the play has not."""
    if "pkg_mgr" in step.variables.get("ansible_facts", {}):
        return str(step.variables["ansible_facts"]["pkg_mgr"])
    result = step.module("ansible.builtin.setup", {"gather_subset": ["!all", "!min", "pkg_mgr"]})
    return str(result["ansible_facts"]["ansible_pkg_mgr"])


def _apt_arguments(step: Step) -> Data:
    options = step.run.options
    wanted = {"name": options["packages"], "state": "present", "install_recommends": False}
    allowed = {
        "allow_change_held_packages": options["hold_packages"],
        "allow_downgrade": step.run.operation.downgrades,
    }
    return {**wanted, **allowed}


def _installed(step: Step) -> host_packages.Packages:
    """Returns the packages on the host that etcd_cluster_packages and the etcd binary belong to."""
    run = step.run
    return step.call(
        Call(host_packages.describe_packages, packages=run.options["packages"], program=run.desired["binary"])
    )


def _release(
    step: Step,
    command: t.Sequence[str],
    names: t.Sequence[str],
    installed: host_packages.Packages,
    changes: bool = True,
) -> None:
    """Releases the holds on some of the installed packages."""
    if command and names:
        locks = [lock for name in names for lock in installed["locks"].get(name, ())]
        # The command may fail if there is no hold to release.
        step.command(*command, *names, *locks, changes=changes, required=False)


def hold(step: Step) -> None:
    """Holds etcd's packages at their version if requested: unattended upgrades would restart all members at once."""
    desired = step.run.desired
    if not desired["hold_command"]:
        return
    installed = _installed(step)
    if installed["not_held"]:
        # dnf would add to a lock on another version, and then allow both.
        _release(step, desired["release_command"], installed["not_held"], installed)
        result = step.command(*desired["hold_command"], *installed["not_held"], required=False)
        step.require(check_hold(step.run, result))
        # dnf exits with 0 even if it has locked nothing.
        installed = _installed(step)
    step.require(check_held(step.run, installed["names"], installed["not_held"]))


def release(step: Step) -> None:
    """Releases the holds on etcd's packages. The caller reports any change."""
    family = family_of(step.run.options["system"])
    installed = _installed(step)
    _release(step, family.tool.unhold or family.release, installed["names"], installed, changes=False)


def remove(step: Step) -> list[str]:
    """Removes etcd's packages and returns their names. If a dry run fails, warns and returns an empty list."""
    run = step.run
    tool = family_of(run.options["system"]).tool
    names = _installed(step)["requested"]
    # An interrupted run may have removed them already.
    if names:
        dry_run = step.query(*tool.test_removal, *names, required=False)
        if dry_run["rc"]:
            step.warn(f"The packages are not removed from {run.host}: {dry_run['stderr'] or dry_run['msg']}")
            return []
        step.command(*tool.remove, *names)
        if run.check_mode:
            step.show(f"Would remove {', '.join(names)} from {run.host}.")
    step.command("systemctl", "unmask", "etcd.service", changes=False, required=False)
    return names


def install(step: Step) -> None:
    """Installs and holds etcd's packages, without letting their scripts start or stop any unit."""
    run = step.run
    manager = _package_manager(step)
    # Install nothing that cannot be held.
    hold_query = family_of(run.options["system"] or {}).hold_query
    if hold_query and run.desired["hold_command"]:
        step.require(check_hold(run, step.query(*hold_query, required=False)))
    neighbor = package_unit(run)
    # The package must not start a member with its own settings. The role's unit replaces the mask if it has this name.
    if not neighbor and (run.options["service"] != "etcd" or not run.observed["service"]["known"]):
        step.module("ansible.builtin.systemd_service", {"name": "etcd.service", "masked": True})
    if run.desired["release_command"] and run.observed["version"]:
        installed = _installed(step)
        _release(step, run.desired["release_command"], installed["names"], installed)
    if manager == "apt":
        cache = {"update_cache": True, "cache_valid_time": _APT_CACHE_SECONDS}
        with step.environment(**_NO_NEEDRESTART):
            step.module("ansible.builtin.apt", {**_apt_arguments(step), **cache, "policy_rc_d": _ACTION_FORBIDDEN})
    else:
        args = {"name": run.options["packages"], "state": "present", "use": manager}
        # rpm has no policy-rc.d. With this variable, systemctl ignores a script's request to start or stop a unit.
        with step.environment(SYSTEMD_OFFLINE="1", **_NO_NEEDRESTART):
            step.module("ansible.builtin.package", args)
    # A first installation enables the unit of that name.
    if neighbor and not neighbor["enabled"]:
        step.module("ansible.builtin.systemd_service", {"name": "etcd.service", "enabled": False})
    # apt releases the hold on a package that it changes.
    hold(step)


def _version_problems(step: Step, binary: str) -> list[Refusal]:
    """Returns a refusal if the binary on the host is not the requested etcd version, or else an empty list."""
    inspection = step.call(Call(host_info.describe_host, **change.member_data_options(step.run), program=binary))
    return list(check_binary_version(step.run, binary, inspection["version"]))


def check_binary(step: Step, binary: str) -> None:
    """Refuses the run unless the binary on the host is the requested etcd version."""
    step.require(_version_problems(step, binary))


def download(step: Step) -> list[str]:
    """Downloads and unpacks the packages in the staging directory, and returns the relative paths of their binaries.

    Returns an empty list for package managers other than apt, which download when they install.
    """
    if _package_manager(step) != "apt":
        return []
    run = step.run
    desired = run.desired
    step.remove(desired["staging_dir"])
    directories: list[DirectoryData] = [{"path": desired["staging_dir"], "mode": "0700"}]
    directories += [{"path": desired["packages_dir"]}, {"path": desired["unpacked_dir"]}]
    config: FileData = {
        "path": desired["apt_config"],
        "content": f'Dir::Cache::archives "{desired["packages_dir"]}/";\n',
    }
    step.call(Call(host_files.ensure, directories=directories, files=[config]))
    # The module may install its own dependencies.
    with step.environment(**_NO_NEEDRESTART):
        step.module("ansible.builtin.apt", {"update_cache": True})
    flags = ["--download-only", "--yes", "--no-install-recommends", "install"]
    if run.options["hold_packages"]:
        flags.append("--allow-change-held-packages")
    if run.operation.downgrades:
        flags.append("--allow-downgrades")
    with step.environment(APT_CONFIG=desired["apt_config"], DEBIAN_FRONTEND="noninteractive"):
        step.command("apt-get", *flags, *run.options["packages"])
    # apt-get ignores pins for an explicit version, but the apt module obeys them.
    step.module("ansible.builtin.apt", _apt_arguments(step), check_mode=True)
    binaries = _unpack(step)
    # apt does not copy packages from a local source. Their version is checked after the installation.
    if desired["binary"][1:] in binaries:
        check_binary(step, desired["unpacked_dir"] + desired["binary"])
    return binaries


def _unpack(step: Step) -> list[str]:
    """Extracts the downloaded .deb files if the disk has room, and returns the relative paths of their programs."""
    directory = step.run.options["program_dir"]
    target = step.run.desired["unpacked_dir"]
    find_packages = ("find", step.run.desired["packages_dir"], "-name", "*.deb")
    sizes = step.query(*find_packages, "-exec", "dpkg-deb", "--field", "{}", "Installed-Size", ";")["stdout"]
    # A running member may write to the same disk, and would fail if it filled up. dpkg-deb reports KiB.
    needed = sum(1024 * int(line) for line in sizes.split())
    step.require(check_disk_space(step.run, directory, needed, step.free_bytes(directory)))
    # find succeeds even if dpkg-deb fails, so it prints the packages that failed.
    failed = step.command(*find_packages, "!", "-exec", "dpkg-deb", "--extract", "{}", target, ";", "-print")
    if failed["stdout"]:
        cause = failed["stderr"] or f"Cannot unpack {failed['stdout']}."
        step.refuse(download_failure(step.run, cause, step.free_bytes(directory)))
    programs = ("-type", "f", "-executable", "!", "-path", f"{target}/etc/*")
    return step.query("find", target, *programs, "-printf", "%P\\n")["stdout"].splitlines()


def install_downloaded(step: Step) -> None:
    """Installs the packages from the staging directory, verifies their version, and deletes that directory."""
    desired = step.run.desired
    # Delete the unpacked files first, to free disk space.
    step.remove(desired["unpacked_dir"])
    with step.environment(APT_CONFIG=desired["apt_config"]):
        install(step)
    for problem in _version_problems(step, desired["binary"]):
        step.fail(Failure(VERIFICATION_FAILED, problem.message, problem.next_step))
    step.remove(desired["staging_dir"])
