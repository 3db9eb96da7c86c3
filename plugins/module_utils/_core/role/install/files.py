# Copyright (c) 2026, the quorum.etcd founders
# GNU General Public License v3.0 or later (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""The configuration files, certificates and directories that the role inspects, writes and deletes on a host."""

from __future__ import annotations

import re
import typing as t

from ...config.architecture import architecture_environment
from ...records.checks import PreflightOptions
from ...records.desired import DirectoryData, FileData, PathData, RenameData
from ...service.jobs import STATE_DIR
from ...tls.trust import TRUST_MARK
from ..protection.marker import marker_path
from ..run.desired import LEAF_FILES
from ..run.pending import changed_parts, stages_certificates
from ..run.state import PREFIX, Run, text_checksum
from ..tls.certificates import CA_BY_KIND, planned_certificates
from .etcdctl import script_path
from .jobs import job_files


def _trust_mark(run: Run) -> dict[str, str]:
    """Returns the environment variable that records which CA bundles etcd starts with. Empty without managed TLS."""
    if run.desired["manages_tls"]:
        return {TRUST_MARK: run.ca["trust_mark"]}
    return {}


def process_marks(run: Run) -> dict[str, str]:
    """Returns the environment variables that show that etcd was started with the desired unit and CA bundles."""
    if run.desired["is_foreign"]:
        return {}
    unit_mark = run.options["evaluated"].get(f"{PREFIX}unit_mark", "")
    return {"QUORUM_ETCD_UNIT": unit_mark, **_trust_mark(run)}


def extra_environment(run: Run) -> dict[str, str]:
    """Returns the environment variables for the member's settings file that are not etcd flags."""
    release = run.desired["version"] or run.observed["version"] or ""
    return {**_next_trust_mark(run), **architecture_environment(run.options["system"]["architecture"], release)}


def _next_trust_mark(run: Run) -> dict[str, str]:
    """Returns the environment variable, if any, that identifies the CA bundles for the member's next start."""
    if run.options["tls"] and not run.desired["manages_certificates"] and run.observed["host"]["running"]:
        # A run that installs no CA bundles keeps the mark of the running process.
        return {name: value for name, value in run.observed["service"]["marks"].items() if name == TRUST_MARK}
    trust = run.observed["trust"]
    if trust:
        return {TRUST_MARK: trust["mark"]}
    return _trust_mark(run)


def auxiliary_files(run: Run) -> list[str]:
    """Returns the paths of the timer jobs' files, the backup encryption marker and the etcdctl wrapper script.

    The member does not depend on these files, so even the playbooks for an outage may update them.
    """
    paths = []
    for job in run.desired["jobs"].values():
        paths += job_files(job)
    paths.append(marker_path(run))
    etcdctl_script = script_path(run)
    if etcdctl_script:
        paths.append(etcdctl_script)
    return paths


def auxiliary_directories(run: Run) -> list[str]:
    """Returns the directories that the member does not depend on: etcd_cluster_textfile_dir, if it is set."""
    return list(filter(None, [run.options.get("textfile_dir")]))


def inspected_files(run: Run) -> list[str]:
    """Returns the files whose checksum or existence the role needs."""
    desired = run.desired
    paths = desired["settings_file"], desired["change_record"], desired["unit_file"]
    return [
        *desired["bundle_files"],
        *desired["leaf_files"],
        *paths,
        *uninstall_markers(run),
        recovery_marker(run),
        *auxiliary_files(run),
        desired["needrestart_config"],
        needrestart_file(run),
    ]


def inspected_directories(run: Run) -> list[str]:
    """Returns the directories whose existence, owner and mode the role needs to know."""
    managed = [directory["path"] for directory in run.desired["directories"]]
    return [*managed, *auxiliary_directories(run), run.desired["staging_dir"], _obsolete_directory(run)]


def needrestart_file(run: Run) -> str:
    return f"/etc/needrestart/conf.d/quorum-etcd-{run.options['service']}.conf"


def uninstall_markers(run: Run) -> list[str]:
    return [run.desired["uninstalled_file"], run.desired["wiped_file"]]


def recovery_marker(run: Run) -> str:
    """Returns the path of the file that marks an unfinished `recover` or `restore`.

    The file exists from just before the data is replaced until the clients and timers are set up.
    """
    return f"{STATE_DIR}/{run.options['service']}.recovering"


def _obsolete_markers(run: Run) -> list[str]:
    """Returns the marker files that this run deletes. `recover` and `restore` keep their own."""
    if run.operation.restores:
        return uninstall_markers(run)
    return [*uninstall_markers(run), recovery_marker(run)]


def _obsolete_directory(run: Run) -> str:
    """Returns the directory in which an earlier release of the collection may have left private keys."""
    return f"{run.desired['pki']}/new"


def file_changes(run: Run) -> t.Iterator[str]:
    """Yields a line of the plan for each file or directory that would change on the host, except certificates."""
    checksums = run.observed["files"]
    access = run.observed["access"]
    desired = run.desired
    for directory in desired["directories"]:
        if access[directory["path"]]:
            yield from _access_change(run, directory, "0755")
        else:
            yield f"+ create {directory['path']}"
    if run.observed["version"]:
        for file in _configuration_files(run):
            is_current = checksums[file["path"]] == text_checksum(file["content"])
            if is_current:
                yield from _access_change(run, file, "0644")
            else:
                yield f"~ write {file['path']}"
    else:
        # The settings depend on the version.
        yield from (f"~ write {path}" for path in (desired["settings_file"], desired["unit_file"]))
    yield from (f"- delete {path}" for path in _obsolete_markers(run) if checksums[path])
    if access[_obsolete_directory(run)]:
        yield f"- delete {_obsolete_directory(run)}"


def _access_change(run: Run, file: PathData, default_mode: str) -> list[str]:
    """Returns the plan's line for a file or directory whose owner, group or mode changes, or an empty list."""
    current = run.observed["access"][file["path"]]
    wanted = _desired_access(file, default_mode)
    if current == wanted:
        return []
    return [f"~ {file['path']}: {current} -> {wanted}"]


def _desired_access(file: PathData, default_mode: str) -> str:
    """Returns the owner, group and mode that a file should have, such as "root:etcd 0640"."""
    return f"{file.get('owner', 'root')}:{file.get('group', 'root')} {file.get('mode', default_mode)}"


def staged_directories(run: Run) -> list[DirectoryData]:
    """Returns the directories that the run creates or corrects on the host before it stages files."""
    directories = run.desired["directories"]
    pki = run.desired["pki"]
    if run.certificates_only:
        # A member that only gets certificates may have lost their directory too.
        return [directory for directory in directories if directory["path"] == pki and not run.observed["access"][pki]]
    if "unit" in changed_parts(run):
        return directories
    return []


def staged_files(run: Run, live_settings: str = "") -> list[FileData]:
    """Returns the certificate and configuration files to stage on the host.

    `live_settings` is the text of the current settings file, if only its digest of the trusted CAs is to change.
    """
    certificates = _certificate_files(run) if stages_certificates(run) else []
    return certificates + _configuration_files(run, live_settings)


def _configuration_files(run: Run, live_settings: str = "") -> list[FileData]:
    """Returns the settings file, the systemd unit and the needrestart rule, as far as this run changes them.

    `live_settings` is the text of the current settings file, if only its digest of the trusted CAs is to change.
    """
    desired = run.desired
    options = run.options
    parts = changed_parts(run)
    files: list[FileData] = []
    settings: FileData = {"path": desired["settings_file"], "group": options["system_group"], "mode": "0640"}
    if "settings" in parts:
        files.append({**settings, "content": run.settings_text})
    elif live_settings:
        # After a CA has expired, only the mark changes. Other settings wait for a planned rolling restart.
        mark = f'(?m)(?<=^{TRUST_MARK}=")[0-9a-f]*'
        files.append({**settings, "content": re.sub(mark, run.ca["trust_mark"], live_settings)})
    if "unit" in parts:
        files.append({"path": desired["unit_file"], "content": run.unit_text})
        # After a library update, needrestart would restart all members in the same night.
        if options["hold_packages"] and run.observed["files"][desired["needrestart_config"]]:
            files.append({"path": needrestart_file(run), "content": run.needrestart_text})
    return files


def _certificate_files(run: Run) -> list[FileData]:
    """Returns the CA bundles, certificates and key files to install. `staged_keys` provides the keys' contents."""
    pki = run.desired["pki"]
    planned = planned_certificates(run)
    files: list[FileData] = []
    if planned["installs_ca"]:
        files += [{"path": f"{pki}/{ca}.crt", "content": run.ca["bundles"][ca]} for ca in ("ca", "peer-ca")]
    if planned["renews"]:
        certificates = run.given_certificates or run.issued["certificates"]
        for kind, certificate in zip(CA_BY_KIND, certificates):
            # The client certificate is for administrators, and belongs to root.
            owner: FileData = {} if kind == "client" else {"owner": run.options["system_user"]}
            files.append({"path": f"{pki}/{kind}.key", "mode": "0600", **owner})
            files.append({"path": f"{pki}/{kind}.crt", "content": certificate, **owner})
    return files


def first_start_file(run: Run, variables: t.Mapping[str, t.Any]) -> FileData:
    """Returns the environment file with the settings that a member needs only once, to bootstrap or join."""
    lines = [
        "# Made by the role quorum.etcd.etcd_cluster, which overwrites changes.",
        "# Deleted by the unit as soon as the member is ready for the first time.",
        *(f'{name}="{value}"' for name, value in sorted(variables.items())),
    ]
    access: FileData = {"group": run.options["system_group"], "mode": "0640"}
    return {"path": run.desired["first_start_file"], "content": "\n".join([*lines, ""]), **access}


def live_preflight_options(run: Run) -> PreflightOptions:
    """Returns the options of member_preflight that test the host's present files with a temporary etcd."""
    options = run.options
    desired = run.desired
    client_files = desired["tls_files"].get("client")
    arguments: PreflightOptions = {
        "program": desired["binary"],
        "user": options["system_user"],
        "group": options["system_group"],
        "settings_file": desired["settings_file"],
        "service": options["service"],
        "wait_timeout": options["wait_timeout"],
    }
    if client_files:
        arguments["client_cert"] = client_files["certificate"]
        arguments["client_key"] = client_files["key"]
    if desired["host_certificates"]:
        arguments["copy_tls_files"] = False
    return arguments


def preflight_options(run: Run) -> PreflightOptions:
    """Returns the options of member_preflight, which tests the staged files with a temporary etcd."""
    arguments = live_preflight_options(run)
    parts = changed_parts(run)
    if "settings" in parts:
        arguments["environment"] = run.environment
    if "unit" in parts:
        arguments["unit"] = run.unit_text
    return arguments


def staged_keys(run: Run) -> dict[str, str]:
    """Returns the new private keys by path. They are kept apart from the other files so that no diff shows them."""
    if not (stages_certificates(run) and planned_certificates(run)["renews"]):
        return {}
    keys = run.given_keys or run.issued["private_keys"]
    return {f"{run.desired['pki']}/{kind}.key": key for kind, key in zip(CA_BY_KIND, keys)}


def staged_binaries(run: Run, unpacked: t.Iterable[str]) -> list[RenameData]:
    """Returns the renames that install etcd, etcdctl and etcdutl from an unpacked archive or package."""
    root = ""
    if run.options["install_from"] == "archive":
        root = run.options["program_dir"]
    return [
        {"path": f"{root}/{name}", "source": f"{run.desired['unpacked_dir']}/{name}"}
        for name in sorted(unpacked, reverse=True)
        if re.search("(^|/)etcd(ctl|utl)?$", name)
    ]


def obsolete_files(run: Run, has_unpacked: bool) -> list[str]:
    """Returns the paths to delete with a change: other playbooks' markers, old keys, and an archive's directories."""
    paths = _obsolete_markers(run)
    # An earlier release may have left keys here.
    directory = _obsolete_directory(run)
    for name in LEAF_FILES:
        paths += [f"{directory}/{name}", f"{directory}/{name}.new"]
    paths.append(directory)
    if has_unpacked and run.options["install_from"] == "archive":
        # These are empty once the binaries are installed.
        paths += [run.desired["unpacked_dir"], run.desired["staging_dir"]]
    return paths
