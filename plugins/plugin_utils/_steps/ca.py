# Copyright (c) 2026, the quorum.etcd founders
# GNU General Public License v3.0 or later (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""The steps that create, rotate and sign with the private CAs. The CA keys never leave the host that stores them."""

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
from ...module_utils._core.state.cluster_name import composed_name
from ...module_utils._core.tls.ca_state import CAS
from .._action import Result
from .._scope import CA_HOST, CA_KEY_HOST, reads, writes
from .._step import Call, End, Step


@reads(CA_HOST)
def read(step: Step) -> Result:
    """Returns the state of the private CAs, or of the given CA bundles. A lack of permission is only a warning."""
    run = step.run
    options = run.options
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
    """Checks that the CA directory belongs to this cluster, and refuses the run or warns of any problem."""
    verdict = check_ca_directory(step.run.options, step.run.options_of.values())
    if isinstance(verdict, Refusal):
        step.require([verdict])
    else:
        for warning in verdict:
            step.warn(warning)


def _key_access(step: Step) -> Result:
    """Returns the options of ca_files for the mode and the group of the key files."""
    return {"mode": step.run.ca["access"]["key"], "group": step.run.ca["access"]["group"] or None}


def _directory_options(run: Run, path: str) -> Result:
    """Returns the options with which ca_files creates the directory `path`."""
    return {"directory": path, "directory_mode": run.ca["access"]["directory"], "gitignore": run.options["ca_dir"]}


@writes(CA_HOST)
def protect(step: Step) -> Result:
    """Restricts the access to exposed CA keys, and encrypts unencrypted keys. Returns the new state of the CAs."""
    run = step.run
    step.when(pending.installation(run).protect_ca, "a CA key is exposed or not encrypted yet", keep=run.ca)
    unencrypted = [f"{run.options['ca_dir']}/{name}" for name in certificates.keys_to_encrypt(run)]
    # Group access is removed too: CAs that are shared with a group on purpose would not be open to all users.
    _write_cas(step, restrict=run.ca["exposed"], encrypt=unencrypted)
    return read(step)


@writes(CA_HOST)
def create(step: Step) -> Result:
    """Creates the private CAs if they are needed and do not exist. Returns their directory."""
    step.when(pending.installation(step.run).create_ca, "the private CAs do not exist")
    _create_cas(step, step.run.options["ca_dir"])
    return {"directory": step.run.options["ca_dir"]}


def _create_cas(step: Step, directory: str) -> None:
    options = step.run.options
    paths = [f"{directory}/{name}" for name in CAS]
    name = composed_name(options["name"])
    _write_cas(
        step, **_directory_options(step.run, directory), create=paths, organization=name, days=options["ca_days"]
    )


def _write_cas(step: Step, **args: t.Any) -> None:
    """Runs ca_files with these options, the passphrase and the permissions for keys."""
    step.call(Call("ca_files", {**args, "passphrase": step.run.ca_passphrase or None, **_key_access(step)}))


def _read_vaulted_key(step: Step, path: str) -> str:
    """Returns the text of a key that is encrypted with ansible-vault. It is decrypted in memory only."""
    return step.lookup("ansible.builtin.file", path, rstrip=False)


@writes(CA_HOST)
def extend(step: Step) -> Result:
    """Extends the validity of the expired CAs, which keep their keys. Returns the new state of the CAs."""
    run = step.run
    directory = run.options["ca_dir"]
    expired = run.certificate_plan["expired_cas"]
    for name in expired:
        is_vaulted = run.ca["keys"].get(name) == "vault"
        key_content = _read_vaulted_key(step, f"{directory}/{name}.key") if is_vaulted else None
        args = {
            "path": f"{directory}/{name}.crt",
            "days": run.options["ca_days"],
            # The clock of the CA host may be behind.
            "expires_within_days": 0.5,
            "passphrase": run.ca_passphrase or None,
            "key_content": key_content,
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
    """Issues the due certificates of this host's member, or with `for_clients` those of the clients.

    Each host gets its own keys over the Ansible connection. `only_unusable` skips a host whose certificates still work.
    """
    run = step.run
    is_due = certificates_to_issue(run) if for_clients else pending.installation(run).issue_certificates
    step.when(is_due, "a certificate is due")
    if only_unusable:
        step.when(run.member_name in run.certificate_plan["unusable"], "this host has an unusable certificate")
    return sign(step, certificates.certificate_requests(run, for_clients))


def sign(step: Step, requests: t.Sequence[Result], **validity: t.Any) -> Result:
    """Issues the requested certificates with the private CAs. `validity` overrides their configured lifetime."""
    run = step.run
    args = {
        "certificates": requests,
        "organization": composed_name(run.options["name"]),
        "days": run.options["certificate_days"],
        "passphrase": run.ca_passphrase or None,
        "ca_keys": {path: _read_vaulted_key(step, path) for path in certificates.vaulted_keys(run, requests)},
    }
    return step.call(Call("member_certificates", {**args, **validity}))


@reads(CA_KEY_HOST)
def read_key(step: Step) -> Result:
    """Returns the name and the Base64 content of one CA key of an adopted cluster, from the host that has the key."""
    wanted = step.run.ca_import
    step.when(wanted["key"], "the CA directory lacks this key")
    return {
        "name": wanted["name"],
        "content": step.call(Call("ansible.legacy.slurp", {"src": wanted["key"]}))["content"],
    }


@writes(CA_HOST)
def store(step: Step) -> Result:
    """Saves the CA certificates and keys of an adopted cluster in the role's CA directory. Returns the CAs' state."""
    run = step.run
    directory = run.options["ca_dir"]
    keys = {}
    if run.imported_keys:
        for key in run.imported_keys["results"]:
            if "content" in key:
                keys[f"{directory}/{key['name']}.key"] = base64.b64decode(key["content"]).decode()
    texts = {f"{directory}/{ca['name']}.crt": ca["text"] for ca in ca_imports(run)}
    with step.secret():
        _write_cas(step, **_directory_options(run, directory), keys=keys, certificates=texts)
    return read(step)


def _rename_in_ca_dir(step: Step, old: str, new: str) -> None:
    directory = step.run.options["ca_dir"]
    _write_cas(step, renames={f"{directory}/{old}": f"{directory}/{new}"})


@writes(CA_HOST)
def prepare_new(step: Step) -> Result:
    """Begins a CA rotation: creates new CAs in `new-prepared`, and deletes the stages of any earlier rotation."""
    directory = step.run.options["ca_dir"]
    without_keys = signing.keyless_state(step.run)
    if without_keys:
        # Store the CAs of the hosts first: they include the new CAs of an earlier rotation that the hosts depend on.
        texts = {f"{directory}/{name}.crt": text for name, text in without_keys.common_cas.items()}
        _write_cas(step, **_directory_options(step.run, directory), certificates=texts)
    step.remove(*(f"{directory}/new-{stage}" for stage in ("prepared", "trusted", "signing")))
    _create_cas(step, f"{directory}/new-prepared")
    # Tells this result from that of an earlier rotation in the same play.
    return {"replaces": step.run.ca["signing"]}


@writes(CA_HOST)
def trust_new(step: Step) -> Result:
    """Advances a CA rotation to the stage in which members trust the new CAs. Returns the new state of the CAs."""
    # Both new CAs must exist before the members trust them.
    _rename_in_ca_dir(step, "new-prepared", "new-trusted")
    return read(step)


@writes(CA_HOST)
def sign_with_new(step: Step) -> Result:
    """Advances a CA rotation to the stage in which the new CAs sign. Returns the new state of the CAs."""
    _rename_in_ca_dir(step, "new-trusted", "new-signing")
    return read(step)


@writes(CA_HOST)
def replace_old(step: Step) -> Result:
    """Ends a CA rotation by copying the new CAs over the old ones. Returns the new state of the CAs."""
    directory = step.run.options["ca_dir"]
    # The CA in new-signing keeps signing until its certificate has been copied.
    names = [f"{ca}.key" for ca in CAS] + [f"{ca}.crt" for ca in CAS]
    _write_cas(step, copies={f"{directory}/new-signing/{name}": f"{directory}/{name}" for name in names})
    step.remove(f"{directory}/new-signing")
    return read(step)
