# Copyright (c) 2026, the quorum.etcd founders
# GNU General Public License v3.0 or later (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Rules for a run without the private CAs' keys: each host keeps the CAs that it trusts, and nothing is signed."""

from __future__ import annotations

import typing as t

from ...records.hosts import Observed
from ...refusals import refusal as codes
from ...refusals import terms
from ...refusals.advice import PLAYBOOK, Text, advise, wording
from ...refusals.refusal import Refusal, refusals_from_problems
from ...tls.ca_state import CaState, private_cas
from ...tls.certificate_plan import ALL, ROTATE_CA, KeylessState
from ...tls.lost_ca import how_to_locate
from ...tls.trust import TRUST_MARK, bundle_digest
from ..run.state import Run


def _ca_state(run: Run) -> CaState:
    return private_cas(run.ca["certificates"], usable=run.ca["usable"])


def cannot_sign(run: Run) -> bool:
    """Returns whether the cluster uses the role's private CAs, and this run cannot sign certificates with them."""
    return run.desired["private_ca"] and not _ca_state(run).can_sign


def lacks_keys(run: Run) -> bool:
    """Returns whether the CA directory lacks the keys for this operation, as it does before the first deployment."""
    if run.desired["renew"] == ROTATE_CA:
        return not _ca_state(run).can_rotate
    return cannot_sign(run)


def keeps_installed_cas(run: Run) -> bool:
    """Returns whether the hosts keep their installed CA bundles, because the CA directory lacks the keys."""
    if not lacks_keys(run):
        return False
    return any(any(installed_bundles(run.of(host), observed)) for host, observed in run.reachable.items())


def installed_bundles(run: Run, observed: Observed) -> list[str]:
    """Returns the contents of the CA bundles that are installed on a host, with an empty string for a missing file."""
    return [observed["contents"].get(path) or "" for path in run.desired["bundle_files"]]


def with_trust(observed: Observed, bundles: t.Sequence[str]) -> Observed:
    """Returns a host's inspection result, updated with the CA bundles that its member is to trust.

    The inspection did not know them yet. A running member counts as outdated if it was started with other bundles.
    """
    if not any(bundles):
        return observed
    host = observed["host"]
    digest = bundle_digest(bundles)
    outdated = [name for name in host["outdated"] if name != TRUST_MARK]
    if host["running"] and observed["service"]["marks"].get(TRUST_MARK) != digest:
        outdated.append(TRUST_MARK)
    return {**observed, "host": {**host, "outdated": outdated}, "trust": {"bundles": list(bundles), "mark": digest}}


def keyless_state(run: Run) -> KeylessState | None:
    """Returns the state of the hosts if they trust CAs whose keys this run lacks, and otherwise None."""
    fields = run.certificate_plan.get("keyless")
    if not fields:
        return None
    return KeylessState(**fields)


def _missing_key_text(run: Run) -> str:
    host = ""
    if run.desired["ca_is_remote"]:
        host = f" on {run.desired['ca_host']}"
    return f"{run.options['ca_dir']}{host} lacks a usable key of a CA that the hosts trust"


def _missing_key_advice(run: Run) -> Text:
    """Returns advice on how to find the CA keys, and on what to do if they are lost."""
    state = keyless_state(run)
    problems = run.ca["problems"] if run.ca["exists"] else []
    found_in = state.found_in if state else ""
    locate = " ".join([*problems, how_to_locate(found_in)])
    if state and state.unsigned and (run.operation.restores or len(state.vacant) == len(run.hosts)):
        # A rotation needs a cluster.
        return (
            f"{locate} If the keys are lost, stop etcd and move {run.desired['pki']} away on every host, and run this "
            "again with an empty CA directory. It then creates new CAs."
        )
    if state and state.vacant:
        return advise(
            "{} If the keys are lost, take {} out of the group, and remove dead members with quorum.etcd.remove. Then "
            "replace the CAs with {}, and add the hosts again.",
            locate,
            ", ".join(state.vacant),
            terms.REPLACE_CAS,
        )
    return advise("{} {}", locate, terms.IF_CAS_ARE_LOST)


def signing_refusal(run: Run, subject: str) -> Refusal:
    """Returns the refusal for a run that lacks the CA keys to sign `subject`, such as "certificates for every host"."""
    return Refusal(
        codes.CA_LOST,
        f"this run must sign {subject}, but {_missing_key_text(run)}",
        _missing_key_advice(run),
        binding=True,
    )


def signing_note(run: Run) -> str:
    """Returns the note that the run continues without the CA keys, with advice on finding or replacing them."""
    advice = wording(_missing_key_advice(run), PLAYBOOK)
    return f"This run signs nothing and changes no CAs, because {_missing_key_text(run)}. {advice}"


def unusable_ca_dir(problems: t.Sequence[str]) -> list[Refusal]:
    """Returns the refusals for the problems that prevent creating CAs in the CA directory."""
    return refusals_from_problems(
        codes.PATH_UNUSABLE, problems, "Set etcd_cluster_ca_dir to a directory that this user may read and write."
    )


def check_signing(run: Run, state: KeylessState) -> t.Iterator[Refusal]:
    """Refuses a run that must sign certificates without the CA keys, unless it can and may replace the lost CAs."""
    renew = run.desired["renew"]
    accept = run.options["accept"]
    if renew == ROTATE_CA and codes.CA_LOST in accept and not state.vacant:
        yield from unusable_ca_dir(run.ca["creation_problems"])
        if state.cut_off and state.is_serving and codes.WOULD_STOP_WRITES not in accept:
            yield _outage_refusal(state)
    elif state.unsigned:
        hosts = ", ".join(f"{name} ({reason})" for name, reason in state.unsigned.items())
        yield signing_refusal(run, f"certificates for {hosts}")
    elif renew in (ALL, ROTATE_CA):
        yield signing_refusal(run, "certificates for every host")


def _outage_refusal(state: KeylessState) -> Refusal:
    """Returns the refusal to replace lost CAs if that needs all members to restart at the same time."""
    names = ", ".join(state.cut_off)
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
