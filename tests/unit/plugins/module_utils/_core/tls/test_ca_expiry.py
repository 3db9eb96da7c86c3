# Copyright (c) 2026, the quorum.etcd founders
# GNU General Public License v3.0 or later (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""The certificate plan for private CAs that have expired or were extended."""

from __future__ import annotations

from dataclasses import replace

import pytest
from ansible_collections.quorum.etcd.plugins.module_utils._core.tls.ca_state import CA_OF, CAS, private_cas
from ansible_collections.quorum.etcd.plugins.module_utils._core.tls.certificate_plan import (
    ALL,
    DUE,
    ROTATE_CA,
    HostCertificates,
    RenewalIntent,
)
from ansible_collections.quorum.etcd.plugins.module_utils._core.tls.certificates import plan_certificates
from ansible_collections.quorum.etcd.plugins.module_utils._core.tls.expiry import ExpiringCertificate, expiry_lines
from ansible_collections.quorum.etcd.plugins.module_utils._core.tls.renewal import CA_REPLACED
from ansible_collections.quorum.etcd.plugins.module_utils._core.tls.trust import TRUST_MARK, CertificateIdentity

NOW = 100
OLD, NEW = (CertificateIdentity("ca", "ca", key, public_key=key, not_after=NOW + 1) for key in ("old", "new"))
# A file is a list of these names.
CERTIFICATES = {
    "old": OLD,
    "old-expired": replace(OLD, not_after=NOW),
    "old-extended": replace(OLD, not_after=2 * NOW, signing_key="old"),
    "new": NEW,
    "new-expired": replace(NEW, not_after=NOW),
    "other-subject": replace(OLD, subject="other"),
    "other-identifier": replace(OLD, key="other"),
    "other-key": replace(OLD, public_key="other"),
    "no-ca": replace(OLD, declares_ca=False),
    "leaf-of-old": CertificateIdentity("leaf", "ca", signing_key="old"),
    "leaf-of-new": CertificateIdentity("leaf", "ca", signing_key="new"),
}


def read(_host, _file, text):
    return tuple(replace(CERTIFICATES[name], fingerprint=name) for name in text.split() if name != "damaged")


def cas(current, folder=None, new=None):
    return private_cas({**dict.fromkeys(CAS, current), **{f"{folder}/{name}": new for name in CAS if folder}})


def host(name, ca, leaf="leaf-of-old", **others):
    files = {**{f"{one}.crt": ca.bundle(one) for one in CAS}, **{f"{kind}.crt": leaf for kind in CA_OF}}
    expiring = tuple(
        ExpiringCertificate(name, file, -1, is_ca=True) for file, text in files.items() if "expired" in text
    )
    running = HostCertificates(name, True, ca.trust_mark, files=files, expiring=expiring, starts_at_boot=True)
    return replace(running, **others)


def plan(ca, *hosts, renew=ALL):
    return plan_certificates(ca, hosts, RenewalIntent(renew=renew), read, NOW)


EXPIRED, EXTENDED = cas("old-expired"), cas("old-extended")


@pytest.mark.parametrize("expired", [("ca",), ("peer-ca",), CAS])
def test_only_a_rotation_continues_with_an_expired_ca(expired):
    ca = private_cas({name: "old-expired" if name in expired else "old" for name in CAS})
    refusal = plan(ca, host("n1", ca), renew=DUE)
    assert refusal.code == "unusable_certificate"
    assert tuple(name for name in CAS if f" {name}.crt" in refusal.message) == expired
    for renew in (ALL, ROTATE_CA):
        made = plan(ca, host("n1", ca), renew=renew)
        assert (made.recovery.extend, made.recovery.restart, made.unusable) == (expired, ("n1",), ("n1",))
        assert made.cut_off


@pytest.mark.parametrize(
    ("ca", "leaf", "extended", "restarts"),
    [
        (cas("old-expired", "new-trusted", "new"), "old", ["ca"], True),
        (cas("old-expired", "new-trusted", "new-expired"), "old", ["ca", "new-trusted/ca"], True),
        (cas("old", "new-trusted", "new-expired"), "old", ["new-trusted/ca"], False),
        (cas("old-expired", "new-signing", "new"), "old", [], False),
        (cas("old-expired", "new-signing", "new-expired"), "new", ["new-signing/ca"], True),
        (cas("new-expired", "new-signing", "new-expired"), "new", ["ca", "new-signing/ca"], True),
    ],
)
def test_a_rotation_extends_only_the_cas_that_it_still_needs(ca, leaf, extended, restarts):
    recovery = plan(ca, host("n1", ca, f"leaf-of-{leaf}"), renew=ROTATE_CA).recovery
    assert [path for path in recovery.extend if "peer" not in path] == extended
    assert bool(recovery.restart) == restarts


def test_a_retired_ca_affects_only_the_hosts_with_its_certificates():
    ca = cas("old-expired", "new-signing", "new")
    done, behind = host("n1", ca, "leaf-of-new"), host("n2", ca, due={"peer": CA_REPLACED})
    assert not plan(ca, done, renew=DUE).recovery.causes
    made = plan(ca, done, behind, renew=DUE)
    assert (made.unusable, made.rolling, made.recovery.restart) == (("n2",), (), ())
    assert "n2" in made.recovery.causes[0]


def test_a_resumed_recovery_skips_recovered_and_disabled_members():
    hosts = (
        host("recovered", EXTENDED),
        host("running", EXPIRED),
        host("stopped", EXTENDED, is_running=False),
        host("disabled", EXPIRED, is_running=False, starts_at_boot=False),
    )
    assert plan(EXTENDED, *hosts, renew=DUE).recovery.restart == ("running", "stopped")


@pytest.mark.parametrize(("renew", "started"), [(DUE, ()), (ALL, ("n1",))])
def test_deploy_leaves_a_stopped_cluster_to_the_cluster_plan(renew, started):
    assert plan(EXTENDED, host("n1", EXPIRED, is_running=False), renew=renew).recovery.restart == started


def test_a_wrong_clock_on_one_host_does_not_restart_the_others():
    assert plan(EXPIRED, host("n1", EXPIRED), host("n2", EXPIRED, expiring=())).recovery.restart == ("n1",)


def test_a_ca_that_was_extended_in_time_needs_a_rolling_restart():
    found = host("n1", cas("old"), outdated=(TRUST_MARK,))
    made = plan(EXTENDED, found)
    assert (made.hosts[0].installs_ca, made.outdated(found), made.unusable) == (True, (TRUST_MARK,), ())


@pytest.mark.parametrize("other", ["new", "other-subject", "other-identifier", "other-key", "no-ca", "damaged"])
def test_a_different_ca_is_refused(other):
    assert plan(cas(other), host("n1", EXPIRED)).code == "ca_lost"
    assert plan(EXPIRED, host("n1", cas(other))).code == "ca_lost"


def test_an_expired_ca_is_reported_with_a_next_step():
    assert all("rotate_certificates" in line for line in expiry_lines(host("n1", EXPIRED).expiring))
