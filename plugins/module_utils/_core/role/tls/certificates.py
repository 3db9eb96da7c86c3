# Copyright (c) 2026, the quorum.etcd founders
# GNU General Public License v3.0 or later (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""A host's certificates: the names that they need, and the arguments of the functions that verify them."""

from __future__ import annotations

import typing as t
from urllib.parse import urlsplit

from ...config.environment import text_of
from ...config.flags import flag_name
from ...records.certificates import Ca, CertificatePlanData, HostCertificatesData
from ...records.checks import CertificateOptions
from ...records.cluster import MemberData
from ...records.discovery import Data
from ...records.hosts import HostData
from ...tls.ca_state import CAS, SETTLED, ca_paths
from ...tls.key_types import ECDSA, required_key_type
from ..clients.clients import certificates_to_issue
from ..run.state import Run, find_named, text_checksum, unique
from .host_certificates import key_pair
from .signing import keeps_installed_cas, lacks_keys

CA_BY_KIND = {"server": "ca", "peer": "peer-ca", "client": "ca"}
_Urls = t.Literal["peer_urls", "client_urls"]
# The result of ca_info and the certificate plan if the role does not manage TLS.
NO_CA: Ca = {
    "exists": False, "stage": "", "trust_mark": "", "exposed": [], "problems": [], "access": {},
    "creation_problems": [], "usable": [],
    "keys": {}, "signing": {}, "signers": {}, "bundles": {}, "certificates": {}, "elsewhere": {},
}  # fmt: skip
NO_CERTIFICATES: CertificatePlanData = {
    "hosts": [], "due": [], "renews": [], "rolling": [], "unusable": [], "expired_cas": [], "restart_together": [],
    "planned_hosts": [], "has_arrived": True, "switches_ca": False, "cut_off": "", "ca_causes": [], "text": "",
}  # fmt: skip


def unreadable_cas(problem: str) -> Ca:
    """Returns a substitute result of ca_info for a CA directory that this user may not read.

    With this result, the run signs nothing, as without a directory. It also creates no CA there.
    """
    return {
        **NO_CA,
        "stage": SETTLED,
        "bundles": dict.fromkeys(CAS, ""),
        "signers": dict(zip(CAS, CAS)),
        "problems": [problem],
        "creation_problems": [problem],
    }


def planned_certificates(run: Run) -> HostCertificatesData:
    """Returns this host's entry in the certificate plan, or an entry without changes if the plan has none."""
    host_plan = find_named(run.certificate_plan["hosts"], run.member_name)
    return host_plan or {"name": run.member_name, "installs_ca": False, "renews": False, "due": False}


def keys_to_encrypt(run: Run) -> list[str]:
    """Returns the names of the CAs whose unencrypted keys this run encrypts with the CA passphrase."""
    unencrypted = [name for name, protection in run.ca["keys"].items() if protection == "plain"]
    if unencrypted and run.ca_passphrase and not keeps_installed_cas(run):
        return unencrypted
    return []


def vault_model(run: Run, name: str) -> str:
    """Returns the path of the key in Ansible Vault whose secret a new key of the CA `name` gets; empty if none is.

    That is the key that it replaces, or else any other.
    """
    vaulted = [path for path, protection in run.ca["keys"].items() if protection == "vault"]
    same_ca_first = [path for path in (*ca_paths(name.rpartition("/")[2]), *vaulted) if path in vaulted]
    return f"{run.options['ca_dir']}/{same_ca_first[0]}.key" if same_ca_first else ""


def keys_for_vault(run: Run) -> list[str]:
    """Returns the new CAs of a rotation whose keys are plain, although another key is in Ansible Vault."""
    plain = [name for name, protection in run.ca["keys"].items() if protection == "plain" and name not in CAS]
    return [name for name in plain if vault_model(run, name)]


def _current_urls(run: Run, kind: _Urls) -> list[str]:
    """Returns the URLs that the cluster lists for this host's member. Empty without a plan or without a member."""
    if not run.maybe_plan:
        return []
    member = find_named(run.plan["members"], run.member_name)
    if not member:
        return []
    return member[kind]


def _url_hostnames(run: Run, kind: _Urls) -> list[str]:
    """Returns the host names and IP addresses at which the member is reached, both now and after its next start."""
    return unique(urlsplit(url).hostname or "" for url in (*run.options[kind], *_current_urls(run, kind)))


def _subject_names(run: Run, kind: str) -> list[str]:
    """Returns the subject alternative names for the host's `server`, `peer` or `client` certificate."""
    if kind == "client":
        return []
    host_names = [run.options["address"], run.host, "localhost", "127.0.0.1", "::1"]
    url_names = _url_hostnames(run, "peer_urls") + _url_hostnames(run, "client_urls")
    return unique([*host_names, *url_names, *run.options["certificate_names"]])


def _desired_key_type(run: Run) -> str:
    """Returns the key type that the inventory's cipher suites require, or an empty string if they require none."""
    settings = {flag_name(name): value for name, value in run.desired["settings"].items()}
    return required_key_type(text_of(settings.get("cipher-suites") or ""))


def _outgoing_key_type(run: Run) -> str:
    """Returns the key type that the running member's cipher suites require, if the run changes those suites.

    Otherwise, or if they require no particular type, returns an empty string.
    """
    return required_key_type(run.observed["host"]["changes"].get("cipher-suites", [""])[0] or "")


def _key_type(run: Run) -> str:
    """Returns the key type for new server and peer certificates. Cipher suites do not restrict a client's key."""
    desired = _desired_key_type(run)
    outgoing = _outgoing_key_type(run)
    if run.certificates_only:
        # The member needs the outgoing type until it restarts.
        return outgoing or desired or ECDSA
    return desired or outgoing or ECDSA


def keys_need_restart(run: Run) -> bool:
    """Returns whether the running member could not serve TLS 1.2 with the keys that this run issues."""
    return run.desired["private_ca"] and _outgoing_key_type(run) not in ("", _key_type(run))


def certificate_requests(run: Run, for_clients: bool) -> list[Data]:
    """Returns a description of each certificate to issue, either for the managed clients or for this host's member."""
    if for_clients:
        return [{**_certificate_request(run, "client"), "common_name": name} for name in certificates_to_issue(run)]
    # A member's certificates have no common name, which etcd would treat as a user name.
    return [_certificate_request(run, kind) for kind in CA_BY_KIND]


def vaulted_keys(run: Run, requests: t.Iterable[Data]) -> list[str]:
    """Returns the paths of the vault-encrypted CA keys that the controller must decrypt to sign these requests."""
    directory = run.options["ca_dir"]
    vaulted = {f"{directory}/{name}.key" for name, protection in run.ca["keys"].items() if protection == "vault"}
    return sorted(vaulted & {request["ca_key"] for request in requests})


def _certificate_request(run: Run, kind: str) -> Data:
    """Returns the contents and the signing CA of a new `server`, `peer` or `client` certificate."""
    signer = run.ca["signers"][CA_BY_KIND[kind]]
    return {
        "unit": kind,
        "common_name": "",
        "names": _subject_names(run, kind),
        "usages": ["clientAuth"] if kind == "client" else ["serverAuth", "clientAuth"],
        "key_type": ECDSA if kind == "client" else _key_type(run),
        "ca_cert": f"{run.options['ca_dir']}/{signer}.crt",
        "ca_key": f"{run.options['ca_dir']}/{signer}.key",
    }


def required_certificates(run: Run) -> list[t.Any]:
    """Returns the requirements with which host_info compares the installed certificates."""
    if not run.desired["manages_tls"]:
        return []
    if run.desired["given_certificates"]:
        given_certificates = run.given_certificates
        given_keys = run.given_keys
    else:
        given_certificates = [""] * len(CA_BY_KIND)
        given_keys = [""] * len(CA_BY_KIND)
    key_type = _desired_key_type(run)
    can_renew = not lacks_keys(run)
    requirements = []
    for (kind, ca), certificate, key in zip(CA_BY_KIND.items(), given_certificates, given_keys):
        required: Data = {
            "path": f"{run.desired['pki']}/{kind}.crt",
            "key": f"{run.desired['pki']}/{kind}.key",
            "names": _subject_names(run, kind),
        }
        if key_type and kind != "client":
            required["key_type"] = key_type
        if can_renew:
            required["renew_before_days"] = run.options["renew_before_days"]
            required["ca"] = run.ca["signing"].get(ca, "")
        else:
            # Without the CA keys, a certificate is kept for as long as it works.
            required["renew_before_days"] = 0
            required["ca"] = ""
        required["given"] = certificate
        required["given_key"] = text_checksum(key)
        requirements.append(required)
    return requirements


def _file_options(run: Run, kind: str, *, with_ca: bool, staged: bool = False) -> Data:
    """Returns the paths of a certificate, its key and optionally its CA bundle on the host.

    With `staged`, a file that is about to be replaced has the path of its staged replacement.
    """
    names = {"certificate": f"{kind}.crt", "key": f"{kind}.key"}
    if with_ca:
        names["ca_cert"] = f"{CA_BY_KIND[kind]}.crt"
    staged_paths = run.change["staged"] if staged and run.change else {}
    replacements = {path.rpartition("/")[2]: staged_path for path, staged_path in staged_paths.items()}
    return {option: replacements.get(name, f"{run.desired['pki']}/{name}") for option, name in names.items()}


def _usage_requirements(run: Run, kind: str) -> Data:
    """Returns the names or key usages that a `server`, `peer` or `client` certificate must have."""
    if kind == "client":
        return {"usages": ["clientAuth"], "anonymous": bool(run.root_password)}
    if kind == "peer":
        return {"names": _url_hostnames(run, "peer_urls")}
    return {"names": _url_hostnames(run, "client_urls")}


def _with_requirements(run: Run, kind: str, paths: t.Mapping[str, t.Any]) -> CertificateOptions:
    return t.cast(CertificateOptions, {**paths, **_usage_requirements(run, kind)})


def given_certificate_checks(run: Run) -> list[CertificateOptions]:
    """Returns the paths and requirements for verifying each certificate that the role's variables name."""
    return [_with_requirements(run, kind, key_pair(run.options, kind)) for kind in CA_BY_KIND]


def staged_certificate_checks(run: Run) -> list[CertificateOptions]:
    """Returns the final paths and the requirements of the certificates that the role installs on the host."""
    return [_with_requirements(run, kind, _file_options(run, kind, with_ca=True)) for kind in CA_BY_KIND]


def _https_only(urls: t.Iterable[str]) -> list[str]:
    return [url for url in urls if url.startswith("https:")]


def _connected_peer_urls(run: Run) -> list[str]:
    """Returns the https peer URLs of the members that were connected when the run was planned."""
    urls = []
    for member in run.plan["members"]:
        if member["name"] in run.plan["connected"]:
            urls += _https_only(member["peer_urls"])
    return urls


def host_file_checks(run: Run) -> Data:
    """Returns the arguments for verifying the certificates on a host before its member starts with them."""
    options = run.options
    files = run.desired["tls_files"]
    server = {**files["client"], "certificate": options["server_cert"], "key": options["server_key"]}
    return {
        "certificates": [
            {**server, "usages": ["serverAuth"], **_usage_requirements(run, "server")},
            {**files["peer"], **_usage_requirements(run, "peer")},
            {**files["client"], "ca_cert": options["ca_cert"], "usages": ["clientAuth"]},
        ],
        "handshakes": [{**files["peer"], "accepted_by": _connected_peer_urls(run)}],
    }


def renewal_handshakes(run: Run) -> Data:
    """Returns the arguments of served_certificate for `before` and `after` a renewal on a running member."""
    # A host can reach every peer URL, but perhaps only its own client URLs.
    peer_urls = _connected_peer_urls(run)
    client_urls = _https_only(_current_urls(run, "client_urls"))
    certificates = {
        "before": [
            {**_file_options(run, "server", with_ca=False, staged=True), "accepted_by": client_urls},
            {**_file_options(run, "peer", with_ca=False, staged=True), "accepted_by": peer_urls},
            {**_file_options(run, "client", with_ca=False, staged=True), "accepted_by": client_urls},
        ],
        "after": [
            {**_file_options(run, "server", with_ca=True), "served_at": client_urls},
            {**_file_options(run, "peer", with_ca=True), "served_at": _https_only(_current_urls(run, "peer_urls"))},
            {**_file_options(run, "peer", with_ca=False), "accepted_by": peer_urls},
            {**_file_options(run, "client", with_ca=False), "accepted_by": client_urls},
        ],
    }
    shared = {"listen_urls": run.options["listen_peer_urls"], "request_timeout": run.options["request_timeout"]}
    return {moment: {"certificates": checks, **shared} for moment, checks in certificates.items()}


def handshake_checks(run: Run) -> list[Data]:
    """Returns the TLS handshakes to try from this host: as a client of its own member, and as a peer of all members."""
    members: t.Sequence[HostData | MemberData] = run.hosts
    if run.operation.compares:
        # `check` tries only the healthy members, at the URLs that they use.
        listed = run.status.get("members", ())
        members = [member for member in listed if member["healthy"] and member["name"] in run.host_of]
    local_members = [member for member in members if member["name"] == run.member_name]
    if not local_members:
        return []
    peer_urls = []
    for member in members:
        peer_urls += member["peer_urls"]
    urls = {"client": local_members[0]["client_urls"], "peer": peer_urls}
    return [{**files, "accepted_by": _https_only(urls[kind])} for kind, files in run.desired["tls_files"].items()]
