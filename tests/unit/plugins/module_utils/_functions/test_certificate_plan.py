# Copyright (c) 2026, the quorum.etcd founders
# GNU General Public License v3.0 or later (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later

"""The plan for real certificates."""

from __future__ import annotations

import hashlib
import time
from typing import Any

import pytest
import trustme
from ansible_collections.quorum.etcd.plugins.module_utils._client.errors import EtcdError
from ansible_collections.quorum.etcd.plugins.module_utils._core.tls.ca_state import CA_PATHS
from ansible_collections.quorum.etcd.plugins.module_utils._functions.certificate_plan import plan_for_hosts
from ansible_collections.quorum.etcd.plugins.module_utils._operations.cluster.exceptions import Refused


def pem(ca: trustme.CA) -> str:
    return ca.cert_pem.bytes().decode()


def leaf(ca: trustme.CA) -> str:
    return ca.issue_cert("n1").cert_chain_pems[0].bytes().decode()


FILES = [f"{kind}.{suffix}" for kind in ("server", "peer", "client") for suffix in ("key", "crt")]


def found(given: dict[str, str | None] | None = None, **contents: str | None) -> dict[str, Any]:
    """What describe_host returns of a host with these files; `server` stands for server.crt."""
    texts = {f"/pki/{name.replace('_', '-')}.crt": text for name, text in contents.items()}
    return {
        "host": {"name": "n1", "running": False, "outdated": []},
        "service": {"marks": {}},
        "contents": texts,
        "files": dict.fromkeys((f"/pki/{file}" for file in FILES), "checksum"),
        "certificates": [
            {"path": f"/pki/{kind}.crt", "due": "a different certificate was provided", "given": text, "usable": True}
            for kind, text in (given or {}).items()
        ],
        "expiring": [],
    }


def plan(host, ca, **options):
    request = {"ca_certificates": {"ca": ca, "peer-ca": ca}, "hosts": [host], "usable": CA_PATHS, "elsewhere": {}}
    defaults = {"private": True, "renew": "due", "keep_old_ca": False, "pause": False}
    return plan_for_hosts({**request, **defaults, **options}, time.time())


def refusal(host, ca, **options):
    """Returns the code with which the plan is refused, if it is."""
    try:
        plan(host, ca, **options)
    except Refused as refused:
        return refused.refusal.code
    return None


def test_the_plan_reads_real_certificates():
    old, new = trustme.CA(), trustme.CA()
    has = {"server": leaf(old), "ca": pem(old), "peer_ca": None}
    both = plan(found(**has), pem(old) + pem(new), private=False)
    assert both["hosts"] == [{"name": "n1", "installs_ca": True, "renews": False, "due": True}]
    assert not both["has_arrived"]
    assert refusal(found({"server": leaf(new)}, **has), pem(new), private=False) == "untrusted_certificate"
    assert refusal(found({"server": leaf(new)}), pem(new), private=False) is None
    with pytest.raises(EtcdError, match=r"server\.crt of n1"):
        plan(found(server="no certificate"), pem(old))


def test_the_plan_names_what_is_due_and_who_proves_it_one_after_the_other():
    ca = pem(trustme.CA())
    host = found(ca=ca, peer_ca=ca)
    host["host"]["running"] = True
    host["service"]["marks"]["QUORUM_ETCD_TRUST"] = hashlib.sha256((ca + ca).encode()).hexdigest()[:16]
    host["certificates"] = [{"path": "/pki/peer.crt", "due": "it has expired", "given": None, "usable": True}]
    host["expiring"] = [{"path": "/pki/ca.crt", "ca": True, "common_name": "orders ca", "days": 3}]
    run = plan(host, ca)
    assert run["due"] == [{"name": "n1", "file": "peer.crt", "reason": "it has expired"}]
    assert (run["renews"], run["rolling"], run["unusable"]) == (["n1"], ["n1"], [])
    assert run["warnings"][0].startswith("The CA orders ca in ca.crt on n1 expires in 3 days.")
    host["certificates"][0]["usable"] = False
    run = plan(host, ca)
    assert (run["rolling"], run["unusable"]) == ([], ["n1"])


def test_a_chain_leads_over_a_ca_between():
    root = trustme.CA()
    issued = root.create_child_ca().issue_cert("n1")
    chain = "".join(one.bytes().decode() for one in issued.cert_chain_pems)
    assert refusal(found({"server": chain}), pem(root), private=False) is None
    alone = issued.cert_chain_pems[0].bytes().decode()
    assert refusal(found({"server": alone}), pem(root), private=False) == "untrusted_certificate"


def test_private_cas_that_a_host_does_not_know_are_refused():
    ours, other = trustme.CA(), trustme.CA()
    assert refusal(found(ca=pem(ours)), pem(ours)) is None
    assert refusal(found(ca=pem(other)), pem(ours)) == "ca_lost"


def test_the_restarts_of_a_rotation_are_planned_and_no_others():
    ca = pem(trustme.CA())
    host = found(ca=ca, peer_ca=ca)
    host["host"]["outdated"] = ["ETCD_SNAPSHOT_COUNT"]
    assert [one["outdated"] for one in plan(host, ca, renew="all")["planned_hosts"]] == [[]]
    assert [one["outdated"] for one in plan(host, ca, renew="ca")["planned_hosts"]] == [["QUORUM_ETCD_TRUST"]]


@pytest.mark.parametrize("length", [5, 200])
def test_a_damaged_bundle_is_judged_by_its_intact_cas(length):
    ca = pem(trustme.CA())
    damaged = ca[:length]
    assert refusal(found(ca=damaged), ca) == "ca_lost"
    assert refusal(found(ca=ca), damaged, elsewhere={"/former": damaged}) == "ca_lost"
    with pytest.raises(EtcdError) as raised:
        plan(found(), damaged, renew="all")
    assert raised.value.code == "tls_error"
    for private in (True, False):
        assert plan(found(ca=ca + damaged, peer_ca=ca), ca, private=private)["hosts"][0]["installs_ca"]
