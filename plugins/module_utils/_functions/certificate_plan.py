# Copyright (c) 2026, the quorum.etcd founders
# GNU General Public License v3.0 or later (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Plans certificate renewals and CA changes from the descriptions of the hosts. The controller calls this directly."""

from __future__ import annotations

import contextlib
import functools
import typing as t

from .._client import errors
from .._client.errors import EtcdError
from .._core.refusals.refusal import Refusal
from .._core.state.hosts import DATA
from .._core.tls.ca_state import CA_OF, LEAF_FILES, given_cas, private_cas
from .._core.tls.certificate_plan import CertificatePlan, HostCertificates, RenewalIntent
from .._core.tls.certificates import plan_certificates
from .._core.tls.expiry import expiring_on
from .._core.tls.trust import BUNDLE_OF, Chain
from .._formats.pki.pem import certificate_texts
from .._formats.pki.x509 import InvalidCertificate, read_certificates
from .._operations.cluster.exceptions import Refused
from .._operations.host.file_facts import to_signed
from .results import Result


def plan_for_hosts(request: t.Mapping[str, t.Any], now: float) -> Result:
    """Returns which hosts need new certificates or CA bundles. Raises Refused, EtcdError."""
    certificates = request["ca_certificates"]
    if request["private"]:
        ca_state = private_cas(certificates, request["elsewhere"], request["usable"])
    else:
        ca_state = given_cas(certificates)
    hosts = [_parse_host(host_info) for host_info in request["hosts"]]
    intent = RenewalIntent(request["private"], request["renew"], request["keep_old_ca"], request["pause"])
    chain_reader = functools.partial(_read_intact_chain, intent.is_private)
    plan = plan_certificates(ca_state, hosts, intent, chain_reader, now)
    if isinstance(plan, Refusal):
        raise Refused(plan)
    return {"changed": False, **_plan_data(plan, hosts, request["hosts"])}


def _plan_data(plan: CertificatePlan, hosts: t.Sequence[HostCertificates], host_infos: t.Sequence[Result]) -> Result:
    """Returns the result fields for a plan. `host_infos` are the results of describe_host, in the order of `hosts`."""
    due_files = []
    for host in plan.hosts:
        for file, reason in host.reasons.items():
            due_files.append({"name": host.name, "file": file, "reason": reason})
    keyless_field = {"keyless": plan.keyless._asdict()} if plan.keyless else {}
    return {
        "hosts": [
            {"name": host.name, "installs_ca": host.installs_ca, "renews": host.renews, "due": host.is_due}
            for host in plan.hosts
        ],
        "renews": list(plan.due),
        "rolling": list(plan.rolling),
        "unusable": list(plan.unusable),
        "cut_off": plan.cut_off,
        "expired_cas": list(plan.recovery.extend),
        "restart_together": list(plan.recovery.restart),
        "ca_causes": list(plan.recovery.causes),
        "due": due_files,
        **keyless_field,
        "warnings": list(plan.warnings),
        "switches_ca": plan.switches_ca,
        "has_arrived": plan.has_arrived,
        "text": plan.text,
        "planned_hosts": [
            {**host_info["host"], "outdated": list(plan.outdated(host))} for host, host_info in zip(hosts, host_infos)
        ],
    }


def _parse_host(host_info: t.Mapping[str, t.Any]) -> HostCertificates:
    """Parses a result of describe_host."""
    contents = {_file_name(path): text for path, text in host_info["contents"].items() if text is not None}
    existing_files = {_file_name(path) for path, checksum in host_info["files"].items() if checksum is not None}
    return HostCertificates(
        name=host_info["host"]["name"],
        is_running=host_info["host"]["running"],
        mark=host_info["service"]["marks"].get("QUORUM_ETCD_TRUST", ""),
        outdated=tuple(host_info["host"]["outdated"]),
        files=contents,
        missing=tuple(file for file in LEAF_FILES if file not in existing_files),
        due={_certificate_kind(cert["path"]): cert["due"] for cert in host_info["certificates"] if cert["due"]},
        given={_file_name(cert["path"]): cert["given"] for cert in host_info["certificates"] if cert["given"]},
        unusable=tuple(_certificate_kind(cert["path"]) for cert in host_info["certificates"] if not cert["usable"]),
        expiring=tuple(expiring_on(host_info)),
        starts_at_boot=host_info["service"].get("enabled", False) and host_info["host"]["data_dir"]["state"] == DATA,
    )


def _file_name(path: str) -> str:
    return path.rpartition("/")[2]


def _certificate_kind(path: str) -> str:
    """Returns a certificate's file name without the extension, or its whole path if that name is no known kind."""
    kind = _file_name(path).rpartition(".")[0]
    if kind in CA_OF:
        return kind
    return path


def _read_intact_chain(is_private: bool, host_name: str, file: str, text: str) -> Chain:
    """Parses the certificates in a host's file, skipping the damaged parts of a CA bundle.

    Raises EtcdError for any other damaged file, and for a bundle without an intact part unless the CAs are private.
    """
    try:
        return read_chain(host_name, file, text)
    except EtcdError:
        intact: Chain = ()
        for block, _ending in certificate_texts(text):
            with contextlib.suppress(EtcdError):
                intact += read_chain(host_name, file, block)
        if file in BUNDLE_OF.values() and (intact or is_private):
            return intact
        raise


def read_chain(host_name: str, file: str, text: str) -> Chain:
    """Parses the certificates in the text of a host's file. Raises EtcdError."""
    try:
        return tuple(to_signed(certificate) for certificate in read_certificates(text.encode("utf-8")))
    except InvalidCertificate as problem:
        message = f"{file} of {host_name}: {problem}"
        raise EtcdError(errors.TLS_ERROR, message, next_step="Provide a file of PEM certificates.") from problem
