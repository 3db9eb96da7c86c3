# Copyright (c) 2026, the quorum.etcd founders
# GNU General Public License v3.0 or later (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Certificate validation."""

from __future__ import annotations

from dataclasses import replace

import pytest
from ansible_collections.quorum.etcd.plugins.module_utils._core.tls.certificate_problems import (
    CLIENT_AUTH,
    CertificateUse,
    problems_of,
)
from ansible_collections.quorum.etcd.plugins.module_utils._core.tls.renewal import SECONDS_PER_DAY, IssuedCertificate
from ansible_collections.quorum.etcd.plugins.module_utils._core.tls.trust import CertificateIdentity

NOW = 100 * SECONDS_PER_DAY
CA = IssuedCertificate(
    200 * SECONDS_PER_DAY, frozenset(), CertificateIdentity("ca", "ca", "1", "1"), is_ca=True, common_name="a CA"
)
LEAF = IssuedCertificate(
    150 * SECONDS_PER_DAY,
    frozenset({"n1", "10.0.0.1"}),
    CertificateIdentity("leaf", "ca", "2", "1"),
    usages=frozenset({"serverAuth"}),
)
BOTH = replace(LEAF, usages=frozenset({"serverAuth", "clientAuth"}))
USE = CertificateUse("n1.crt", "n1.key", "ca.crt", ("10.0.0.1",))


def days(number):
    return (100 + number) * SECONDS_PER_DAY


@pytest.mark.parametrize("usages", [{"serverAuth", "clientAuth"}, {"anyExtendedKeyUsage"}, None])
def test_valid_certificate_has_no_problems(usages):
    leaf = replace(BOTH, usages=usages and frozenset(usages), common_name="n1")
    assert problems_of(USE, [leaf], [CA], NOW) == ()


@pytest.mark.parametrize(
    ("leaf", "problem"),
    [
        (replace(BOTH, not_after=days(-12)), "expired 12 days ago: renew it"),
        (replace(BOTH, not_after=days(-1)), "expired 1 day ago: renew it"),
        (replace(BOTH, not_after=days(0)), "expired less than a day ago: renew it"),
        (
            replace(BOTH, not_before=days(3)),
            "is not valid until 3 days from now: check the system clock, or reissue it",
        ),
        (
            replace(BOTH, names=frozenset({"n1"})),
            "is not valid for 10.0.0.1 (it covers n1): it must cover every host in the member's URLs",
        ),
        (
            replace(BOTH, names=frozenset()),
            "is not valid for 10.0.0.1 (it covers nothing): it must cover every host in the member's URLs",
        ),
        (LEAF, "does not allow clientAuth (it allows serverAuth): etcd needs serverAuth and clientAuth"),
        (
            replace(LEAF, usages=frozenset()),
            (
                "does not allow serverAuth and clientAuth (it allows neither serverAuth nor clientAuth): etcd needs "
                "serverAuth and clientAuth"
            ),
        ),
        (
            replace(BOTH, signed=CertificateIdentity("leaf", "another", "2", "3")),
            "was not signed by a CA in ca.crt: provide the matching CA bundle",
        ),
    ],
)
def test_problem_messages(leaf, problem):
    assert problems_of(USE, [leaf], [CA], NOW) == (f"n1.crt {problem}",)


def test_all_problems_are_named_at_once():
    leaf = replace(LEAF, not_after=days(-1), names=frozenset())
    assert len(problems_of(USE, [leaf], [replace(CA, is_ca=False)], NOW)) == 4


@pytest.mark.parametrize(
    ("names", "name", "is_covered"),
    [
        ({"*.example.org"}, "N1.example.org", True),
        ({"*.example.org"}, "a.n1.example.org", False),
        ({"*.example.org"}, "example.org", False),
        ({"fd00::1"}, "FD00:0::1", True),
    ],
)
def test_wildcard_matches_one_label_and_addresses_are_compared_by_value(names, name, is_covered):
    found = problems_of(replace(USE, names=(name,)), [replace(BOTH, names=frozenset(names))], [CA], NOW)
    assert (found == ()) is is_covered


def test_client_certificate_must_have_no_common_name_with_authentication():
    use = replace(USE, names=(), usages=(CLIENT_AUTH,))
    leaf = replace(BOTH, common_name="admin")
    assert problems_of(use, [leaf], [CA], NOW) == ()
    assert problems_of(replace(use, is_anonymous=True), [leaf], [CA], NOW) == (
        (
            "n1.crt has the common name admin, which etcd treats as a user name while authentication is enabled: "
            "use a certificate without a common name"
        ),
    )
    assert problems_of(replace(use, is_anonymous=True), [BOTH], [CA], NOW) == ()


@pytest.mark.parametrize("common_name", ["n7", ""])
def test_a_bundle_holds_nothing_but_cas(common_name):
    other = IssuedCertificate(days(5), frozenset(), CertificateIdentity("n7", "ca", "7", "1"), common_name=common_name)
    assert problems_of(USE, [BOTH], [CA, other], NOW) == (
        (
            f"ca.crt holds a certificate that is not a CA ({common_name or 'without a common name'}): it must hold "
            "only CA certificates"
        ),
    )


@pytest.mark.parametrize("times", [{"not_after": days(-1)}, {"not_before": days(1)}])
def test_the_ca_that_signed_must_be_valid_and_the_others_need_not(times):
    invalid = replace(CA, **times)
    assert problems_of(USE, [BOTH], [invalid], NOW) == (
        "ca.crt holds the CA that signed n1.crt, but that CA has expired or is not yet valid",
    )
    assert (
        problems_of(USE, [BOTH], [replace(invalid, signed=CertificateIdentity("old", "old", "9", "9")), CA], NOW) == ()
    )
