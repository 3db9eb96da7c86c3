# Copyright (c) 2026, the quorum.etcd founders
# GNU General Public License v3.0 or later (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""The script that runs etcdctl with a cluster's endpoints and certificates."""

from __future__ import annotations

from shlex import quote

from ...discovery.units import ROLE_HEADER
from ...records.desired import FileData
from ..clients.endpoints import inventory_endpoints, voter_endpoints
from ..run.group import installed_credentials
from ..run.state import Run, text_checksum

_FLAGS = {"ca_cert": "cacert", "client_cert": "cert", "client_key": "key"}
_SCRIPT = """\
#!/bin/sh
{header}, which overwrites changes.
# Runs etcdctl for the cluster of {service}.service. A flag on the command line replaces its default below.

has() {{
    name=$1
    shift
    for argument; do
        case $argument in
            --) break ;;
            "$name" | "$name"=*) return 0 ;;
        esac
    done
    return 1
}}

endpoints={endpoints}
# This command accepts only one endpoint.
case " $* " in *" snapshot save "*) endpoints={own} ;; esac

# These may be those of another cluster, and etcdctl rejects a flag that is also set as a variable.
unset ETCDCTL_API ETCDCTL_ENDPOINTS ETCDCTL_CACERT ETCDCTL_CERT ETCDCTL_KEY
has --endpoints "$@" || set -- "--endpoints=$endpoints" "$@"
{defaults}
etcdctl={program}
[ -x "$etcdctl" ] || etcdctl=etcdctl
exec "$etcdctl" "$@"
"""
# etcdctl prompts for the password, or reads ETCDCTL_PASSWORD.
_LOGIN = 'has --user "$@" || [ -n "$ETCDCTL_USER" ] || set -- --user=root "$@"\n'


def script_path(run: Run) -> str:
    """Returns the path of the etcdctl wrapper script.

    It is empty if another tool manages the member, or if the host has no place for the script.
    """
    if run.desired["is_foreign"]:
        return ""
    return run.options["scripts"].get(run.options["service"], "")


def script_text(run: Run) -> str:
    """Returns the shell script that runs etcdctl with this cluster's endpoints, certificates and login."""
    options = run.options
    flags = {_FLAGS[name]: path for name, path in installed_credentials(run).items()}
    if flags and not options["validate_certs"]:
        flags["insecure-skip-tls-verify"] = "true"
    defaults = [f'has --{flag} "$@" || set -- --{flag}={quote(value)} "$@"\n' for flag, value in flags.items()]
    if run.operation.removes_member:
        endpoints = voter_endpoints(run, run.removal["members"])
    else:
        endpoints = inventory_endpoints(run)
    if run.root_password:
        defaults.append(_LOGIN)
    return _SCRIPT.format(
        header=ROLE_HEADER,
        service=options["service"],
        endpoints=quote(",".join(endpoints)),
        own=quote(inventory_endpoints(run, run.member_name)[0]),
        defaults="".join(defaults),
        program=quote(f"{options['program_dir']}/etcdctl"),
    )


def lacks_script(run: Run) -> bool:
    """Returns whether the host could have the etcdctl wrapper script, but does not."""
    return bool(script_path(run)) and run.observed["files"][script_path(run)] is None


def due_script(run: Run) -> FileData | None:
    """Returns the etcdctl wrapper script to write, or None if it is current or this run does not maintain it."""
    path = script_path(run)
    operation = run.operation
    # Only a deployment installs the script. Other changes keep an existing one current.
    updates = (operation.changes_version or operation.removes_member) and not lacks_script(run)
    if not path or not (operation.deploys or updates):
        return None
    text = script_text(run)
    is_current = run.observed["files"][path] == text_checksum(text)
    if is_current:
        return None
    return {"path": path, "content": text, "mode": "0755"}
