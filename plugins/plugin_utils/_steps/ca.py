# Copyright (c) 2026, the quorum.etcd founders
# GNU General Public License v3.0 or later (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""The steps that create, rotate and sign with the private CAs. The CA keys never leave the host that stores them."""

from __future__ import annotations

import base64
import contextlib
import posixpath
import typing as t

from ansible.errors import AnsibleError

from ...module_utils._core.refusals.refusal import Refusal
from ...module_utils._core.role.clients.clients import certificates_to_issue
from ...module_utils._core.role.existing.adoption import ca_imports
from ...module_utils._core.role.identity.directories import check_ca_directory
from ...module_utils._core.role.run import pending
from ...module_utils._core.role.run.state import Run
from ...module_utils._core.role.tls import certificates, signing
from ...module_utils._core.state.cluster_name import composed_name
from ...module_utils._core.tls.ca_state import CAS
from ...module_utils._functions import ca_info, etcd_ca_extend, member_certificates, probes
from ...module_utils._functions.ca_files import write_cas
from ...module_utils._operations.tls.issuing import ca_certificate, new_ca_key
from .._call import Call
from .._compat import Data
from .._scope import CA_HOST, CA_KEY_HOST, reads, writes
from .._step import End, Result, Step


@reads(CA_HOST)
def read(step: Step) -> Result:
    """Returns the state of the private CAs, or of the given CA bundles. A lack of permission is only a warning."""
    run = step.run
    options = run.options
    step.when(run.desired["manages_tls"], "the role manages the certificates", keep=certificates.NO_CA)
    if run.desired["private_ca"]:
        _check_directory(step)
        result = _read_private(step)
    else:
        bundles: ca_info.Bundles = {
            "ca": step.ca_bundle(options["ca_cert"]),
            "peer_ca": step.ca_bundle(options["peer_ca_cert"]),
        }
        result = step.call(Call(ca_info.read_cas, bundles=bundles).optional())
    if result.get("permission_denied"):
        step.warn(result["msg"])
        return dict(certificates.unreadable_cas(result["msg"]))
    if result.get("failed"):
        raise End(result)
    return result


def _read_private(step: Step) -> Result:
    """Reads the private CAs. If they are on the controller with keys in Ansible Vault, reads them again, decrypted."""
    run = step.run
    path = run.options["ca_dir"]

    def read_with(keys: dict[str, str]) -> Data:
        call = Call(
            ca_info.read_cas,
            path=path,
            former_paths=run.former_ca_dirs,
            passphrase=run.ca_passphrase,
            decrypted_keys=keys,
        )
        return step.start(call)[0]

    result = read_with({})
    vaulted = [name for name, protection in result.get("keys", {}).items() if protection == "vault"]
    if vaulted and step.is_local:
        # Without the vault password, the first result reports the problem.
        with contextlib.suppress(AnsibleError):
            result = read_with({name: step.vaulted_text(f"{path}/{name}.key") for name in vaulted})
    return step.collect(result, required=False)


def _check_directory(step: Step) -> None:
    """Checks that the CA directory belongs to this cluster, and refuses the run or warns of any problem."""
    verdict = check_ca_directory(step.run.options, step.run.options_of.values())
    if isinstance(verdict, Refusal):
        step.require([verdict])
    else:
        step.warn(*verdict)


class _KeyAccess(t.TypedDict):
    passphrase: str
    mode: str
    group: str


class _NewDirectory(_KeyAccess):
    directory: str
    directory_mode: str
    gitignore: str


def _key_access(run: Run) -> _KeyAccess:
    """Returns the arguments of write_cas that protect the key files."""
    access = run.ca["access"]
    return {"passphrase": run.ca_passphrase, "mode": access["key"], "group": access["group"] or ""}


def _in_directory(run: Run, path: str) -> _NewDirectory:
    """Returns the arguments with which write_cas also creates the directory `path`."""
    mode = run.ca["access"]["directory"]
    return {**_key_access(run), "directory": path, "directory_mode": mode, "gitignore": run.options["ca_dir"]}


@writes(CA_HOST)
def protect(step: Step) -> Result:
    """Restricts the access to exposed CA keys, and encrypts unencrypted keys. Returns the new state of the CAs."""
    run = step.run
    step.when(pending.installation(run).protect_ca, "a CA key is exposed or not encrypted yet", keep=run.ca)
    for_vault = _plain_keys_in_vault(step)
    paths = [f"{run.options['ca_dir']}/{name}" for name in certificates.keys_to_encrypt(run)]
    unencrypted = [path for path in paths if f"{path}.key" not in for_vault]
    # Group access is removed too: CAs that are shared with a group on purpose would not be open to all users.
    step.call(Call(write_cas, **_key_access(run), restrict=run.ca["exposed"], encrypt=unencrypted, keys=for_vault))
    return read(step)


def _in_vault(step: Step, name: str, key: str) -> str | None:
    """Returns a new key of the CA `name` in Ansible Vault. None if no key is in Vault, or the run lacks its secret."""
    model = certificates.vault_model(step.run, name)
    return step.encrypt_like(key, model) if model and step.is_local else None


def _plain_keys_in_vault(step: Step) -> dict[str, str]:
    """Returns the encrypted text, by path, of each plain key of a rotation that belongs in Ansible Vault."""
    names = certificates.keys_for_vault(step.run)
    if not (names and step.is_local):
        return {}
    keys = {}
    for name in names:
        path = f"{step.run.options['ca_dir']}/{name}.key"
        # write_cas keeps a key that stays plain from replacing an encrypted one.
        with contextlib.suppress(AnsibleError):
            encrypted = _in_vault(step, name, step.vaulted_text(path))
            if encrypted:
                keys[path] = encrypted
    return keys


@writes(CA_HOST)
def create(step: Step) -> Result:
    """Creates the private CAs if they are needed and do not exist. Returns their directory."""
    step.when(pending.installation(step.run).create_ca, "the private CAs do not exist")
    directory = step.run.options["ca_dir"]
    step.call(_creation_call(step.run, directory, CAS))
    return {"directory": directory}


def _creation_call(run: Run, directory: str, names: t.Iterable[str]) -> Call[Result]:
    """Returns the call that creates CAs in a directory, with keys that only the passphrase encrypts."""
    paths = [f"{directory}/{name}" for name in names]
    name = composed_name(run.options["name"])
    return Call(
        write_cas, **_in_directory(run, directory), create=paths, organization=name, days=run.options["ca_days"]
    )


@writes(CA_HOST)
def extend(step: Step) -> Result:
    """Extends the validity of the expired CAs, which keep their keys. Returns the new state of the CAs."""
    run = step.run
    directory = run.options["ca_dir"]
    expired = run.certificate_plan["expired_cas"]
    for name in expired:
        is_vaulted = run.ca["keys"].get(name) == "vault"
        call = Call(
            etcd_ca_extend.extend_ca,
            path=f"{directory}/{name}.crt",
            days=run.options["ca_days"],
            # The clock of the CA host may be behind.
            expires_within_days=0.5,
            passphrase=run.ca_passphrase,
            key_content=step.vaulted_text(f"{directory}/{name}.key") if is_vaulted else "",
        )
        step.call(call)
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
    return sign(step, certificates.certificate_requests(run, for_clients), run.options["certificate_days"])


def sign(step: Step, requests: list[t.Any], days: int, minutes: int = 0) -> Result:
    """Issues the requested certificates with the private CAs, for this lifetime."""
    run = step.run
    call = Call(
        member_certificates.issue_certificates,
        certificates=requests,
        organization=composed_name(run.options["name"]),
        days=days,
        minutes=minutes,
        passphrase=run.ca_passphrase,
        ca_keys={path: step.vaulted_text(path) for path in certificates.vaulted_keys(run, requests)},
    )
    return step.call(call)


@reads(CA_KEY_HOST)
def read_key(step: Step) -> Result:
    """Returns the name and the Base64 content of one CA key of an adopted cluster, from the host that has the key."""
    wanted = step.run.ca_import
    step.when(wanted["key"], "the CA directory lacks this key")
    return {"name": wanted["name"], "content": step.call(Call(probes.read_file, path=wanted["key"]))["content"]}


@writes(CA_HOST)
def store(step: Step) -> Result:
    """Saves the CA certificates and keys of an adopted cluster in the role's CA directory. Returns the CAs' state."""
    run = step.run
    directory = run.options["ca_dir"]
    keys = {}
    if run.imported_keys:
        for key in run.imported_keys["results"]:
            if "content" in key:
                text = base64.b64decode(key["content"]).decode()
                keys[f"{directory}/{key['name']}.key"] = _in_vault(step, key["name"], text) or text
    texts = {f"{directory}/{ca['name']}.crt": ca["text"] for ca in ca_imports(run)}
    step.call(Call(write_cas, **_in_directory(run, directory), keys=keys, certificates=texts))
    return read(step)


def _rename_in_ca_dir(step: Step, old: str, new: str) -> None:
    directory = step.run.options["ca_dir"]
    step.call(Call(write_cas, **_key_access(step.run), renames={f"{directory}/{old}": f"{directory}/{new}"}))


@writes(CA_HOST)
def prepare_new(step: Step) -> Result:
    """Begins a CA rotation: creates new CAs in `new-prepared`, and deletes the stages of any earlier rotation."""
    run = step.run
    directory = run.options["ca_dir"]
    prepared = f"{directory}/new-prepared"
    vaulted_keys, vaulted_cas = _new_cas_in_vault(step, prepared)
    others = [name for name in CAS if f"{prepared}/{name}.key" not in vaulted_keys]
    if others and not run.ca_passphrase:
        # Fail now instead of in the last stage.
        step.call(Call(write_cas, **_key_access(run), replaces=[f"{directory}/{name}.key" for name in others]))
    without_keys = signing.keyless_state(run)
    if without_keys:
        # Store the CAs of the hosts first: they include the new CAs of an earlier rotation that the hosts depend on.
        texts = {f"{directory}/{name}.crt": text for name, text in without_keys.common_cas.items()}
        step.call(Call(write_cas, **_in_directory(run, directory), certificates=texts))
    step.remove(*(f"{directory}/new-{stage}" for stage in ("prepared", "trusted", "signing")))
    step.call(_creation_call(run, prepared, others).with_args(keys=vaulted_keys, certificates=vaulted_cas))
    # Tells this result from that of an earlier rotation in the same play.
    return {"replaces": run.ca["signing"]}


def _new_cas_in_vault(step: Step, directory: str) -> tuple[dict[str, str], dict[str, str]]:
    """Creates in memory the new CAs whose keys belong in Ansible Vault. Returns the keys and certificates by path."""
    options = step.run.options
    keys = {}
    texts = {}
    for name in CAS:
        if not certificates.vault_model(step.run, name):
            continue
        key = new_ca_key(passphrase="")
        encrypted = _in_vault(step, name, key)
        if encrypted:
            path = f"{directory}/{name}"
            keys[f"{path}.key"] = encrypted
            organization = composed_name(options["name"])
            texts[f"{path}.crt"] = ca_certificate(f"{path}.key", key, "", organization, options["ca_days"])
    return keys, texts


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
    copies = {f"{directory}/new-signing/{name}": f"{directory}/{name}" for name in names}
    step.call(Call(write_cas, **_key_access(step.run), copies=copies))
    step.remove(f"{directory}/new-signing")
    return read(step)
