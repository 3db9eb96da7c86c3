# Copyright (c) 2026, the quorum.etcd founders
# GNU General Public License v3.0 or later (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Groups with a past. A CA is a hexadecimal word, and a certificate is the word of its issuer after `by`."""

from ansible_collections.quorum.etcd.plugins.module_utils._core.refusals.refusal import Refusal
from ansible_collections.quorum.etcd.plugins.module_utils._core.role.identity import identity
from ansible_collections.quorum.etcd.plugins.module_utils._core.role.identity.host_history import due_record
from ansible_collections.quorum.etcd.plugins.module_utils._core.tls.trust import CertificateIdentity

from .runs import HOSTS, PKI

OLD, NEW = "01", "02"
# The CA directory and the hosts' bundle and issuer at each stage of a rotation.
STAGES = {
    "before": ({"": OLD}, OLD, OLD),
    "trusted": ({"": OLD, "new-trusted/": NEW}, f"{OLD} {NEW}", OLD),
    "signing": ({"": OLD, "new-signing/": NEW}, f"{OLD} {NEW}", NEW),
    "after": ({"": NEW}, NEW, NEW),
}


def read(_host, _file, text):
    if text.startswith("by "):
        return (CertificateIdentity("member", "CA", signing_key=text[3:], declares_ca=False),)
    return tuple(CertificateIdentity("CA", "CA", key=word, public_key=word) for word in text.split())


def set_directory(run, stage):
    run.ca["certificates"] = {at + name: text for at, text in STAGES[stage][0].items() for name in ("ca", "peer-ca")}


def install(run, stage, hosts=HOSTS):
    _directory, bundle, issuer = STAGES[stage]
    files = {"ca": bundle, "peer-ca": bundle, "server": f"by {issuer}", "peer": f"by {issuer}"}
    for host in hosts:
        run.observed(host)["contents"] = {f"{PKI}/{name}.crt": text for name, text in files.items()}


def record(run, cluster_id="c1"):
    """Ends a run."""
    due = {host: due_record(run.context(host), cluster_id, read) for host in HOSTS}
    for host in filter(due.get, HOSTS):
        run.observed(host)["history"]["record"] = due[host]


def rotate(run, until):
    for stage in list(STAGES)[: list(STAGES).index(until) + 1]:
        set_directory(run, stage)
        record(run)
        install(run, stage)
    return run


def place(run, hosts, cluster_id, name="etcd", running=True, replaced=()):
    """These hosts are members of this cluster."""
    for host in hosts.split():
        run.host(host)["running"] = running
        run.host(host)["data_dir"]["cluster_id"] = cluster_id
        history = run.observed(host)["history"]
        history["record"].update(name=name, cluster_id=cluster_id, replaced_ids=list(replaced))
        history.update(unit_name=name, set_aside_ids=list(replaced))
    return run


def lose_data(run, hosts, unfinished=False):
    for host in hosts.split():
        run.host(host).update(running=False, past={"unfinished": unfinished})
        run.host(host)["data_dir"].update(state="empty", cluster_id=None, member_id=None)
        run.observed(host)["history"].update(set_aside_ids=[], revision=None)
    return run


def without_records(run):
    """As earlier releases leave the hosts."""
    for host in HOSTS:
        run.observed(host)["history"]["record"] = None
    return run


def problems(run):
    context = run.context()
    responses = identity.response_problems(context, context.status)
    return [*identity.host_problems(context), *identity.ca_problems(context, read), *responses]


def refusal(run):
    verdict = identity.verify(run.context(), problems(run))
    return verdict.code if isinstance(verdict, Refusal) else None
