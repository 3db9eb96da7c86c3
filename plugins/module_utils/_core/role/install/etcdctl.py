# Copyright (c) 2026, the quorum.etcd founders
# GNU General Public License v3.0 or later (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""The script that runs etcdctl with a cluster's endpoints and certificates."""

from __future__ import annotations

import hashlib
from shlex import quote

from ...discovery.units import ROLE_HEADER
from ...records.desired import FileData
from ..clients.endpoints import inventory_endpoints, voter_endpoints
from ..run.group import installed_credentials
from ..run.state import Run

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
    """Empty if another tool manages the member, or if the host has no place for the script."""
    return "" if run.desired["is_foreign"] else run.options["scripts"].get(run.options["service"], "")


def script_text(run: Run) -> str:
    options = run.options
    flags = {_FLAGS[name]: path for name, path in installed_credentials(run).items()}
    if flags and not options["validate_certs"]:
        flags["insecure-skip-tls-verify"] = "true"
    defaults = (f'has --{flag} "$@" || set -- --{flag}={quote(value)} "$@"\n' for flag, value in flags.items())
    endpoints = (
        voter_endpoints(run, run.removal["members"]) if run.operation.removes_member else inventory_endpoints(run)
    )
    return _SCRIPT.format(
        header=ROLE_HEADER,
        service=options["service"],
        endpoints=quote(",".join(endpoints)),
        own=quote(inventory_endpoints(run, run.member_name)[0]),
        defaults="".join(defaults) + (_LOGIN if run.root_password else ""),
        program=quote(f"{options['program_dir']}/etcdctl"),
    )


def lacks_script(run: Run) -> bool:
    return bool(script_path(run)) and run.observed["files"][script_path(run)] is None


def due_script(run: Run) -> FileData | None:
    """The file to write. Only a deployment installs it. Other changes keep an existing one current."""
    path, operation = script_path(run), run.operation
    updates = (operation.changes_version or operation.removes_member) and not lacks_script(run)
    if not path or not (operation.deploys or updates):
        return None
    text = script_text(run)
    is_current = run.observed["files"][path] == hashlib.sha256(text.encode()).hexdigest()
    return None if is_current else {"path": path, "content": text, "mode": "0755"}
