# Copyright (c) 2026, the quorum.etcd founders
# GNU General Public License v3.0 or later (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
# Note that this module util is **PRIVATE** to the collection. It can have breaking changes at any time.
# Do not use this from other collections or standalone plugins/modules!
"""A host's certificates: the names that they need, and the options of the modules that verify them."""

from __future__ import annotations

import hashlib
import typing as t
from urllib.parse import urlsplit

from .clients import certificates_to_issue
from .context import Context, Data, find_named, unique

CA_BY_KIND = {"server": "ca", "peer": "peer-ca", "client": "ca"}
TRUST_MARK = "QUORUM_ETCD_TRUST"


def planned_certificates(context: Context) -> Data:
    """The result of etcd_certificate_plan for this host. Empty without TLS."""
    return find_named(context["certificate_plan"].get("hosts", ()), context.member_name)


def keys_to_encrypt(context: Context) -> list[str]:
    plain = [name for name, protection in context["ca"].get("keys", {}).items() if protection == "plain"]
    return plain if plain and context["ca_passphrase"] else []


def _current_urls(context: Context, kind: str) -> list[str]:
    return list(find_named(context.plan.get("members", ()), context.member_name).get(kind, ()))


def _url_names(context: Context, kind: str) -> list[str]:
    """The names at which the member is reached now, and after its next start."""
    return unique(urlsplit(url).hostname or "" for url in (*context.options[kind], *_current_urls(context, kind)))


def _subject_names(context: Context, kind: str) -> list[str]:
    if kind == "client":
        return []
    own = [context.options["address"], context.host, "localhost", "127.0.0.1", "::1"]
    in_urls = _url_names(context, "peer_urls") + _url_names(context, "client_urls")
    return unique([*own, *in_urls, *context.options["certificate_names"]])


def certificate_requests(context: Context) -> list[Data]:
    """The certificates to issue. Those of a member have no common name, which etcd would treat as a user name."""
    if context["for_clients"]:
        return [{**_request(context, "client"), "common_name": name} for name in certificates_to_issue(context)]
    return [_request(context, kind) for kind in CA_BY_KIND]


def vaulted_keys(context: Context) -> list[str]:
    """The CA keys that the controller must decrypt for these requests."""
    directory = context.options["ca_dir"]
    vaulted = {f"{directory}/{name}.key" for name, protection in context["ca"]["keys"].items() if protection == "vault"}
    return sorted(vaulted & {request["ca_key"] for request in certificate_requests(context)})


def _request(context: Context, kind: str) -> Data:
    signer = context["ca"]["signers"][CA_BY_KIND[kind]]
    return {
        "unit": kind,
        "common_name": "",
        "names": _subject_names(context, kind),
        "usages": ["clientAuth"] if kind == "client" else ["serverAuth", "clientAuth"],
        "ca_cert": f"{context.options['ca_dir']}/{signer}.crt",
        "ca_key": f"{context.options['ca_dir']}/{signer}.key",
    }


def required_certificates(context: Context) -> list[Data]:
    """The requirements with which etcd_host_info compares the installed certificates."""
    if not context.desired["manages_tls"]:
        return []
    given = keys = [""] * len(CA_BY_KIND)
    if context.desired["given_certificates"]:
        given, keys = context["given_certificates"], context["given_keys"]
    return [
        {
            "path": f"{context.desired['pki']}/{kind}.crt",
            "key": f"{context.desired['pki']}/{kind}.key",
            "names": _subject_names(context, kind),
            "renew_before_days": context.options["renew_before_days"],
            "ca": context["ca"].get("signing", {}).get(ca, ""),
            "given": certificate,
            "given_key": hashlib.sha256(key.encode()).hexdigest(),
        }
        for (kind, ca), certificate, key in zip(CA_BY_KIND.items(), given, keys)
    ]


def _files(context: Context, kind: str, *, with_ca: bool, staged: bool = False) -> Data:
    names = {"certificate": f"{kind}.crt", "key": f"{kind}.key"}
    if with_ca:
        names["ca_cert"] = f"{CA_BY_KIND[kind]}.crt"
    replacements = {path.rpartition("/")[2]: new for path, new in context["change"]["staged"].items()} if staged else {}
    return {option: replacements.get(name, f"{context.desired['pki']}/{name}") for option, name in names.items()}


def _usage(context: Context, kind: str) -> Data:
    if kind == "client":
        return {"usages": ["clientAuth"], "anonymous": bool(context["root_password"])}
    return {"names": _url_names(context, "peer_urls" if kind == "peer" else "client_urls")}


def given_certificate_checks(context: Context) -> list[Data]:
    return [
        {
            "certificate": context.options[f"{kind}_cert"],
            "key": context.options[f"{kind}_key"],
            "ca_cert": context.options["peer_ca_cert" if kind == "peer" else "ca_cert"],
            **_usage(context, kind),
        }
        for kind in CA_BY_KIND
    ]


def staged_certificate_checks(context: Context) -> list[Data]:
    return [{**_files(context, kind, with_ca=True), **_usage(context, kind)} for kind in CA_BY_KIND]


def _https(urls: t.Iterable[str]) -> list[str]:
    return [url for url in urls if url.startswith("https:")]


def host_file_checks(context: Context) -> Data:
    """The options of the modules that verify the certificates on a host before its member starts with them."""
    options, files = context.options, context.desired["tls_files"]
    server = {**files["client"], "certificate": options["server_cert"], "key": options["server_key"]}
    connected = [member for member in context.plan["members"] if member["name"] in context.plan["connected"]]
    return {
        "certificates": [
            {**server, "usages": ["serverAuth"], **_usage(context, "server")},
            {**files["peer"], **_usage(context, "peer")},
            {**files["client"], "ca_cert": options["ca_cert"], "usages": ["clientAuth"]},
        ],
        "handshakes": [{**files["peer"], "accepted_by": _https(url for one in connected for url in one["peer_urls"])}],
    }


def renewal_handshakes(context: Context) -> Data:
    """The options of etcd_served_certificate before and after a running member's certificates are replaced."""
    connected = [member for member in context.plan["members"] if member["name"] in context.plan["connected"]]
    # A host can reach every peer URL, but perhaps only its own client URLs.
    peers = _https(url for member in connected for url in member["peer_urls"])
    own = _https(_current_urls(context, "client_urls"))
    certificates = {
        "before": [
            {**_files(context, kind, with_ca=False, staged=True), "accepted_by": peers if kind == "peer" else own}
            for kind in CA_BY_KIND
        ],
        "after": [
            {**_files(context, "server", with_ca=True), "served_at": own},
            {**_files(context, "peer", with_ca=True), "served_at": _https(_current_urls(context, "peer_urls"))},
            {**_files(context, "peer", with_ca=False), "accepted_by": peers},
            {**_files(context, "client", with_ca=False), "accepted_by": own},
        ],
    }
    shared = {"listen_urls": context.options["listen_peer_urls"], "request_timeout": context.options["request_timeout"]}
    return {moment: {"certificates": some, **shared} for moment, some in certificates.items()}


def handshakes(context: Context) -> list[Data]:
    """The TLS handshakes of a client and a peer. `check` omits the members that it reports as unhealthy anyway."""
    hosts = context.hosts
    if context.entry_point == "check":
        members = context["status"].get("members", ())
        hosts = [host for host in hosts if find_named(members, host["name"]).get("healthy")]
    if not find_named(hosts, context.member_name):
        return []
    urls = {"client": context.options["client_urls"], "peer": [url for host in hosts for url in host["peer_urls"]]}
    return [{**files, "accepted_by": _https(urls[kind])} for kind, files in context.desired["tls_files"].items()]
