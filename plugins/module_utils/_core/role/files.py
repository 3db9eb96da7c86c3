# Copyright (c) 2026, the quorum.etcd founders
# GNU General Public License v3.0 or later (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
# Note that this module util is **PRIVATE** to the collection. It can have breaking changes at any time.
# Do not use this from other collections or standalone plugins/modules!
"""The files that a change stages on a host."""

from __future__ import annotations

import hashlib
import re

from ..config.architecture import architecture_environment
from .certificates import CA_BY_KIND, TRUST_MARK, planned_certificates
from .context import PREFIX, Context, Data
from .desired import LEAF_FILES
from .group import local_connection
from .pending import changed_parts, needs_download, stages_certificates


def _trust_mark(context: Context) -> Data:
    """The environment variable that records which CA bundles a process was started with."""
    return {TRUST_MARK: context["ca"].get("trust_mark", "")} if context.desired["manages_tls"] else {}


def process_marks(context: Context) -> Data:
    """The environment variables of a process that was started with the desired unit and CA bundles."""
    if context.desired["is_foreign"]:
        return {}
    unit_mark = context.options["evaluated"].get(f"{PREFIX}unit_mark", "")
    return {"QUORUM_ETCD_UNIT": unit_mark, **_trust_mark(context)}


def extra_environment(context: Context) -> Data:
    """The variables in the settings file that are not flags."""
    release = context.desired["version"] or context.observed["version"] or ""
    return {**_next_trust_mark(context), **architecture_environment(context.options["system"]["architecture"], release)}


def _next_trust_mark(context: Context) -> Data:
    """A run that installs no CA bundles keeps the mark of the running process."""
    if context.options["tls"] and not context.desired["manages_certificates"] and context.observed["host"]["running"]:
        return {name: value for name, value in context.observed["service"]["marks"].items() if name == TRUST_MARK}
    return (
        {TRUST_MARK: context.observed["trust"]["mark"]}
        if context.desired["host_certificates"]
        else _trust_mark(context)
    )


def inspected_files(context: Context) -> list[str]:
    """The files whose checksum or existence the role needs."""
    desired = context.desired
    names = ("settings_file", "change_record", "backup_config_file", "needrestart_config", "unit_file")
    paths = (*(desired[name] for name in names), _needrestart_file(context))
    return [*desired["bundle_files"], *desired["leaf_files"], *paths]


def inspected_directories(context: Context) -> list[str]:
    managed = [directory["path"] for directory in context.desired["directories"]]
    return [*managed, context.desired["staging_dir"], _obsolete_directory(context)]


def _needrestart_file(context: Context) -> str:
    return f"/etc/needrestart/conf.d/quorum-etcd-{context.options['service']}.conf"


def _obsolete_directory(context: Context) -> str:
    return f"{context.desired['pki']}/new"


def files_are_current(context: Context) -> bool:
    """True only if staging is certain to find no difference. The host makes the exact comparison."""
    if planned_certificates(context).get("due"):
        return False
    checksums, access = context.observed["files"], context.observed["access"]
    files = staged_files(context)
    return (
        all(checksums[file["path"]] == hashlib.sha256(file["content"].encode()).hexdigest() for file in files)
        and all(access[file["path"]] == _access(file, "0644") for file in files)
        and all(access[one["path"]] == _access(one, "0755") for one in context.desired["directories"])
        and not access[_obsolete_directory(context)]
    )


def _access(item: Data, mode: str) -> str:
    return f"{item.get('owner', 'root')}:{item.get('group', 'root')} {item.get('mode', mode)}"


def staged_files(context: Context) -> list[Data]:
    desired, options, parts = context.desired, context.options, changed_parts(context)
    files = _certificate_files(context) if stages_certificates(context) else []
    settings = {"path": desired["settings_file"], "group": options["system_group"], "mode": "0640"}
    if "settings" in parts:
        files.append({**settings, "content": context["settings_text"]})
    elif context["live_settings_text"]:
        # After a CA has expired, only the mark changes. Other settings wait for a planned rolling restart.
        mark = f'(?m)(?<=^{TRUST_MARK}=")[0-9a-f]*'
        files.append({**settings, "content": re.sub(mark, context["ca"]["trust_mark"], context["live_settings_text"])})
    if "unit" in parts:
        files.append({"path": desired["unit_file"], "content": context["unit_text"]})
        # After a library update, needrestart would restart all members in the same night.
        if options["hold_packages"] and context.observed["files"][desired["needrestart_config"]]:
            files.append({"path": _needrestart_file(context), "content": context["needrestart_text"]})
    return files


def _certificate_files(context: Context) -> list[Data]:
    pki, planned = context.desired["pki"], planned_certificates(context)
    files: list[Data] = []
    if planned.get("installs_ca"):
        files += [{"path": f"{pki}/{ca}.crt", "content": context["ca"]["bundles"][ca]} for ca in ("ca", "peer-ca")]
    if planned.get("renews"):
        certificates = context["given_certificates"] or context["issued"]["certificates"]
        for kind, certificate in zip(CA_BY_KIND, certificates):
            # The client certificate is for administrators, and belongs to root.
            owner = {} if kind == "client" else {"owner": context.options["system_user"]}
            files.append({"path": f"{pki}/{kind}.key", "mode": "0600", **owner})
            files.append({"path": f"{pki}/{kind}.crt", "content": certificate, **owner})
    return files


def preflight_options(context: Context) -> Data:
    """The options of member_preflight, which tests the staged files with a temporary etcd."""
    options, desired, parts = context.options, context.desired, changed_parts(context)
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
        **({"environment": context["environment"]} if "settings" in parts else {}),
        **({"unit": context["unit_text"]} if "unit" in parts else {}),
    }


def staged_keys(context: Context) -> dict[str, str]:
    """Private keys by path. They are kept apart from `staged_files` so that Ansible hides them."""
    if not (stages_certificates(context) and planned_certificates(context).get("renews")):
        return {}
    keys = context["given_keys"] or context["issued"]["private_keys"]
    return {f"{context.desired['pki']}/{kind}.key": key for kind, key in zip(CA_BY_KIND, keys)}


def _unpacked_binaries(context: Context) -> list[Data]:
    """The renames that install the binaries of an archive, or those of packages."""
    root, unpacked = context.options["program_dir"] if "binaries" in context["unpacked"] else "", context["unpacked"]
    return [
        {"path": f"{root}/{name}", "source": f"{context.desired['unpacked_dir']}/{name}"}
        for name in sorted(unpacked.get("binaries") or unpacked.get("stdout_lines", ()), reverse=True)
        if re.search("(^|/)etcd(ctl|utl)?$", name)
    ]


def staged_binaries(context: Context) -> list[Data]:
    return _unpacked_binaries(context) if needs_download(context) else []


def obsolete_files(context: Context) -> list[str]:
    """An archive's emptied directories, and keys that an earlier version of the collection may have left."""
    directory = _obsolete_directory(context)
    keys = [f"{directory}/{name}{suffix}" for name in LEAF_FILES for suffix in ("", ".new")]
    emptied = ("unpacked_dir", "staging_dir") if "binaries" in context["unpacked"] else ()
    return [*keys, directory, *(context.desired[name] for name in emptied)]


def backup_config(context: Context) -> Data:
    """The configuration of the scheduled backup."""
    options, pki, client = context.options, context.desired["pki"], local_connection(context)
    client["request_timeout"] = max(client["request_timeout"], 30)
    # An adoption connects with the files of the previous tool.
    if context.desired["manages_tls"] and "host_ca_cert" not in options["explicit"]:
        client["ca_cert"] = f"{pki}/ca.crt"
    if context.desired["manages_tls"] and "password" in client:
        # With authentication, the gateway rejects a common name, which a server certificate may have. The client
        # certificate has none, and the unit passes its key on standard input.
        client.update(client_cert=f"{pki}/client.crt", client_key="-")
    elif context.desired["manages_tls"]:
        client.update(client_cert=f"{pki}/server.crt", client_key=f"{pki}/server.key")
    return {
        "directory": options["backup_host_dir"],
        "keep": options["backup_keep"],
        "keep_days": options["backup_keep_days"],
        "connection": client,
        "stall_timeout": options["stall_timeout"],
        "rehearse_with": context.desired["binary"] if options["backup_rehearse"] else "",
        "member_paths": context.desired["disks"],
        "offsite_command": options["backup_host_offsite_command"],
        "offsite_timeout": options["backup_offsite_timeout"],
    }
