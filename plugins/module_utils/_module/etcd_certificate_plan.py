# Copyright (c) 2026, the quorum.etcd founders
# GNU General Public License v3.0 or later (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""etcd_certificate_plan: plans certificate renewals and CA changes."""

from __future__ import annotations

import contextlib
import functools
import time
import typing as t

from .._client import errors
from .._client.errors import EtcdError
from .._core.refusals.refusal import Refusal
from .._core.state.hosts import DATA
from .._core.tls.ca_state import CA_OF, CA_PATHS, LEAF_FILES, given_cas, private_cas
from .._core.tls.certificate_plan import CertificatePlan, HostCertificates, Intent
from .._core.tls.certificates import ROTATE_FIRST, plan_certificates
from .._core.tls.expiry import expiring_on
from .._core.tls.trust import BUNDLE_OF, Chain
from .._formats.pki.pem import certificate_texts
from .._formats.pki.x509 import InvalidCertificate, read_certificates
from .._operations.cluster.exceptions import Refused
from .._operations.host.file_facts import signed
from .results import Result


def plan_for_hosts(params: t.Mapping[str, t.Any], now: float | None = None) -> Result:
    """Returns the certificate plan. Raises Refused, EtcdError."""
    certificates = params["ca_certificates"]
    # Only the role knows which CAs can sign.
    usable = params.get("usable", CA_PATHS)
    ca = private_cas(certificates, params["elsewhere"], usable) if params["private"] else given_cas(certificates)
    hosts = [_host(found) for found in params["hosts"]]
    intent = Intent(params["private"], params["renew"], params["keep_old_ca"], params["pause"])
    plan = plan_certificates(ca, hosts, intent, functools.partial(_read_intact, intent.is_private), now or time.time())
    if isinstance(plan, Refusal):
        raise Refused(plan)
    return {"changed": False, "stage": ca.stage, **_data(plan, hosts, params["hosts"])}


def _data(plan: CertificatePlan, hosts: t.Sequence[HostCertificates], found: t.Sequence[Result]) -> Result:
    return {
        "hosts": [
            {
                "name": host.name,
                "installs_ca": host.installs_ca,
                "renews": host.renews,
                "due": host.is_due,
                "has_arrived": host.has_arrived,
            }
            for host in plan.hosts
        ],
        "renews": list(plan.due),
        "rolling": list(plan.rolling),
        "unusable": list(plan.unusable),
        "cut_off": plan.cut_off,
        "expired_cas": list(plan.recovery.extend),
        "restart_together": list(plan.recovery.restart),
        "ca_problem": " ".join(f"{cause} {ROTATE_FIRST}" for cause in plan.recovery.causes),
        "ca_causes": list(plan.recovery.causes),
        "due": [
            {"name": host.name, "file": file, "reason": reason}
            for host in plan.hosts
            for file, reason in host.reasons.items()
        ],
        **({"keyless": plan.keyless._asdict()} if plan.keyless else {}),
        "warnings": list(plan.warnings),
        "switches_ca": plan.switches_ca,
        "has_arrived": plan.has_arrived,
        "text": plan.text,
        "planned_hosts": [{**one["host"], "outdated": list(plan.outdated(host))} for host, one in zip(hosts, found)],
    }


def _host(found: t.Mapping[str, t.Any]) -> HostCertificates:
    """Parses a result of etcd_host_info. Raises EtcdError for any other input."""
    try:
        contents = {_file(path): text for path, text in found["contents"].items() if text is not None}
        there = {_file(path) for path, checksum in found["files"].items() if checksum is not None}
        return HostCertificates(
            name=found["host"]["name"],
            is_running=found["host"]["running"],
            mark=found["service"]["marks"].get("QUORUM_ETCD_TRUST", ""),
            outdated=tuple(found["host"]["outdated"]),
            files=contents,
            missing=tuple(file for file in LEAF_FILES if file not in there),
            due={_kind(one["path"]): one["due"] for one in found["certificates"] if one["due"]},
            given={_file(one["path"]): one["given"] for one in found["certificates"] if one["given"]},
            unusable=tuple(_kind(one["path"]) for one in found["certificates"] if not one["usable"]),
            expiring=tuple(expiring_on(found)),
            starts_at_boot=found["service"].get("enabled", False) and found["host"]["data_dir"]["state"] == DATA,
        )
    except (AttributeError, KeyError, TypeError) as problem:
        message = f"an item of hosts is not a result of etcd_host_info: {problem!r} is missing or has the wrong type"
        raise EtcdError(errors.SERVER_ERROR, message, next_step="Pass the registered results unchanged.") from problem


def _file(path: str) -> str:
    return path.rpartition("/")[2]


def _kind(path: str) -> str:
    kind = _file(path).rpartition(".")[0]
    return kind if kind in CA_OF else path


def _read_intact(is_private: bool, name: str, file: str, text: str) -> Chain:
    """Like read_chain, but skips the damaged parts of a CA bundle. For private CAs the result may be empty."""
    try:
        return read_chain(name, file, text)
    except EtcdError:
        intact: Chain = ()
        for block, _ending in certificate_texts(text):
            with contextlib.suppress(EtcdError):
                intact += read_chain(name, file, block)
        if file in BUNDLE_OF.values() and (intact or is_private):
            return intact
        raise


def read_chain(name: str, file: str, text: str) -> Chain:
    """The certificates in the text of a host's file. Raises EtcdError."""
    try:
        return tuple(signed(one) for one in read_certificates(text.encode("utf-8")))
    except InvalidCertificate as problem:
        message = f"{file} of {name}: {problem}"
        raise EtcdError(errors.TLS_ERROR, message, next_step="Provide a file of PEM certificates.") from problem
