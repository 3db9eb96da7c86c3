# Copyright (c) 2026, the quorum.etcd founders
# GNU General Public License v3.0 or later (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""A host's certificates: the names that they need, and the options of the modules that verify them."""

from __future__ import annotations

import hashlib
import typing as t
from urllib.parse import urlsplit

from ...config.environment import text_of
from ...config.flags import flag_name
from ...records.certificates import Ca, CertificatePlanData, HostCertificatesData
from ...records.cluster import MemberData
from ...records.discovery import Data
from ...records.hosts import HostData
from ...tls.ca_state import CAS, SETTLED
from ...tls.key_types import ECDSA, required_key_type
from ..clients.clients import certificates_to_issue
from ..run.state import Run, find_named, unique
from .host_certificates import key_pair
from .signing import keeps_trust, lacks_keys

CA_BY_KIND = {"server": "ca", "peer": "peer-ca", "client": "ca"}
_Urls = t.Literal["peer_urls", "client_urls"]
# The results of etcd_ca_info and etcd_certificate_plan if the role does not manage TLS.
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
    """A directory that this user may not read. As without one, nothing is signed. No CA is created there either."""
    return {
        **NO_CA,
        "stage": SETTLED,
        "bundles": dict.fromkeys(CAS, ""),
        "signers": dict(zip(CAS, CAS)),
        "problems": [problem],
        "creation_problems": [problem],
    }


def planned_certificates(run: Run) -> HostCertificatesData:
    found = find_named(run.certificate_plan["hosts"], run.member_name)
    return found or {"name": run.member_name, "installs_ca": False, "renews": False, "due": False}


def keys_to_encrypt(run: Run) -> list[str]:
    plain = [name for name, protection in run.ca["keys"].items() if protection == "plain"]
    return plain if plain and run.ca_passphrase and not keeps_trust(run) else []


def _current_urls(run: Run, kind: _Urls) -> list[str]:
    member = find_named(run.plan["members"], run.member_name) if run.maybe_plan else None
    return member[kind] if member else []


def _url_names(run: Run, kind: _Urls) -> list[str]:
    """The names at which the member is reached now, and after its next start."""
    return unique(urlsplit(url).hostname or "" for url in (*run.options[kind], *_current_urls(run, kind)))


def _subject_names(run: Run, kind: str) -> list[str]:
    if kind == "client":
        return []
    own = [run.options["address"], run.host, "localhost", "127.0.0.1", "::1"]
    in_urls = _url_names(run, "peer_urls") + _url_names(run, "client_urls")
    return unique([*own, *in_urls, *run.options["certificate_names"]])


def _desired_key_type(run: Run) -> str:
    settings = {flag_name(name): value for name, value in run.desired["settings"].items()}
    return required_key_type(text_of(settings.get("cipher-suites") or ""))


def _outgoing_key_type(run: Run) -> str:
    """The type that the member needs until it restarts, if its cipher suites are about to change."""
    return required_key_type(run.observed["host"]["changes"].get("cipher-suites", [""])[0] or "")


def _key_type(run: Run) -> str:
    """For the server and peer certificates. The suites do not restrict the key of a client."""
    desired, outgoing = _desired_key_type(run), _outgoing_key_type(run)
    return ((outgoing or desired) if run.certificates_only else (desired or outgoing)) or ECDSA


def keys_need_restart(run: Run) -> bool:
    """Whether the running member could not serve TLS 1.2 with the keys that this run issues."""
    return run.desired["private_ca"] and _outgoing_key_type(run) not in ("", _key_type(run))


def certificate_requests(run: Run, for_clients: bool) -> list[Data]:
    """The certificates to issue. Those of a member have no common name, which etcd would treat as a user name."""
    if for_clients:
        return [{**_request(run, "client"), "common_name": name} for name in certificates_to_issue(run)]
    return [_request(run, kind) for kind in CA_BY_KIND]


def vaulted_keys(run: Run, requests: t.Iterable[Data]) -> list[str]:
    """The CA keys that the controller must decrypt for these requests."""
    directory = run.options["ca_dir"]
    vaulted = {f"{directory}/{name}.key" for name, protection in run.ca["keys"].items() if protection == "vault"}
    return sorted(vaulted & {request["ca_key"] for request in requests})


def _request(run: Run, kind: str) -> Data:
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


def required_certificates(run: Run) -> list[Data]:
    """The requirements with which etcd_host_info compares the installed certificates."""
    if not run.desired["manages_tls"]:
        return []
    given = keys = [""] * len(CA_BY_KIND)
    if run.desired["given_certificates"]:
        given, keys = run.given_certificates, run.given_keys
    key_type = _desired_key_type(run)
    # Without the keys, a certificate is kept for as long as it works.
    renews = not lacks_keys(run)
    return [
        {
            "path": f"{run.desired['pki']}/{kind}.crt",
            "key": f"{run.desired['pki']}/{kind}.key",
            "names": _subject_names(run, kind),
            **({"key_type": key_type} if key_type and kind != "client" else {}),
            "renew_before_days": run.options["renew_before_days"] if renews else 0,
            "ca": run.ca["signing"].get(ca, "") if renews else "",
            "given": certificate,
            "given_key": hashlib.sha256(key.encode()).hexdigest(),
        }
        for (kind, ca), certificate, key in zip(CA_BY_KIND.items(), given, keys)
    ]


def _files(run: Run, kind: str, *, with_ca: bool, staged: bool = False) -> Data:
    names = {"certificate": f"{kind}.crt", "key": f"{kind}.key"}
    if with_ca:
        names["ca_cert"] = f"{CA_BY_KIND[kind]}.crt"
    paths = run.change["staged"] if staged and run.change else {}
    replacements = {path.rpartition("/")[2]: new for path, new in paths.items()}
    return {option: replacements.get(name, f"{run.desired['pki']}/{name}") for option, name in names.items()}


def _usage(run: Run, kind: str) -> Data:
    if kind == "client":
        return {"usages": ["clientAuth"], "anonymous": bool(run.root_password)}
    return {"names": _url_names(run, "peer_urls" if kind == "peer" else "client_urls")}


def given_certificate_checks(run: Run) -> list[Data]:
    return [{**key_pair(run.options, kind), **_usage(run, kind)} for kind in CA_BY_KIND]


def staged_certificate_checks(run: Run) -> list[Data]:
    return [{**_files(run, kind, with_ca=True), **_usage(run, kind)} for kind in CA_BY_KIND]


def _https(urls: t.Iterable[str]) -> list[str]:
    return [url for url in urls if url.startswith("https:")]


def _connected_peers(run: Run) -> list[str]:
    return _https(
        url for one in run.plan["members"] if one["name"] in run.plan["connected"] for url in one["peer_urls"]
    )


def host_file_checks(run: Run) -> Data:
    """The options of the modules that verify the certificates on a host before its member starts with them."""
    options, files = run.options, run.desired["tls_files"]
    server = {**files["client"], "certificate": options["server_cert"], "key": options["server_key"]}
    return {
        "certificates": [
            {**server, "usages": ["serverAuth"], **_usage(run, "server")},
            {**files["peer"], **_usage(run, "peer")},
            {**files["client"], "ca_cert": options["ca_cert"], "usages": ["clientAuth"]},
        ],
        "handshakes": [{**files["peer"], "accepted_by": _connected_peers(run)}],
    }


def renewal_handshakes(run: Run) -> Data:
    """The options of etcd_served_certificate before and after a running member's certificates are replaced."""
    # A host can reach every peer URL, but perhaps only its own client URLs.
    peers, own = _connected_peers(run), _https(_current_urls(run, "client_urls"))
    certificates = {
        "before": [
            {**_files(run, kind, with_ca=False, staged=True), "accepted_by": peers if kind == "peer" else own}
            for kind in CA_BY_KIND
        ],
        "after": [
            {**_files(run, "server", with_ca=True), "served_at": own},
            {**_files(run, "peer", with_ca=True), "served_at": _https(_current_urls(run, "peer_urls"))},
            {**_files(run, "peer", with_ca=False), "accepted_by": peers},
            {**_files(run, "client", with_ca=False), "accepted_by": own},
        ],
    }
    shared = {"listen_urls": run.options["listen_peer_urls"], "request_timeout": run.options["request_timeout"]}
    return {moment: {"certificates": some, **shared} for moment, some in certificates.items()}


def handshakes(run: Run) -> list[Data]:
    """The TLS handshakes of a client and a peer. `check` tries the healthy members, at the URLs that they use."""
    members: t.Sequence[HostData | MemberData] = run.hosts
    if run.operation.compares:
        members = [one for one in run.status.get("members", ()) if one["healthy"] and one["name"] in run.host_of]
    own = next((one for one in members if one["name"] == run.member_name), None)
    if own is None:
        return []
    urls = {"client": own["client_urls"], "peer": [url for one in members for url in one["peer_urls"]]}
    return [{**files, "accepted_by": _https(urls[kind])} for kind, files in run.desired["tls_files"].items()]
