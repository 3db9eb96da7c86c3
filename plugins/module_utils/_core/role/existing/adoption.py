# Copyright (c) 2026, the quorum.etcd founders
# GNU General Public License v3.0 or later (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""The rules of `adopt`: what prevents it, which CAs it imports, and where it saves which variables."""

from __future__ import annotations

import re
import typing as t

from ...discovery.supervisors import SYSTEMD
from ...options.unit_settings import unit_problems
from ...records.discovery import Data, InstanceData
from ...records.options import Adopted, Options
from ...records.steps import CaImport
from ...refusals import refusal as codes
from ...refusals.refusal import Refusal
from ...tls.ca_state import CAS
from ..run.state import Run
from ..tls.host_certificates import HOST, ca_bundle
from .unit_contents import unit_settings_of

_KEEP_CERTIFICATES = "Set etcd_cluster_certificates to host, which keeps the existing certificates."
_TRUST_FLAGS = {"ca": "trusted-ca-file", "peer-ca": "peer-trusted-ca-file"}
_NAME_CHECKS = ("client-cert-allowed-hostname", "peer-cert-allowed-cn", "peer-cert-allowed-hostname")
_PER_MEMBER_VARIABLE = re.compile("member_name|address|certificate_names|.*_urls")
# Something renews a certificate that is valid for at most this many days, and `deploy` may not run often enough.
_SHORT_LIVED_DAYS = 90


def adoption_obstacles(options: Options, has_password: bool) -> t.Iterator[tuple[str, str]]:
    """Yields a cause and a next step for each property of another tool's member that the role cannot reproduce."""
    instance = options["instance"]
    settings = options["instance"]["settings"]
    if instance["supervisor"]["kind"] != SYSTEMD or instance["image"]:
        yield (
            "it is not run by systemd, or runs in a container",
            "docs/guides/adopt.md lists the playbooks that work without adoption.",
        )
    if instance["binary"] != options["desired"]["binary"] and options["install_from"] == "present":
        yield (
            f"it does not run {options['desired']['binary']}",
            "Install the same etcd version under the name etcd, and start the unit with that binary.",
        )
    if "unit_settings" not in options["explicit"]:
        yield from _unit_obstacles(options)
    if "wal-dir" in settings and (instance["shares_wal_parent"] or not settings["wal-dir"].endswith("/wal")):
        yield (
            f"the role cannot keep the WAL in {settings['wal-dir']}",
            "One member at a time, move it to a directory named wal whose parent holds nothing else.",
        )
    for name, value in settings.items():
        if name == "listen-client-http-urls" or (name.startswith("listen-") and re.search("unixs?:", value)):
            yield f"the role cannot reproduce {name}={value}", "Move its clients to a client URL, and remove it."
    if instance["authentication"] and not has_password:
        yield "authentication is enabled", "Set etcd_cluster_root_password, preferably in a vault."
    if options["tls"]:
        yield from _tls_obstacles(options)


def _unit_obstacles(options: Options) -> t.Iterator[tuple[str, str]]:
    """Yields a cause and a next step for each directive of the old systemd unit that the role's unit cannot have."""
    for key, value in unit_settings_of(options["instance"]).items():
        if unit_problems({key: value}):
            yield f"the role's unit cannot have {key}={value}", "Remove that from the unit, and restart it."


def _tls_obstacles(options: Options) -> t.Iterator[tuple[str, str]]:
    """Yields a cause and a next step for each part of the member's TLS setup that the role cannot reproduce."""
    instance = options["instance"]
    for name, ca in instance["cas"].items():
        traffic = "client" if name == "ca" else "peer"
        if not ca["text"]:
            yield (
                f"the role would require certificates for {traffic} connections, which etcd does not require now",
                f"Give every {traffic} a certificate and set {_TRUST_FLAGS[name]} first.",
            )
    if options["desired"]["private_ca"] and "certificates" in options["explicit"]:
        yield from ((cause, _KEEP_CERTIFICATES) for cause in _issuing_obstacles(instance))


def _issuing_obstacles(instance: InstanceData) -> t.Iterator[str]:
    """Yields each reason why the role cannot issue new certificates for another tool's member."""
    for ca in instance["cas"].values():
        if not ca["signs"]:
            yield f"its certificate was not signed by the first CA in {ca['path']}"
    for name in _NAME_CHECKS:
        if name in instance["settings"]:
            yield f"the role's certificates would not pass {name}"


def keeps_certificates(run: Run) -> bool:
    """Returns whether an adoption keeps the certificates on the hosts, because the role cannot issue them."""
    if not run.desired["private_ca"]:
        return False
    if any("certificates" in options["explicit"] for options in run.options_of.values()):
        return False
    for instance in foreign_instances(run).values():
        is_short_lived = any(ca["certificate_days"] <= _SHORT_LIVED_DAYS for ca in instance["cas"].values())
        if is_short_lived or any(_issuing_obstacles(instance)):
            return True
    return bool(_cas_without_key(run))


def _cas_without_key(run: Run) -> list[CaImport]:
    """Returns the CAs to import whose private key is neither on a host nor in the CA directory."""
    return [ca for ca in ca_imports(run) if not ca["key"] and ca["name"] not in run.ca["keys"]]


def foreign_instances(run: Run) -> dict[str, InstanceData]:
    """Returns the selected etcd instance of another tool, for each host that has one."""
    return {host: options["instance"] for host, options in run.options_of.items() if options.get("instance")}


def ca_imports(run: Run) -> list[CaImport]:
    """Returns the CAs that an adoption copies to the CA directory, each from a host that has its key if possible."""
    instances = foreign_instances(run)
    if not (instances and run.desired["private_ca"]) or run.ca["exists"]:
        return []
    imports: list[CaImport] = []
    for name in CAS:
        ca_by_host = {host: instance["cas"][name] for host, instance in instances.items()}
        hosts_with_key = [host for host, ca in ca_by_host.items() if ca["key"]]
        source_hosts = hosts_with_key or list(ca_by_host)
        host = source_hosts[0]
        ca = ca_by_host[host]
        key = "" if name in run.ca["keys"] else ca["key"]
        imports.append({"name": name, "text": ca["text"], "path": ca["path"], "host": host, "key": key})
    return imports


def check_members(run: Run) -> t.Iterator[Refusal]:
    """Refuses an adoption if a host of the group has no etcd that matches the inventory."""
    for host, options in run.options_of.items():
        if not (options["instance"] or options["is_deployed"]):
            yield Refusal(
                codes.NOT_ADOPTABLE,
                f"no etcd instance that matches the inventory was found on {host}",
                "Check the variables that select one, or add the host to the group after the adoption.",
            )


def adoptable_group(run: Run) -> t.Iterator[Refusal]:
    """Refuses an adoption if a host has no member, or if the role lacks a client certificate or the CAs' keys."""
    yield from check_members(run)
    needs_certificate = run.desired["manages_tls"] and any(
        instance["running"] for instance in foreign_instances(run).values()
    )
    all_options = run.options_of.values()
    if needs_certificate and not any(options["is_deployed"] or options["host_client_cert"] for options in all_options):
        yield Refusal(
            codes.NOT_ADOPTABLE,
            "etcd requires a client certificate, and no valid one was found on the hosts",
            "Set etcd_cluster_host_client_cert and etcd_cluster_host_client_key. An expired one is renewed.",
        )
    missing = _cas_without_key(run)
    if missing:
        copies = (f"that of {ca['path']} to {run.options['ca_dir']}/{ca['name']}.key" for ca in missing)
        yield Refusal(
            codes.NOT_ADOPTABLE,
            "no host has the private key of the cluster's CA, which the role needs to issue certificates",
            f"Copy the keys on {run.desired['ca_host']}: {', and '.join(copies)}. Or set etcd_cluster_certificates "
            f"to {HOST}, which keeps the existing certificates.",
        )


def check_trusted_cas(run: Run) -> t.Iterator[Refusal]:
    """Refuses to switch a member to other CA bundle files, as in a takeover, if they lack CAs that it trusts."""
    options = run.options
    desired = run.desired
    instance = options["instance"]
    imports_cas = run.operation.takes_over and desired["private_ca"] and not run.ca["exists"]
    has_member = (instance["running"] or instance["has_keys"]) if instance else options["is_deployed"]
    if not (has_member and options["tls"] and desired["manages_certificates"]) or imports_cas:
        return
    for name, old_bundle in (instance or options["own"])["trusted"].items():
        new_path = desired["tls_settings"][_TRUST_FLAGS[name]]
        if old_bundle["path"] == new_path and (desired["host_certificates"] or not instance):
            continue
        old_cas = _certificates_in(old_bundle["text"])
        new_cas = _certificates_in(ca_bundle(run, name))
        if old_cas and old_cas.isdisjoint(new_cas):
            yield _unrelated_ca_refusal(run, old_bundle["path"])
        elif old_cas - new_cas and codes.WOULD_DROP_SETTINGS not in options["accept"]:
            yield Refusal(
                codes.WOULD_DROP_SETTINGS,
                f"{old_bundle['path']} on {run.host} has CAs that the new bundle {new_path} would lack",
                "Add them to that bundle.",
            )


def _unrelated_ca_refusal(run: Run, path: str) -> Refusal:
    """Returns the refusal for a member whose current bundle at `path` shares no CA with the role's bundle."""
    if run.options["instance"]:
        step = (
            "Run quorum.etcd.adopt, which keeps the CA. If etcd_cluster_ca_dir has the CAs of another cluster, "
            "give this one a unique etcd_cluster_name."
        )
    else:
        step = (
            "Revert etcd_cluster_certificates and the paths, or add that CA to the new bundle. "
            "docs/guides/tls.md has the steps to move to another CA."
        )
    return Refusal(codes.CA_LOST, f"the member on {run.host} trusts {path}, which is not among the role's CAs", step)


def _certificates_in(pem: str) -> set[str]:
    """Returns the Base64 body of each certificate in a PEM bundle, without whitespace."""
    return {"".join(body.split()) for body in re.findall("BEGIN CERTIFICATE-----([^-]*)-", pem)}


def saved_variables(run: Run) -> Data:
    """Returns the group variables and the host variables that an adoption adds to the inventory."""
    adopted_by_host = {host: options["adopted"] for host, options in run.options_of.items()}
    group_variables = _group_variables(list(adopted_by_host.values()))

    def is_inherited(name: str, variable: Adopted) -> bool:
        if name in group_variables:
            return bool(group_variables[name] == variable["value"])
        return variable["is_default"]

    host_variables = {}
    for host, adopted in adopted_by_host.items():
        overrides = {name: variable["value"] for name, variable in adopted.items() if not is_inherited(name, variable)}
        host_variables[host] = _prefixed(overrides)
    return {"groups": {run.options["group"]: _prefixed(group_variables)}, "hosts": host_variables}


def _group_variables(adopted_per_host: t.Sequence[t.Mapping[str, Adopted]]) -> Data:
    """Returns the adopted values that most hosts share, except defaults. As group variables, they reach new hosts."""
    host_count = len(adopted_per_host)
    by_name: dict[str, list[Adopted]] = {}
    for adopted in adopted_per_host:
        for name, variable in adopted.items():
            by_name.setdefault(name, []).append(variable)
    shared: Data = {}
    for name, variables in by_name.items():
        if host_count == 1 and _PER_MEMBER_VARIABLE.fullmatch(name):
            continue
        for variable in variables:
            if not variable["is_default"] and 2 * variables.count(variable) > host_count:
                shared[name] = variable["value"]
                break
    return shared


def _prefixed(variables: Data) -> Data:
    return {f"etcd_cluster_{name}": variables[name] for name in sorted(variables)}
