# Copyright (c) 2026, the quorum.etcd founders
# GNU General Public License v3.0 or later (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Which of a host's problems refuses the run, and what may be rendered from its variables."""

from __future__ import annotations

import pytest
from ansible_collections.quorum.etcd.plugins.module_utils._core.options import entry_points, parser
from ansible_collections.quorum.etcd.plugins.module_utils._core.options.controller import Controller
from ansible_collections.quorum.etcd.plugins.module_utils._core.options.play_hosts import PlayHosts
from ansible_collections.quorum.etcd.plugins.module_utils._core.options.variables import with_prefix
from ansible_collections.quorum.etcd.plugins.module_utils._core.role.options.discovered import Discovered
from ansible_collections.quorum.etcd.plugins.module_utils._core.role.options.verification import Inputs, verify_options

from tests.unit.plugins.module_utils._core.role.instances import POD, instance
from tests.unit.plugins.module_utils._core.role.runs import HOSTS, Run

UNIT = "[Service]\nEnvironment=QUORUM_ETCD_UNIT=\nExecStart=/usr/bin/etcd\n"


def verified(entry_point, member=None, in_run=HOSTS, is_reachable=True, password="", given=None, **variables):
    """`member` is another tool's instance on the host. `given` are options as they are after parsing."""
    run = Run(entry_point, **(given or {}))
    if member and entry_point != "main":
        run.discover(member)
    options = run.of["h1"]["options"]
    if entry_point == "adopt":
        options["adopted"] = {"data_dir": {"value": "/var/lib/etcd", "is_default": False}}
    raw = with_prefix(variables)
    parsed = parser.parse(raw, lambda name, _values: raw[name])
    found = {"instances": [member] if member else []} if is_reachable else {}
    discovered = Discovered(found, options["instance"], {}, {}, {}, "", entry_points.scope_of(entry_point, {}))
    controller = Controller("h1", {"all": HOSTS, "etcd": HOSTS}, in_run, str, str, list, list, PlayHosts())
    secrets = {**dict.fromkeys(parser.SECRETS, ""), "etcd_cluster_root_password": password}
    return verify_options(Inputs(options, parsed, secrets, discovered, controller), lambda: UNIT)


@pytest.mark.parametrize(
    ("entry_point", "situation", "code"),
    [
        ("main", {"peer_port": 0}, "invalid_variable"),
        ("main", {"in_run": ["h1"]}, "needs_all_hosts"),
        ("main", {"member": instance()}, "managed_elsewhere"),
        ("main", {"member": instance(), "peer_port": 0}, "invalid_variable"),
        ("adopt", {"member": instance(), "peer_port": 0}, "invalid_variable"),
        # The invalid value may have been discovered, unless it has the wrong type.
        ("adopt", {"member": instance(supervisor=POD), "peer_port": 0}, "not_adoptable"),
        ("adopt", {"member": instance(supervisor=POD), "peer_port": "many"}, "invalid_variable"),
    ],
)
def test_the_refusal_names_the_first_cause(entry_point, situation, code):
    assert verified(entry_point, **situation).code == code


@pytest.mark.parametrize(
    ("entry_point", "situation", "can_render", "problems"),
    [
        ("main", {}, True, 0),
        ("status", {"preset": "fast", "in_run": ["h1"]}, False, 0),
        ("check", {}, True, 0),
        ("check", {"preset": "fast"}, False, 1),
        ("check", {"preset": "fast", "member": instance()}, False, 0),
        ("check", {"is_reachable": False}, False, 0),
    ],
)
def test_templates_are_rendered_only_from_validated_variables(entry_point, situation, can_render, problems):
    result = verified(entry_point, **situation)
    assert (result.can_render, len(result.problems)) == (can_render, problems)


RESTRICTED = {"clients": [{"name": "orders", "prefixes": ["/orders/"]}]}


@pytest.mark.parametrize("entry_point", ["main", "plan", "replace", "migrate_tls"])
def test_prefixes_without_a_root_password_are_refused(entry_point):
    assert verified(entry_point, given=RESTRICTED).code == "prefixes_not_enforced"


@pytest.mark.parametrize(
    ("entry_point", "situation"),
    [
        ("main", {"given": RESTRICTED, "password": "secret"}),
        ("main", {"given": {**RESTRICTED, "accept": ["prefixes_not_enforced"]}}),
        ("main", {"given": {"clients": [{"name": "orders", "prefixes": []}]}}),
        *((other, {"given": RESTRICTED}) for other in ("check", "remove", "recover", "rotate_certificates")),
    ],
)
def test_prefixes_stop_no_other_run(entry_point, situation):
    assert verified(entry_point, **situation).problems == []


def test_only_an_adoption_compares_the_units():
    member = instance(directives=[["Service", "Restart", "no"]], unused=["/etc/default/etcd"])
    assert verified("adopt", member).takeover
    assert not verified("restart", member).takeover


def test_a_warning_about_the_variables_is_passed_on():
    clients = [{"name": "billing", "hosts": "h2", "dest": "/etc/billing", "password": "b1lling"}]
    warnings = verified("main", password="s3cret", clients=clients).warnings
    assert ["billing" in warning for warning in warnings] == [True]


@pytest.mark.parametrize(
    ("entry_point", "forget", "warns"),
    [("restore_keys", "etcd", True), ("restore_keys", "", False), ("restore", "etcd", False)],
)
def test_a_key_restore_reports_the_confirmation_of_a_whole_restore(entry_point, forget, warns):
    warnings = verified(entry_point, forget=forget).warnings
    assert any("etcd_cluster_forget" in warning for warning in warnings) == warns


@pytest.mark.parametrize(
    ("entry_point", "until", "is_refused"),
    [("restore_keys", "", False), ("restore_keys", "end", True), ("restore", "", True), ("status", "", False)],
)
def test_a_revision_is_only_for_selected_keys_without_a_replay(entry_point, until, is_refused):
    result = verified(entry_point, restore_revision=7, restore_until=until)
    assert getattr(result, "code", None) == ("invalid_variable" if is_refused else None)
