# Copyright (c) 2026, the quorum.etcd founders
# GNU General Public License v3.0 or later (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""What adoption derives from another tool's member, and what replacing its unit loses or lists."""

from __future__ import annotations

import pytest
from ansible_collections.quorum.etcd.plugins.module_utils._core.discovery.units import directives_of
from ansible_collections.quorum.etcd.plugins.module_utils._core.role.existing.adopted_variables import adopted_variables
from ansible_collections.quorum.etcd.plugins.module_utils._core.role.existing.adoption import saved_variables
from ansible_collections.quorum.etcd.plugins.module_utils._core.role.existing.takeover import (
    check_losses,
    takeover_notes,
)
from ansible_collections.quorum.etcd.plugins.module_utils._core.role.run import (
    cluster_checks,
    host_prerequisites,
    requests,
)

from tests.support.accepted_codes import all_codes_but
from tests.unit.plugins.module_utils._core.role.instances import cas, instance, pem
from tests.unit.plugins.module_utils._core.role.runs import Run, member, move

UNIT = "[Unit]\nAfter=a.mount\n[Service]\nEnvironment=QUORUM_ETCD_UNIT= GOGC=1\nProtectHome=read-only\nNice=1\n"


def adopted(**fields):
    return adopted_variables(instance(**fields), {"renew_before_days": 30})


def options(text="", variables=None, **fields):
    found = instance(directives=directives_of(text), **fields)
    return Run().discover(found, data_dir="/var/lib/etcd", **(variables or {})).context().options


def test_adoption_keeps_every_flag_without_a_variable_of_its_own():
    flags = {"quota-backend-bytes": "8589934592", "pre-vote": "false", "snapshot-count": "010", "proxy": "off"}
    found = adopted(flags={**flags, "client-cert-auth": "true", "peer-client-cert-auth": "F"})
    assert found["settings"] == {
        "quota-backend-bytes": 8589934592,
        "pre-vote": False,
        "snapshot-count": "010",
        "peer-client-cert-auth": False,
    }
    assert found["certificate_names"] == ["lb"]


def test_adoption_keeps_plaintext_ports_and_the_schedule():
    found = adopted(scheme="http", ports=(4001, 7001), schedule={"backup_schedule": "daily"})
    names = ("tls", "allow_plaintext", "client_port", "settings", "backup_schedule")
    assert [found[name] for name in names] == [False, True, 4001, {}, "daily"]


def test_adoption_keeps_every_directive_and_variable():
    text = (
        "[Unit]\nDescription=x\nAfter=network.target a b\n[Service]\nType=simple\nFuture=1\nIPAddressDeny=a\n"
        "IPAddressDeny=b\n[Install]\nWantedBy=multi-user.target\nAlias=kv.service\n[X-Notes]\nA=1"
    )
    assert adopted(directives=directives_of(text), variables={"A": '1% "b"', "B": "2"})["unit_settings"] == {
        "Future": "1",
        "IPAddressDeny": ["a", "b"],
        "Environment": ['"A=1%% \\"b\\""', "B=2"],
        "Unit": {"After": ["a", "b"]},
        "Install": {"Alias": ["kv.service"]},
    }


@pytest.mark.parametrize(
    ("days", "ca_days", "expected"),
    [(3650, 7300, (3650, 7300, 30)), (40000, 365, (36500, 36500, 30)), (1, 10, (1, 10, 0)), (0, 0, (None, None, 30))],
)
def test_adoption_keeps_the_lifetimes(days, ca_days, expected):
    found = adopted(cas=cas(certificate_days=days, days=ca_days))
    assert tuple(map(found.get, ("certificate_days", "ca_days", "renew_before_days"))) == expected


@pytest.mark.parametrize(
    ("advertised", "listening", "expected"),
    [
        ("http://10.0.0.1:2380", "http://0.0.0.0:2380", "10.0.0.1"),
        (None, "http://10.0.0.1:2380", "10.0.0.1"),
        (None, "http://0.0.0.0:2380", "localhost"),
        (None, None, "localhost"),
    ],
)
def test_adoption_does_not_keep_a_default_peer_url_that_the_configuration_has_left(advertised, listening, expected):
    flags = {"initial-advertise-peer-urls": advertised, "listen-peer-urls": listening}
    assert adopted(scheme="http", flags=flags, peer_urls=["http://localhost:2380"])["peer_urls"] == [
        f"http://{expected}:2380"
    ]


@pytest.mark.parametrize(("size", "explicit", "problems"), [(1, {}, 0), (3, {}, 1), (3, {"peer_urls": []}, 0)])
def test_adoption_updates_the_peer_url_of_a_single_member_or_on_request(size, explicit, problems):
    run = Run("adopt").discover(instance(), **explicit)
    run.plan["members"] = [member(number) for number in range(size)]
    run.moves(move("restart", 1), move("update_peer_urls", 1))
    assert len(list(cluster_checks.check_plan_scope(run.context()))) == problems


@pytest.mark.parametrize(
    ("taken_over", "is_lost"),
    [
        (options("[Unit]\nAfter=network.target a.mount\nDescription=x\n[Service]\nRestart=always\nNice=1"), False),
        (options("[Unit]\nBefore=b", {"unit_settings": {"Unit": {"Before": "c"}}}), True),
        (options("[Service]\nFuture=1"), True),
        (options("[Service]\nProtectHome=yes"), True),
        (options("[Service]\nNice=5", {"unit_settings": {"Nice": 1}}), False),
        (options(variables={"sandbox": False}, drop_in_keys=["SystemCallFilter"]), False),
        (options(drop_in_keys=["SystemCallFilter"]), True),
        ({**options(), "instance": instance(variables={"GOGC": "2"})}, False),
        ({**options(), "instance": instance(variables={"NO_PROXY": "a"})}, True),
        (options(losses=[["a script", "Merge it."]]), True),
        (options(next_settings={**instance()["settings"], "cors": "a"}), True),
        (options(schedule={"backup_schedule": "daily"}), True),
        (options(variables={"backup_schedule": ""}, schedule={"backup_schedule": "daily"}), False),
        (options(flags={"peer-client-cert-file": "/c"}), False),
        (options(variables={"certificates": "host"}, flags={"peer-client-cert-file": "/c"}), True),
    ],
)
def test_what_the_new_unit_lacks_is_refused_unless_it_is_harmless(taken_over, is_lost):
    assert getattr(check_losses(taken_over, UNIT), "code", None) == ("would_drop_settings" if is_lost else None)


@pytest.mark.parametrize(
    ("accept", "codes"),
    [(["would_drop_settings"], set()), (all_codes_but("would_drop_settings"), {"would_drop_settings"})],
)
def test_a_ca_is_dropped_from_the_bundle_only_with_that_consent(accept, codes):
    run = Run(accept=accept).discover(instance(cas=cas(text=pem("A", "B"))))
    run.ca["bundles"] = {"ca": pem("A"), "peer-ca": pem("A")}
    assert {refusal.code for refusal in host_prerequisites.host_preflight(run.context())} == codes


def test_the_plan_lists_what_changes_goes_and_stays():
    fields = {"unused": ["the variable A"], "drop_ins": ["/a.conf"], "enabled": False}
    notes = takeover_notes(options("[Service]\nNice=5\nRestart=always\nProtectHome=read-only", **fields), UNIT)
    assert {"~ Nice=5 -> 1", "- Restart=always", "+ After=a.mount", "- the variable A", "= /a.conf stays"} < set(notes)
    assert "ProtectHome" not in str(notes)
    run = Run()
    run.of["h2"]["options"]["takeover"] = notes
    run.observed("h2")["service"]["dependents"] = ["app.service"]
    first, second, _third = (host["notes"] for host in requests.planned_hosts(run.context()))
    assert (first, second[1:], "app.service" in second[0]) == ([], notes, True)


@pytest.mark.parametrize(
    ("name", "value", "is_refused"),
    [
        ("ETCD_CONFIG_FILE", None, True),
        ("ETCD_LOG_LEVEL", None, True),
        ("ETCD_NAME", None, False),
        ("ETCD_INITIAL_CLUSTER", None, False),
        ("ETCD_UNSUPPORTED_ARCH", "", False),
        ("ETCD_NAME", "n1", False),
        ("ETCD_NAME", "other", True),
    ],
)
def test_a_deployment_is_refused_if_its_settings_would_not_apply(name, value, is_refused):
    own = {"overrides": [["/a.conf", name, value]], "trusted": {}}
    found = [one.code for one in host_prerequisites.host_preflight(Run(own=own).context())]
    assert found == (["settings_overridden"] if is_refused else [])
    assert list(host_prerequisites.host_preflight(Run("restart", own=own).context())) == []


def test_a_value_that_only_half_of_the_hosts_have_is_not_saved_for_the_group():
    run = Run("adopt")
    run.variables["groups"]["etcd"] = ["h1", "h2"]
    for host in ("h1", "h2"):
        run.of[host]["options"]["adopted"] = {"data_dir": {"value": f"/{host}", "is_default": False}}
    assert saved_variables(run.context())["groups"]["etcd"] == {}


def test_adoption_sets_no_port_variable_for_urls_with_several_ports():
    variables = adopted(flags={"advertise-client-urls": "https://10.0.0.1:2379,https://10.0.0.1:4001"})
    assert (variables.get("client_port"), variables["peer_port"]) == (None, 2380)


def test_the_plan_omits_an_unchanged_dependency():
    assert "a.mount" not in str(takeover_notes(options("[Unit]\nAfter=a.mount"), UNIT))
