# Copyright (c) 2026, the quorum.etcd founders
# GNU General Public License v3.0 or later (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Certificate plans at every stage of a CA rotation."""

from __future__ import annotations

import hashlib
from dataclasses import replace
from typing import Any

import pytest
from ansible_collections.quorum.etcd.plugins.module_utils._core.refusals.refusal import Refusal
from ansible_collections.quorum.etcd.plugins.module_utils._core.tls.ca_state import (
    CAS,
    LEAF_FILES,
    SETTLED,
    SIGNING,
    TAKING_OVER,
    TRUSTED,
    CaState,
    given_cas,
    private_cas,
)
from ansible_collections.quorum.etcd.plugins.module_utils._core.tls.certificate_plan import (
    ALL,
    DUE,
    ROTATE_CA,
    CertificatePlan,
    HostCertificates,
    RenewalIntent,
)
from ansible_collections.quorum.etcd.plugins.module_utils._core.tls.certificates import plan_certificates
from ansible_collections.quorum.etcd.plugins.module_utils._core.tls.expiry import ExpiringCertificate
from ansible_collections.quorum.etcd.plugins.module_utils._core.tls.trust import (
    TRUST_MARK,
    CertificateIdentity,
    Chain,
    bundle_digest,
)

from tests.support.next_steps import playbook_step

# A certificate is written `subject<issuer` and a CA `subject<subject`, one per line.
OLD = {"ca": "old<old\n", "peer-ca": "old peers<old peers\n"}
NEW = {"ca": "new<new\n", "peer-ca": "new peers<new peers\n"}
IN_TRUSTED = {f"new-trusted/{name}": text for name, text in NEW.items()}
IN_SIGNING = {f"new-signing/{name}": text for name, text in NEW.items()}

ON_THE_WAY = {
    "no CA yet": {},
    "only the old": OLD,
    "new ones are trusted": {**OLD, **IN_TRUSTED},
    "new ones sign": {**OLD, **IN_SIGNING},
    "one has taken over": {**OLD, **IN_SIGNING, "ca": NEW["ca"]},
    "both have taken over": {**NEW, **IN_SIGNING},
    "one has left the first place": {**NEW, "new-signing/peer-ca": NEW["peer-ca"]},
    "only the new": NEW,
}


def read(_host: str, _file: str, text: str) -> Chain:
    pairs = [line.split("<") for line in text.splitlines() if line]
    return tuple(
        CertificateIdentity(subject, issuer, key=subject, signing_key=issuer, fingerprint=subject)
        for subject, issuer in pairs
    )


def host(ca: CaState, signed_by: dict[str, str] = OLD, name: str = "n1", **others: Any) -> HostCertificates:
    """A running member with the current CA bundles and certificates from these CAs."""
    signers = {"server": signed_by["ca"], "client": signed_by["ca"], "peer": signed_by["peer-ca"]}
    leaves = {f"{kind}.crt": f"{kind} of {name}<{signer.split('<')[0]}\n" for kind, signer in signers.items()}
    bundles = {f"{ca_name}.crt": ca.bundle(ca_name) for ca_name in CAS}
    made = HostCertificates(name, is_running=True, mark=ca.trust_mark, files={**bundles, **leaves})
    return replace(made, **others)


def plan(ca: CaState, *hosts: HostCertificates, **intent: Any) -> CertificatePlan:
    made = plan_certificates(ca, hosts, RenewalIntent(**intent), read)
    assert isinstance(made, CertificatePlan), made
    return made


def refusal(ca: CaState, *hosts: HostCertificates, **intent: Any) -> Refusal:
    made = plan_certificates(ca, hosts, RenewalIntent(**intent), read)
    assert isinstance(made, Refusal), made
    return made


# CAs


@pytest.mark.parametrize(
    ("where", "stage", "trusted", "signers"),
    [
        ("no CA yet", SETTLED, [[], []], ["ca", "peer-ca"]),
        ("only the old", SETTLED, [["old"], ["old peers"]], ["ca", "peer-ca"]),
        ("new ones are trusted", TRUSTED, [["new", "old"], ["new peers", "old peers"]], ["ca", "peer-ca"]),
        (
            "new ones sign",
            SIGNING,
            [["new", "old"], ["new peers", "old peers"]],
            ["new-signing/ca", "new-signing/peer-ca"],
        ),
        ("one has taken over", TAKING_OVER, [["new"], ["new peers", "old peers"]], ["ca", "new-signing/peer-ca"]),
        ("both have taken over", TAKING_OVER, [["new"], ["new peers"]], ["ca", "peer-ca"]),
        ("one has left the first place", TAKING_OVER, [["new"], ["new peers"]], ["ca", "peer-ca"]),
        ("only the new", SETTLED, [["new"], ["new peers"]], ["ca", "peer-ca"]),
    ],
)
def test_files_determine_stage_trust_and_signer(where, stage, trusted, signers):
    found = ON_THE_WAY[where]
    ca = private_cas(found)
    assert ca.stage == stage
    assert [[signed.subject for signed in read("", "", ca.bundle(name))] for name in CAS] == trusted
    assert [ca.signers[name] for name in CAS] == signers
    assert ca.signing == {name: found[path] for name, path in ca.signers.items() if path in found}
    assert len(ca.signing) == (2 if found else 0)


def test_no_member_is_restarted_when_the_new_cas_begin_to_sign():
    assert (
        private_cas(ON_THE_WAY["new ones are trusted"]).trust_mark
        == private_cas(ON_THE_WAY["new ones sign"]).trust_mark
    )
    marks = {private_cas(ON_THE_WAY[where]).trust_mark for where in ("only the old", "new ones sign", "only the new")}
    assert len(marks) == 3


def test_single_ca_file_is_used_verbatim():
    """This avoids restarting members that were started with the plain CA file."""
    ca = private_cas(OLD)
    assert [ca.bundle(name) for name in CAS] == list(OLD.values())
    assert ca.trust_mark == hashlib.sha256("".join(OLD.values()).encode()).hexdigest()[:16]


@pytest.mark.parametrize("found", [{}, {"ca": OLD["ca"]}])
def test_without_both_cas_there_is_nothing_to_trust(found):
    assert not private_cas(found).exists
    assert private_cas(found).trust_mark == ""


def test_given_cas_are_trusted_as_they_are_given():
    ca = given_cas(OLD)
    assert (ca.stage, ca.exists, ca.signers) == (SETTLED, True, {})
    assert ca.trust_mark == private_cas(OLD).trust_mark


# Host plans

AT_REST = private_cas(OLD)
NOTHING = (False, False, True)


@pytest.mark.parametrize(
    ("found", "renew", "gets"),
    [
        (host(AT_REST), DUE, NOTHING),
        (host(AT_REST), ROTATE_CA, NOTHING),
        # A new host.
        (HostCertificates("n1", missing=("server.key", "server.crt")), DUE, (True, True, False)),
        (host(AT_REST, missing=("client.key",)), DUE, (False, True, False)),
        # A rotation renews these anyway, and need not wait for it.
        (host(AT_REST, due={"server": "it expires in 12 days"}), ROTATE_CA, (False, True, True)),
        (host(AT_REST, due={"server": "the CA that signed it has been replaced"}), ROTATE_CA, (False, True, False)),
        (host(AT_REST), ALL, (False, True, True)),
        # The member was started before the files were installed.
        (host(AT_REST, outdated=(TRUST_MARK,)), DUE, (False, False, False)),
        (host(AT_REST, outdated=("ETCD_SNAPSHOT_COUNT",)), DUE, NOTHING),
        (host(AT_REST, files={"peer-ca.crt": OLD["peer-ca"]}), DUE, (True, False, False)),
    ],
)
def test_host_gets_missing_files(found, renew, gets):
    (made,) = plan(AT_REST, found, renew=renew).hosts
    assert (made.installs_ca, made.renews, made.has_arrived) == gets
    assert made.is_due == (made.installs_ca or made.renews)


def test_a_given_certificate_is_installed_only_if_its_ca_is_trusted():
    trusted = host(AT_REST, due={"server": "replaced"}, given={"server.crt": "renewed<old\n"})
    untrusted = replace(trusted, given={"server.crt": "renewed<new\n"})
    assert plan(given_cas(OLD), trusted, is_private=False).due == ("n1",)
    assert refusal(given_cas(OLD), untrusted, is_private=False).code == "untrusted_certificate"


def test_given_certificates_are_not_renewed():
    (made,) = plan(given_cas(OLD), host(AT_REST), is_private=False, renew=ALL).hosts
    assert not made.renews


# Refusals


@pytest.mark.parametrize(
    ("where", "trusts", "lost"),
    [
        ("only the old", None, ""),
        ("only the old", OLD["ca"], ""),
        ("only the old", "other<other\n", "ca.crt"),
        ("no CA yet", OLD["ca"], "ca.crt"),
        ("new ones are trusted", OLD["ca"], ""),
        ("new ones sign", f"{NEW['ca']}\n{OLD['ca']}", ""),
        ("only the new", f"{NEW['ca']}\n{OLD['ca']}", ""),
        ("only the new", OLD["ca"], "ca.crt"),
    ],
)
def test_ca_is_lost_if_a_host_trusts_no_existing_ca(where, trusts, lost):
    found = HostCertificates("n1", files={"ca.crt": trusts} if trusts else {})
    made = plan_certificates(private_cas(ON_THE_WAY[where]), [found], RenewalIntent(), read)
    assert isinstance(made, Refusal) == bool(lost), made
    if lost:
        assert (made.code, lost in made.message, "n1" in made.message) == ("ca_lost", True, True)
        assert "accept=ca_lost" in playbook_step(made)


def test_refusal_names_the_location_of_a_lost_ca():
    found = HostCertificates("n1", files={"ca.crt": OLD["ca"]})
    elsewhere = {"/other": NEW["ca"], "/former": NEW["ca"] + OLD["ca"]}
    made = plan_certificates(private_cas({}, elsewhere), [found], RenewalIntent(), read)
    assert isinstance(made, Refusal)
    assert (made.code, "It is in /former." in playbook_step(made)) == ("ca_lost", True)


def test_a_new_certificate_of_a_ca_that_a_running_member_does_not_trust_yet_is_refused():
    signing = private_cas(ON_THE_WAY["new ones sign"])
    behind = host(AT_REST, name="n2")
    found = refusal(signing, host(signing, due={"server": "the CA that signed it signs no more"}), behind)
    assert found.code == "untrusted_certificate"
    assert "n1" in found.message
    assert "n2" in found.message


def test_no_ca_is_dropped_while_a_certificate_of_it_is_in_use():
    found = refusal(private_cas(NEW), host(private_cas(ON_THE_WAY["new ones sign"]), signed_by=OLD))
    assert found.code == "untrusted_certificate"
    assert "lacks the" in found.message


@pytest.mark.parametrize(
    ("is_running", "mark", "is_refused"),
    [(True, "ours", False), (True, "", True), (True, "other", True), (False, "", False)],
)
def test_bundles_are_in_effect_if_the_member_started_with_them(is_running, mark, is_refused):
    signing = private_cas(ON_THE_WAY["new ones sign"])
    other = host(signing, name="n2", is_running=is_running, mark=signing.trust_mark if mark == "ours" else mark)
    made = plan_certificates(signing, [host(signing, missing=("server.crt",)), other], RenewalIntent(), read)
    assert isinstance(made, Refusal) == is_refused, made


# Renewal order


@pytest.mark.parametrize(
    ("facts", "rolls", "serves_unusable"),
    [
        ({}, True, False),
        ({"is_running": False}, False, False),
        ({"is_running": False, "unusable": ("server",)}, False, False),
        # It may be serving without TLS and has no certificates yet.
        ({"missing": ("peer.key",), "unusable": ("peer",)}, False, False),
        ({"unusable": ("server",)}, False, True),
    ],
)
def test_members_serving_tls_are_renewed_one_at_a_time(facts, rolls, serves_unusable):
    """The other members are already unreachable, so renewing them together is safe."""
    made = plan(AT_REST, host(AT_REST, due={"server": "it expires in 9 days"}, **facts), host(AT_REST, name="n2"))
    assert made.due == ("n1",)
    assert made.rolling == (("n1",) if rolls else ())
    assert made.unusable == (("n1",) if serves_unusable else ())


EXPIRED = {"due": {"server": "it has expired", "peer": "it has expired"}, "unusable": ("server", "peer")}


@pytest.mark.parametrize(
    ("accepted", "unusable", "stopped", "is_cut_off"),
    [(0, 0, 3, False), (3, 0, 0, False), (2, 1, 0, False), (1, 2, 0, True), (0, 1, 0, True), (1, 1, 1, True)],
)
def test_whether_the_cluster_can_be_queried_before_certificates_are_replaced(accepted, unusable, stopped, is_cut_off):
    kinds: list[dict[str, Any]] = [{}] * accepted + [EXPIRED] * unusable + [{"is_running": False}] * stopped
    made = plan(AT_REST, *(host(AT_REST, name=f"n{number}", **facts) for number, facts in enumerate(kinds, start=1)))
    assert bool(made.cut_off) == is_cut_off


def test_the_certificates_that_cut_the_cluster_off_are_named():
    made = plan(AT_REST, host(AT_REST, name="n1", **EXPIRED), host(AT_REST, name="n10", **EXPIRED))
    assert made.cut_off.splitlines()[1:-1] == [
        "    ~ n1   server.crt  it has expired",
        "    ~ n1   peer.crt    it has expired",
        "    ~ n10  server.crt  it has expired",
        "    ~ n10  peer.crt    it has expired",
    ]


def test_unusable_certificate_that_cannot_be_renewed_is_not_listed():
    """The user provides this file and is responsible for renewing it."""
    assert plan(AT_REST, host(AT_REST, unusable=("server",))).unusable == ()


def test_the_files_that_are_renewed_are_named_with_the_reason():
    found = host(AT_REST, due={"client": "it has expired", "server": "there is none"}, missing=("server.crt",))
    (of_host,) = plan(AT_REST, found).hosts
    assert dict(of_host.reasons) == {"server.crt": "it is missing", "client.crt": "it has expired"}


def test_first_certificates_have_no_renewal_reason():
    found = HostCertificates("n1", missing=LEAF_FILES, due={"server": "there is none"})
    (of_host,) = plan(AT_REST, found).hosts
    assert (of_host.renews, dict(of_host.reasons)) == (True, {})


def test_expiring_certificate_warns_unless_renewed():
    expiring = tuple(
        ExpiringCertificate("n1", *one) for one in (("ca.crt", 9, True, "old"), ("server.crt", 9), ("peer.crt", 8))
    )
    found = host(AT_REST, due={"server": "it expires in 9 days"}, expiring=expiring[:2])
    assert plan(AT_REST, found).warnings == (
        (
            "The CA old in ca.crt on n1 expires in 9 days. Run quorum.etcd.rotate_certificates -e "
            "etcd_cluster_rotate_ca=true."
        ),
    )
    given = given_cas(OLD)
    assert plan(given, host(AT_REST, expiring=expiring[2:]), is_private=False).warnings == (
        "The certificate peer.crt on n1 expires in 8 days. Provide a new one.",
    )


EXPIRING_CA = (ExpiringCertificate("n1", "ca.crt", 9, True, "old"),)


@pytest.mark.parametrize(("intent", "count"), [({}, 0), ({"keep_old_ca": True}, 1), ({"pause": True}, 1)])
def test_a_whole_rotation_does_not_warn_of_the_ca_that_it_replaces(intent, count):
    assert len(plan(AT_REST, host(AT_REST, expiring=EXPIRING_CA), renew=ROTATE_CA, **intent).warnings) == count


@pytest.mark.parametrize(("days", "count"), [(365, 0), (9.5, 1)])
def test_a_given_ca_is_reported_only_if_the_new_bundle_also_expires(days, count):
    def read_with_expiry(*file):
        return tuple(replace(signed, not_after=days * 86400) for signed in read(*file))

    given = given_cas({name: text + NEW[name] for name, text in OLD.items()})
    hosts = [host(given_cas(OLD), expiring=EXPIRING_CA)]
    assert len(plan_certificates(given, hosts, RenewalIntent(is_private=False), read_with_expiry).warnings) == count


# Rotation


def arrived(where: str, signed_by: dict[str, str] = OLD) -> tuple[CaState, HostCertificates]:
    ca = private_cas(ON_THE_WAY[where])
    return ca, host(ca, signed_by)


@pytest.mark.parametrize(
    ("where", "signed_by", "options", "steps"),
    [
        ("only the old", OLD, {}, ["created", "both", "renewed by the new", "only the new"]),
        ("only the old", OLD, {"keep_old_ca": True}, ["created", "both", "renewed by the new"]),
        ("new ones are trusted", OLD, {}, ["both", "renewed by the new", "only the new"]),
        ("new ones sign", OLD, {"due": True}, ["certificates of n1", "only the new"]),
        ("new ones sign", NEW, {}, ["only the new"]),
        ("new ones sign", NEW, {"keep_old_ca": True}, []),
        ("only the old", OLD, {"pause": True}, ["created", "both"]),
        ("new ones are trusted", OLD, {"pause": True}, []),
        ("new ones sign", NEW, {"pause": True}, []),
        ("both have taken over", NEW, {}, ["only the new"]),
    ],
)
def test_rotation_describes_its_remaining_steps(where, signed_by, options, steps):
    ca, found = arrived(where, signed_by)
    options = dict(options)
    if options.pop("due", False):
        found = replace(found, due={"server": "the CA that signed it signs no more"})
    text = plan(ca, found, renew=ROTATE_CA, **options).text
    said = text.removesuffix(".").split("; ") if text else []
    assert [step in sentence for step, sentence in zip(steps, said, strict=True)] == [True] * len(steps)


@pytest.mark.parametrize(
    ("where", "options", "restarts"),
    [
        ("only the old", {"renew": ALL}, False),
        ("only the old", {"renew": ROTATE_CA}, True),
        ("new ones are trusted", {"renew": ROTATE_CA}, True),
        ("new ones sign", {"renew": ROTATE_CA}, True),
        ("new ones sign", {"renew": ROTATE_CA, "keep_old_ca": True}, False),
        ("new ones are trusted", {"renew": ROTATE_CA, "pause": True}, False),
        ("both have taken over", {"renew": ROTATE_CA}, True),
    ],
)
def test_restarts_are_known_in_advance(where, options, restarts):
    ca, found = arrived(where, NEW if "taken" in where else OLD)
    assert plan(ca, found, **options).restarts_all is restarts


def test_interrupted_rotation_finishes_before_new_cas_are_created():
    ca = private_cas(NEW)
    made = plan(ca, host(ca, NEW, outdated=(TRUST_MARK,)), renew=ROTATE_CA)
    assert (made.has_arrived, made.restarts_all) == (False, False)
    assert "created" not in made.text
    assert "only the new" in made.text


def test_new_certificates_need_no_restart():
    made = plan(AT_REST, host(AT_REST, outdated=("ETCD_SNAPSHOT_COUNT",)), host(AT_REST, name="n2"), renew=ALL)
    assert made.due == ("n1", "n2")
    assert "without a restart" in made.text
    assert "restarted" not in made.text


def test_other_given_cas_restart_the_members():
    both = given_cas({name: OLD[name] + NEW[name] for name in CAS})
    found = host(AT_REST, outdated=(TRUST_MARK,))
    made = plan(both, found, is_private=False)
    assert made.text.startswith("Members would be restarted")
    (of_host,) = made.hosts
    assert (of_host.installs_ca, of_host.renews) == (True, False)


@pytest.mark.parametrize(
    ("ca", "options", "outdated"),
    [
        (AT_REST, {"renew": ALL}, ()),
        (AT_REST, {"renew": ROTATE_CA}, (TRUST_MARK,)),
        (AT_REST, {"renew": ROTATE_CA, "is_private": False}, (TRUST_MARK, "ETCD_SNAPSHOT_COUNT")),
    ],
    ids=["new certificates alone", "new CAs", "given CAs"],
)
def test_renewal_restarts_members_only_for_changed_cas(ca, options, outdated):
    found = host(ca, outdated=(TRUST_MARK, "ETCD_SNAPSHOT_COUNT"))
    settled = replace(found, outdated=())
    made = plan(ca, settled, **options)
    assert made.outdated(found) == outdated


def test_text_is_empty_if_nothing_is_due():
    assert plan(AT_REST, host(AT_REST)).text == ""


def test_trust_mark_covers_both_bundles_in_order():
    assert bundle_digest(["a", "b"]) != bundle_digest(["b", "a"])
    assert len(bundle_digest(["a", "b"])) == 16
