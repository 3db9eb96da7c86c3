# Copyright (c) 2026, the quorum.etcd founders
# GNU General Public License v3.0 or later (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""The certificate plan without the keys of the private CAs."""

from __future__ import annotations

from dataclasses import replace

import pytest
from ansible_collections.quorum.etcd.plugins.module_utils._core.tls.ca_directory import (
    CaDirectory,
    CaKey,
    creation_problems,
    usable_cas,
)
from ansible_collections.quorum.etcd.plugins.module_utils._core.tls.ca_state import (
    CAS,
    LEAF_FILES,
    given_cas,
    private_cas,
)
from ansible_collections.quorum.etcd.plugins.module_utils._core.tls.certificate_plan import (
    DUE,
    ROTATE_CA,
    HostCertificates,
    RenewalIntent,
)
from ansible_collections.quorum.etcd.plugins.module_utils._core.tls.certificates import plan_certificates
from ansible_collections.quorum.etcd.plugins.module_utils._core.tls.expiry import ExpiringCertificate

from . import test_ca_expiry as named

BEGIN, END = "-----BEGIN CERTIFICATE-----", "-----END CERTIFICATE-----"
ABSENT = private_cas({}, usable=())
EXPIRED = {"unusable": ("peer",), "due": {"peer": "it has expired"}}


def pem(names):
    return "".join(f"{BEGIN} {name} {END}\n" for name in names.split())


def read(name, file, text):
    return named.read(name, file, text.replace(BEGIN, "").replace(END, ""))


def host(name, trusted="old", signer="old", **others):
    return named.host(name, named.cas(pem(trusted)), f"leaf-of-{signer}", **others)


def rotating(folder, usable=CAS, old="old"):
    """The old keys are lost."""
    return replace(named.cas(pem(old), folder, pem("new")), usable=[f"{folder}/{name}" for name in usable])


def plan(ca, *hosts, renew=DUE):
    return plan_certificates(ca, hosts, RenewalIntent(renew=renew), read, named.NOW)


@pytest.mark.parametrize(
    "ca",
    [
        ABSENT,
        private_cas({"ca": pem("old")}, usable=["ca"]),
        replace(named.cas(pem("old-extended")), usable=["peer-ca"]),
        rotating("new-trusted"),
    ],
)
def test_nothing_changes_and_expiry_only_warns(ca):
    made = plan(ca, host("n1", expiring=(ExpiringCertificate("n1", "peer.crt", 3),)), host("n2", "old new"))
    assert ([one.is_due for one in made.hosts], made.keyless.unsigned, len(made.warnings)) == ([False] * 2, {}, 1)


@pytest.mark.parametrize("renew", [DUE, ROTATE_CA])
def test_other_cas_are_refused_even_without_keys(renew):
    assert plan(private_cas({"ca": pem("new")}, usable=()), host("n1"), renew=renew).code == "ca_lost"


def test_a_new_cluster_gets_certificates():
    made = plan(ABSENT, HostCertificates("n1", missing=LEAF_FILES))
    assert (made.due, made.keyless) == (("n1",), None)


def test_hosts_that_need_a_signature():
    hosts = host("n1"), host("n2", **EXPIRED), host("n3", due={"peer": "name"})
    made = plan(replace(ABSENT, elsewhere={"/former": pem("old")}), *hosts, HostCertificates("n4", missing=LEAF_FILES))
    found = made.keyless
    assert (list(found.unsigned), found.cut_off, found.vacant) == (["n2", "n3", "n4"], ["n2"], ["n4"])
    assert (found.is_serving, found.found_in, made.unusable) == (True, "/former", ())


@pytest.mark.parametrize(
    ("first", "second", "signer", "common"),
    [
        ("old new", "old", "old", "old"),
        ("old new", "new old", "new", "old new"),
        ("old new", "new", "new", "new"),
        ("old", "old-extended", "old", "old-extended"),
    ],
)
def test_a_replacement_starts_from_the_cas_that_all_hosts_trust(first, second, signer, common):
    made = plan(ABSENT, host("n1", first, signer), host("n2", second, signer), renew=ROTATE_CA)
    assert (made.keyless.common_cas, made.restarts_all, made.unusable) == (dict.fromkeys(CAS, pem(common)), True, ())


@pytest.mark.parametrize(
    "hosts",
    [
        (host("n1"), host("n2", "old new", "new")),
        (host("n1"), host("n2", "")),
        (host("n1", files={"ca.crt": pem("old")}), host("n2", files={"ca.crt": pem("new")})),
    ],
)
def test_hosts_that_reject_each_other_are_refused(hosts):
    assert plan(ABSENT, *hosts, renew=ROTATE_CA).code == "untrusted_certificate"


def test_the_first_stage_signs_nothing():
    made = plan(rotating("new-trusted"), host("n1", due={"peer": "name"}), renew=ROTATE_CA)
    assert (made.keyless, made.hosts[0].installs_ca, made.due) == (None, True, ())


@pytest.mark.parametrize("folder", ["new-trusted", "new-signing"])
def test_a_rotation_that_loses_a_new_key_begins_again(folder):
    ca = rotating(folder, usable=["ca"])
    assert plan(replace(ca, usable=[*ca.usable, *CAS]), host("n1", "old new"), renew=ROTATE_CA).keyless


@pytest.mark.parametrize(("old", "state"), [("old", EXPIRED), ("old-expired", {})])
def test_members_that_are_cut_off_restart_together_in_every_stage(old, state):
    hosts = host("n1", old, **state), host("n2", old, is_running=False)
    for ca in (ABSENT, rotating("new-trusted", old=old), rotating("new-signing", old=old)):
        recovery = plan(ca, *hosts, renew=ROTATE_CA).recovery
        assert (recovery.restart, recovery.extend) == (("n1", "n2"), ())


def test_members_that_trust_the_new_cas_are_renewed_in_turn():
    made = plan(rotating("new-signing"), host("n1", "new old", due={"peer": "replaced"}), renew=ROTATE_CA)
    assert (made.rolling, made.recovery.restart) == (("n1",), ())


@pytest.mark.parametrize("signer", ["old", "new"])
def test_a_given_certificate_of_another_ca_is_recognized(signer):
    hosts = [host("n1", "old new", given={"server.crt": f"leaf-of-{signer}"})]
    made = plan_certificates(
        given_cas(dict.fromkeys(CAS, pem("old new"))), hosts, RenewalIntent(is_private=False), read
    )
    assert made.switches_ca == (signer == "new")


def test_a_usable_ca_has_a_tested_key_and_a_certificate():
    good, bad = CaKey("", "plain"), CaKey("", "vault", "no password")
    directory = CaDirectory("/ca", keys={"ca": good, "peer-ca": bad, "new-trusted/ca": good})
    assert (usable_cas(directory, named.cas("old")), creation_problems(directory)) == (["ca"], [])
    unable = replace(directory, unable="no package")
    assert (usable_cas(unable, named.cas("old")), creation_problems(unable)) == ([], ["no package"])
