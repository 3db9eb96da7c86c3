# Copyright (c) 2026, the quorum.etcd founders
# GNU General Public License v3.0 or later (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""A run without the keys of the private CAs: each host keeps the CAs that it trusts, and nothing is signed."""

from __future__ import annotations

import typing as t

from ...records.hosts import Observed
from ...refusals import refusal as codes
from ...refusals import terms
from ...refusals.advice import PLAYBOOK, Text, advise, wording
from ...refusals.refusal import Refusal, from_problems
from ...tls.ca_state import CaState, private_cas
from ...tls.certificate_plan import ALL, ROTATE_CA, Keyless
from ...tls.lost_ca import how_to_locate
from ...tls.trust import TRUST_MARK, bundle_digest
from ..run.state import Run


def _cas(run: Run) -> CaState:
    return private_cas(run.ca["certificates"], usable=run.ca["usable"])


def cannot_sign(run: Run) -> bool:
    return run.desired["private_ca"] and not _cas(run).can_sign


def lacks_keys(run: Run) -> bool:
    """Whether the CA directory lacks the keys for this operation, as it also does before the first deployment."""
    return not _cas(run).can_rotate if run.desired["renew"] == ROTATE_CA else cannot_sign(run)


def keeps_trust(run: Run) -> bool:
    """Whether the hosts' own bundles stand in for the CA directory."""
    return lacks_keys(run) and any(any(own_bundles(run.of(host), one)) for host, one in run.reachable.items())


def own_bundles(run: Run, observed: Observed) -> list[str]:
    return [observed["contents"].get(path) or "" for path in run.desired["bundle_files"]]


def with_trust(observed: Observed, bundles: t.Sequence[str]) -> Observed:
    """The result of an inspection that did not know yet which bundles the member is to trust."""
    if not any(bundles):
        return observed
    host, mark = observed["host"], bundle_digest(bundles)
    outdated = [name for name in host["outdated"] if name != TRUST_MARK]
    outdated += [TRUST_MARK] if host["running"] and observed["service"]["marks"].get(TRUST_MARK) != mark else []
    return {**observed, "host": {**host, "outdated": outdated}, "trust": {"bundles": list(bundles), "mark": mark}}


def keyless(run: Run) -> Keyless | None:
    found = run.certificate_plan.get("keyless")
    return Keyless(**found) if found else None


def _cause(run: Run) -> str:
    host = f" on {run.desired['ca_host']}" if run.desired["ca_is_remote"] else ""
    return f"{run.options['ca_dir']}{host} lacks a usable key of a CA that the hosts trust"


def _ways(run: Run) -> Text:
    """How to get the keys, and how to do without them."""
    found = keyless(run)
    problems = run.ca["problems"] if run.ca["exists"] else []
    locate = " ".join([*problems, how_to_locate(found.found_in if found else "")])
    if found and found.unsigned and (run.operation.restores or len(found.vacant) == len(run.hosts)):
        # A rotation needs a cluster.
        return (
            f"{locate} If the keys are lost, stop etcd and move {run.desired['pki']} away on every host, and run this "
            "again with an empty CA directory. It then creates new CAs."
        )
    if found and found.vacant:
        return advise(
            "{} If the keys are lost, take {} out of the group, and remove dead members with quorum.etcd.remove. Then "
            "replace the CAs with {}, and add the hosts again.",
            locate,
            ", ".join(found.vacant),
            terms.REPLACE_CAS,
        )
    return advise("{} {}", locate, terms.IF_CAS_ARE_LOST)


def signing_refusal(run: Run, subject: str) -> Refusal:
    """`subject` names the certificates."""
    return Refusal(codes.CA_LOST, f"this run must sign {subject}, but {_cause(run)}", _ways(run), binding=True)


def signing_note(run: Run) -> str:
    return f"This run signs nothing and changes no CAs, because {_cause(run)}. {wording(_ways(run), PLAYBOOK)}"


def unusable_ca_dir(problems: t.Sequence[str]) -> list[Refusal]:
    """Why no CAs can be created."""
    return from_problems(codes.PATH_UNUSABLE, problems, "Correct that or etcd_cluster_ca_dir, and run this again.")


def check_signing(run: Run, found: Keyless) -> t.Iterator[Refusal]:
    renew, accept = run.desired["renew"], run.options["accept"]
    if renew == ROTATE_CA and codes.CA_LOST in accept and not found.vacant:
        yield from unusable_ca_dir(run.ca["creation_problems"])
        if found.cut_off and found.is_serving and codes.WOULD_STOP_WRITES not in accept:
            yield _outage(found)
    elif found.unsigned:
        hosts = ", ".join(f"{name} ({reason})" for name, reason in found.unsigned.items())
        yield signing_refusal(run, f"certificates for {hosts}")
    elif renew in (ALL, ROTATE_CA):
        yield signing_refusal(run, "certificates for every host")


def _outage(found: Keyless) -> Refusal:
    names = ", ".join(found.cut_off)
    return Refusal(
        codes.WOULD_STOP_WRITES,
        f"the lost CAs cannot renew the unusable certificates of {names}, so all members would restart at the same "
        "time with new CAs, and clients would fail until they have those",
        advise(
            "To accept that, use {}. If three members remain without {}, you can instead remove them with "
            "quorum.etcd.remove, and add them again after the rotation.",
            terms.accept(f"{codes.CA_LOST},{codes.WOULD_STOP_WRITES}"),
            names,
        ),
    )
