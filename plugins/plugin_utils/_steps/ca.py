# Copyright (c) 2026, the quorum.etcd founders
# GNU General Public License v3.0 or later (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""The steps on the host of the CAs, which the CA keys never leave."""

from __future__ import annotations

import base64
import posixpath
import typing as t

from ...module_utils._core.refusals.refusal import Refusal
from ...module_utils._core.role.clients.clients import certificates_to_issue
from ...module_utils._core.role.existing.adoption import ca_imports
from ...module_utils._core.role.identity.directories import check_ca_directory
from ...module_utils._core.role.run import pending
from ...module_utils._core.role.run.state import Run
from ...module_utils._core.role.tls import certificates, signing
from ...module_utils._core.state.cluster_name import composed
from ...module_utils._core.tls.ca_state import CAS
from .._action import Result
from .._scope import CA_HOST, CA_KEY_HOST, reads, writes
from .._step import Call, End, Step


@reads(CA_HOST)
def read(step: Step) -> Result:
    run, options = step.run, step.run.options
    step.when(run.desired["manages_tls"], "the role manages the certificates", keep=certificates.NO_CA)
    args: Result = {"former_paths": run.former_ca_dirs, "passphrase": run.ca_passphrase or None}
    if run.desired["private_ca"]:
        _check_directory(step)
        args["path"] = options["ca_dir"]
    else:
        paths = {"ca": options["ca_cert"], "peer_ca": options["peer_ca_cert"]}
        args["bundles"] = {name: step.lookup("quorum.etcd.pem", path, kind="bundle") for name, path in paths.items()}
    result = step.call(Call("etcd_ca_info", args, required=False))
    if result.get("permission_denied"):
        step.warn(result["msg"])
        return dict(certificates.unreadable_cas(result["msg"]))
    if result.get("failed"):
        raise End(result)
    return result


def _check_directory(step: Step) -> None:
    verdict = check_ca_directory(step.run.options, step.run.options_of.values())
    if isinstance(verdict, Refusal):
        step.require([verdict])
    else:
        for warning in verdict:
            step.warn(warning)


def _key_access(step: Step) -> Result:
    return {"mode": step.run.ca["access"]["key"], "group": step.run.ca["access"]["group"] or None}


def _directory(run: Run, path: str) -> Result:
    """The options with which ca_files creates it."""
    # Only once, so that the user can delete the file to keep the CAs in Git.
    gitignore = None if run.ca["exists"] else f"{run.options['ca_dir']}/.gitignore"
    return {"directory": path, "directory_mode": run.ca["access"]["directory"], "gitignore": gitignore}


@writes(CA_HOST)
def protect(step: Step) -> Result:
    """Group access is removed too: CAs that are shared with a group on purpose would not be open to all users."""
    run = step.run
    step.when(pending.installation(run).protect_ca, "a CA key is exposed or not encrypted yet", keep=run.ca)
    plain = [f"{run.options['ca_dir']}/{name}" for name in certificates.keys_to_encrypt(run)]
    _write_cas(step, restrict=run.ca["exposed"], encrypt=plain)
    return read(step)


@writes(CA_HOST)
def create(step: Step) -> Result:
    step.when(pending.installation(step.run).create_ca, "the private CAs do not exist")
    _create(step, step.run.options["ca_dir"])
    return {"directory": step.run.options["ca_dir"]}


def _create(step: Step, directory: str) -> None:
    options = step.run.options
    paths = [f"{directory}/{name}" for name in CAS]
    name = composed(options["name"])
    _write_cas(step, **_directory(step.run, directory), create=paths, organization=name, days=options["ca_days"])


def _write_cas(step: Step, **args: t.Any) -> None:
    step.call(Call("ca_files", {**args, "passphrase": step.run.ca_passphrase or None, **_key_access(step)}))


def _vaulted(step: Step, path: str) -> str:
    """A key that is encrypted with ansible-vault is decrypted in memory only."""
    return step.lookup("ansible.builtin.file", path, rstrip=False)


@writes(CA_HOST)
def extend(step: Step) -> Result:
    run, directory = step.run, step.run.options["ca_dir"]
    expired = run.certificate_plan["expired_cas"]
    for name in expired:
        args = {
            "path": f"{directory}/{name}.crt",
            "days": run.options["ca_days"],
            # The clock of the CA host may be behind.
            "expires_within_days": 0.5,
            "passphrase": run.ca_passphrase or None,
            "key_content": _vaulted(step, f"{directory}/{name}.key") if run.ca["keys"].get(name) == "vault" else None,
        }
        step.call(Call("etcd_ca_extend", args))
    if "ca" in map(posixpath.basename, expired):
        step.show(
            f"After this run, give your clients {run.desired['pki']}/ca.crt from a member, and restart them. "
            "Certificates that the extended CA has signed stay valid until their own expiry date, unless you replace "
            "the CAs."
        )
    return read(step)


@writes(CA_HOST)
def issue(step: Step, for_clients: bool = False, only_unusable: bool = False) -> Result:
    """Each host gets its own keys over the Ansible connection."""
    run = step.run
    is_due = certificates_to_issue(run) if for_clients else pending.installation(run).issue_certificates
    step.when(is_due, "a certificate is due")
    if only_unusable:
        step.when(run.member_name in run.certificate_plan["unusable"], "this host has an unusable certificate")
    return sign(step, certificates.certificate_requests(run, for_clients))


def sign(step: Step, requests: t.Sequence[Result], **validity: t.Any) -> Result:
    run = step.run
    args = {
        "certificates": requests,
        "organization": composed(run.options["name"]),
        "days": run.options["certificate_days"],
        "passphrase": run.ca_passphrase or None,
        "ca_keys": {path: _vaulted(step, path) for path in certificates.vaulted_keys(run, requests)},
    }
    return step.call(Call("member_certificates", {**args, **validity}))


@reads(CA_KEY_HOST)
def read_key(step: Step) -> Result:
    wanted = step.run.ca_import
    step.when(wanted["key"], "the CA directory lacks this key")
    return {
        "name": wanted["name"],
        "content": step.call(Call("ansible.legacy.slurp", {"src": wanted["key"]}))["content"],
    }


@writes(CA_HOST)
def store(step: Step) -> Result:
    """Makes the CAs of an adopted cluster the role's private CAs."""
    run = step.run
    directory = run.options["ca_dir"]
    imported = (result for result in (run.imported_keys["results"] if run.imported_keys else ()) if "content" in result)
    keys = {f"{directory}/{key['name']}.key": base64.b64decode(key["content"]).decode() for key in imported}
    texts = {f"{directory}/{ca['name']}.crt": ca["text"] for ca in ca_imports(run)}
    with step.secret():
        _write_cas(step, **_directory(run, directory), keys=keys, certificates=texts)
    return read(step)


def _rename(step: Step, old: str, new: str) -> None:
    directory = step.run.options["ca_dir"]
    _write_cas(step, renames={f"{directory}/{old}": f"{directory}/{new}"})


@writes(CA_HOST)
def prepare_new(step: Step) -> Result:
    directory, lost = step.run.options["ca_dir"], signing.keyless(step.run)
    if lost:
        # First, because they include the new CAs of an earlier rotation that the hosts depend on.
        texts = {f"{directory}/{name}.crt": text for name, text in lost.common_cas.items()}
        _write_cas(step, **_directory(step.run, directory), certificates=texts)
    step.remove(*(f"{directory}/new-{stage}" for stage in ("prepared", "trusted", "signing")))
    _create(step, f"{directory}/new-prepared")
    # Tells this result from that of an earlier rotation in the same play.
    return {"replaces": step.run.ca["signing"]}


@writes(CA_HOST)
def trust_new(step: Step) -> Result:
    """Both new CAs must exist before the members trust them."""
    _rename(step, "new-prepared", "new-trusted")
    return read(step)


@writes(CA_HOST)
def sign_with_new(step: Step) -> Result:
    _rename(step, "new-trusted", "new-signing")
    return read(step)


@writes(CA_HOST)
def replace_old(step: Step) -> Result:
    directory = step.run.options["ca_dir"]
    # The CA in new-signing keeps signing until its certificate has been copied.
    names = [f"{ca}.{kind}" for kind in ("key", "crt") for ca in CAS]
    _write_cas(step, copies={f"{directory}/new-signing/{name}": f"{directory}/{name}" for name in names})
    step.remove(f"{directory}/new-signing")
    return read(step)
