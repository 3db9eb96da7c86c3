# Copyright (c) 2026, the quorum.etcd founders
# GNU General Public License v3.0 or later (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""The files that a change stages on a host."""

from __future__ import annotations

import hashlib
import re
import typing as t

from ...config.architecture import architecture_environment
from ...records.desired import FileData
from ...records.discovery import Data
from ...service.jobs import STATE_DIR
from ...tls.trust import TRUST_MARK
from ..protection.marker import marker_path
from ..run.desired import LEAF_FILES
from ..run.pending import changed_parts, stages_certificates
from ..run.state import PREFIX, Run
from ..tls.certificates import CA_BY_KIND, planned_certificates
from .etcdctl import script_path
from .jobs import job_files


def _trust_mark(run: Run) -> dict[str, str]:
    """The environment variable that records which CA bundles a process was started with."""
    return {TRUST_MARK: run.ca["trust_mark"]} if run.desired["manages_tls"] else {}


def process_marks(run: Run) -> dict[str, str]:
    """The environment variables of a process that was started with the desired unit and CA bundles."""
    if run.desired["is_foreign"]:
        return {}
    unit_mark = run.options["evaluated"].get(f"{PREFIX}unit_mark", "")
    return {"QUORUM_ETCD_UNIT": unit_mark, **_trust_mark(run)}


def extra_environment(run: Run) -> dict[str, str]:
    """The variables in the settings file that are not flags."""
    release = run.desired["version"] or run.observed["version"] or ""
    return {**_next_trust_mark(run), **architecture_environment(run.options["system"]["architecture"], release)}


def _next_trust_mark(run: Run) -> dict[str, str]:
    """A run that installs no CA bundles keeps the mark of the running process."""
    if run.options["tls"] and not run.desired["manages_certificates"] and run.observed["host"]["running"]:
        return {name: value for name, value in run.observed["service"]["marks"].items() if name == TRUST_MARK}
    trust = run.observed["trust"]
    return {TRUST_MARK: trust["mark"]} if trust else _trust_mark(run)


def auxiliary_files(run: Run) -> list[str]:
    """The files that the member does not depend on, and that also the playbooks for an outage may update."""
    of_jobs = (path for job in run.desired["jobs"].values() for path in job_files(job))
    return [*of_jobs, marker_path(run), *filter(None, [script_path(run)])]


def auxiliary_directories(run: Run) -> list[str]:
    return list(filter(None, [run.options.get("textfile_dir")]))


def inspected_files(run: Run) -> list[str]:
    """The files whose checksum or existence the role needs."""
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
    managed = [directory["path"] for directory in run.desired["directories"]]
    return [*managed, *auxiliary_directories(run), run.desired["staging_dir"], _obsolete_directory(run)]


def needrestart_file(run: Run) -> str:
    return f"/etc/needrestart/conf.d/quorum-etcd-{run.options['service']}.conf"


def uninstall_markers(run: Run) -> list[str]:
    return [run.desired["uninstalled_file"], run.desired["wiped_file"]]


def recovery_marker(run: Run) -> str:
    """Exists from just before `recover` replaces the data until the clients and timers are set up."""
    return f"{STATE_DIR}/{run.options['service']}.recovering"


def _obsolete_markers(run: Run) -> list[str]:
    return [*uninstall_markers(run), *([] if run.operation.uses_survivor else [recovery_marker(run)])]


def _obsolete_directory(run: Run) -> str:
    return f"{run.desired['pki']}/new"


def file_changes(run: Run) -> t.Iterator[str]:
    """What staging would change apart from the certificates, as lines of the plan."""
    checksums, access, desired = run.observed["files"], run.observed["access"], run.desired
    for directory in desired["directories"]:
        if access[directory["path"]]:
            yield from _access_change(run, directory, "0755")
        else:
            yield f"+ create {directory['path']}"
    if run.observed["version"]:
        for file in _configuration_files(run):
            is_current = checksums[file["path"]] == hashlib.sha256(file["content"].encode()).hexdigest()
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


def _access_change(run: Run, item: FileData, mode: str) -> list[str]:
    found, wanted = run.observed["access"][item["path"]], _access(item, mode)
    return [] if found == wanted else [f"~ {item['path']}: {found} -> {wanted}"]


def _access(item: FileData, mode: str) -> str:
    return f"{item.get('owner', 'root')}:{item.get('group', 'root')} {item.get('mode', mode)}"


def staged_directories(run: Run) -> list[FileData]:
    """A member that only gets certificates may have lost their directory too."""
    directories, pki = run.desired["directories"], run.desired["pki"]
    if run.certificates_only:
        return [one for one in directories if one["path"] == pki and not run.observed["access"][pki]]
    return directories if "unit" in changed_parts(run) else []


def staged_files(run: Run, live_settings: str = "") -> list[FileData]:
    """`live_settings` is the text of the settings file, if only its mark of the trusted CAs is to change."""
    certificates = _certificate_files(run) if stages_certificates(run) else []
    return certificates + _configuration_files(run, live_settings)


def _configuration_files(run: Run, live_settings: str = "") -> list[FileData]:
    desired, options, parts = run.desired, run.options, changed_parts(run)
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
    pki, planned = run.desired["pki"], planned_certificates(run)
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
    lines = [
        "# Made by the role quorum.etcd.etcd_cluster, which overwrites changes.",
        "# Deleted by the unit as soon as the member is ready for the first time.",
        *(f'{name}="{value}"' for name, value in sorted(variables.items())),
    ]
    access: FileData = {"group": run.options["system_group"], "mode": "0640"}
    return {"path": run.desired["first_start_file"], "content": "\n".join([*lines, ""]), **access}


def preflight_options(run: Run) -> Data:
    """The options of member_preflight, which tests the staged files with a temporary etcd."""
    options, desired, parts = run.options, run.desired, changed_parts(run)
    files = desired["tls_files"].get("client")
    client = {"client_cert": files["certificate"], "client_key": files["key"]} if files else {}
    return {
        "program": desired["binary"],
        "user": options["system_user"],
        "group": options["system_group"],
        "settings_file": desired["settings_file"],
        "service": options["service"],
        "wait_timeout": options["wait_timeout"],
        **client,
        **({"copy_tls_files": False} if desired["host_certificates"] else {}),
        **({"environment": run.environment} if "settings" in parts else {}),
        **({"unit": run.unit_text} if "unit" in parts else {}),
    }


def staged_keys(run: Run) -> dict[str, str]:
    """Private keys by path. They are kept apart from `staged_files` so that Ansible hides them."""
    if not (stages_certificates(run) and planned_certificates(run)["renews"]):
        return {}
    keys = run.given_keys or run.issued["private_keys"]
    return {f"{run.desired['pki']}/{kind}.key": key for kind, key in zip(CA_BY_KIND, keys)}


def staged_binaries(run: Run, unpacked: t.Iterable[str]) -> list[FileData]:
    """The renames that install the binaries of an archive, or those of packages."""
    root = run.options["program_dir"] if run.options["install_from"] == "archive" else ""
    return [
        {"path": f"{root}/{name}", "source": f"{run.desired['unpacked_dir']}/{name}"}
        for name in sorted(unpacked, reverse=True)
        if re.search("(^|/)etcd(ctl|utl)?$", name)
    ]


def obsolete_files(run: Run, has_unpacked: bool) -> list[str]:
    """Other playbooks' markers, keys that an earlier release may have left, and an archive's emptied directories."""
    directory, desired = _obsolete_directory(run), run.desired
    keys = [f"{directory}/{name}{suffix}" for name in LEAF_FILES for suffix in ("", ".new")]
    is_emptied = has_unpacked and run.options["install_from"] == "archive"
    emptied = (desired["unpacked_dir"], desired["staging_dir"]) if is_emptied else ()
    return [*_obsolete_markers(run), *keys, directory, *emptied]
