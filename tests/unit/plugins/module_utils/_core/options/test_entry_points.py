# Copyright (c) 2026, the quorum.etcd founders
# GNU General Public License v3.0 or later (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Each entry point checks the variables that it uses, against the inventory and the controller's files."""

from __future__ import annotations

from dataclasses import replace

import pytest
from ansible_collections.quorum.etcd.plugins.module_utils._core.options import controller as role_controller
from ansible_collections.quorum.etcd.plugins.module_utils._core.options import entry_points, parser
from ansible_collections.quorum.etcd.plugins.module_utils._core.options.play_hosts import PlayHosts

from tests.support.ansible_playbook import ROOT
from tests.support.fast_yaml import load_yaml

CONTROLLER = role_controller.Controller(
    host="n1",
    groups={"all": ["n1", "n2"], "etcd": ["n1"]},
    hosts_in_run=["n1"],
    find_file=lambda path: "/files/found" if path == "found" else "",
    absolute_path=lambda path: f"/cwd/{path}",
    inventory_dirs=list,
    former_ca_dirs=list,
    play=PlayHosts(),
)
PRIVATE = {"group": "etcd", "tls": "y", "certificates": "private_ca"}
GIVEN = {"tls": "y", "certificates": "Given"}


def inputs(entry_point, variables):
    raw = {f"etcd_cluster_{name}": value for name, value in variables.items()}
    parsed = parser.parse(raw, lambda name, _: raw[name])
    secrets = {name: raw.get(name) for name in parser.SECRETS}
    return entry_points.scope_of(entry_point, parsed.values), parsed, secrets


@pytest.mark.parametrize(
    ("entry_point", "variables", "named"),
    [
        ("main", PRIVATE, ""),
        ("main", {"preset": "fast"}, "preset"),
        ("reboot", {"before_reboot_tasks": "found", "reboot_options": "reboot_timeout=900"}, ""),
        ("reboot", {"after_reboot_tasks": "missing"}, "after_reboot_tasks"),
        ("reboot", {"reboot_options": {"timeout": 900}}, "reboot_options"),
        ("reboot", {"reboot_options": {"reboot_timeout": "15m"}}, "reboot_options"),
        ("status", {"clients": "app"}, ""),
        ("check", {"clients": "app"}, "clients"),
        ("status", {"preset": "fast", "group": "all", "settings": {"name": "a"}}, ""),
        ("status", {"tls": "maybe"}, "tls"),
        ("backup", {"backup_keep": 0}, "backup_keep"),
        ("main", {"upgrade_to": "newest"}, ""),
        ("upgrade", {"upgrade_to": 3.1}, "upgrade_to"),
        ("downgrade", {"downgrade_to": "", "downgrade_cancel": "y"}, ""),
        ("downgrade", {"downgrade_to": "", "downgrade_cancel": "n"}, "downgrade_to"),
        ("main", {"group": "other"}, "etcd_cluster_group"),
        ("main", {**PRIVATE, "ca_host": "n9"}, "ca_host"),
        ("main", {**PRIVATE, "ca_dir": ""}, "ca_dir"),
        ("main", {**PRIVATE, "ca_passphrase": "short"}, "ca_passphrase"),
        ("main", {**GIVEN, "ca_cert": "found", "peer_key": "missing"}, "peer_key"),
        ("main", {"install_from": "archive", "archive": "missing"}, "etcd_cluster_archive"),
        ("main", {"install_from": "archive", "archive": "https://example.org/etcd"}, ""),
    ],
)
def test_problems(entry_point, variables, named):
    found = entry_points.problems(*inputs(entry_point, variables), {}, CONTROLLER)
    assert [named in problem for problem in found] == ([True] if named else [])


def test_a_missing_ca_dir_names_the_inventories_and_the_existing_cas():
    controller = replace(CONTROLLER, inventory_dirs=lambda: ["/a", "/b"], former_ca_dirs=lambda: ["/old"])
    (problem,) = entry_points.problems(*inputs("main", {**PRIVATE, "ca_dir": ""}), {}, controller)
    assert all(path in problem for path in ("/a", "/b", "/old"))


@pytest.mark.parametrize("number", [8, 1.1, True])
@pytest.mark.parametrize("name", ["name", "service", "member_name", "ca_passphrase"])
def test_a_number_cannot_stand_for_a_name_or_a_secret(name, number):
    (problem,) = entry_points.problems(*inputs("main", {name: number}), {}, CONTROLLER)
    assert problem.split()[0] == f"etcd_cluster_{name}"


@pytest.mark.parametrize(
    ("entry_point", "password", "count"), [("main", "s3cret", 1), ("main", "", 0), ("status", "s3cret", 0)]
)
def test_a_client_without_prefixes_gets_a_warning_only_if_authentication_is_deployed(entry_point, password, count):
    variables = {"root_password": password, "clients": [{"name": "billing", "hosts": "n2", "dest": "/etc/billing"}]}
    warnings = entry_points.warnings(*inputs(entry_point, variables))
    assert ["billing" in warning for warning in warnings] == [True] * count


def test_paths_on_the_controller_become_absolute():
    _, parsed, _ = inputs("main", {**GIVEN, "ca_cert": "found", "restore_from": "a.db", "backup_dir": ""})
    assert role_controller.absolute_paths(parsed.values, CONTROLLER) == {
        "etcd_cluster_ca_cert": "/files/found",
        "etcd_cluster_restore_from": "/cwd/a.db",
    }


@pytest.mark.parametrize(("password", "count"), [("", 0), ("root-secret", 2)])
def test_clients_must_work_with_authentication_only_if_it_is_enabled(password, count):
    listed = [
        {"name": "api", "type": "kube-apiserver", "hosts": "n2", "dest": "/etc/api", "prefixes": "/registry/"},
        {"name": "db", "type": "patroni", "hosts": "n2", "dest": "/etc/db"},
    ]
    given = inputs("main", {"clients": listed, "tls": True, "root_password": password})
    assert len(entry_points.problems(*given, {"name": "n1"}, CONTROLLER)) == count


@pytest.mark.parametrize("change", [{}, {"previous_root_password": "old-secret"}, {"accept": "root_password_lost"}])
def test_only_a_new_root_password_must_fit_bcrypt(change):
    given = inputs("main", {"root_password": "é" * 37, **change})
    assert len(entry_points.problems(*given, {}, CONTROLLER)) == len(change)


@pytest.mark.parametrize(("group", "codes"), [("etcd", []), ("all", ["needs_all_hosts"])])
def test_a_run_needs_the_whole_group(group, codes):
    assert [one.code for one in role_controller.absent_host_refusals(group, CONTROLLER)] == codes


def test_each_required_variable_of_the_argument_specs_is_asked_for():
    specs = load_yaml((ROOT / "roles/etcd_cluster/meta/argument_specs.yml").read_text())["argument_specs"]
    for entry_point, spec in specs.items():
        required = [name for name, option in spec.get("options", {}).items() if option.get("required")]
        refusal = entry_points.check_required_variable(entry_point, parser.Parsed())
        assert (refusal.message.split()[:1] if refusal else []) == required
        for value in ("n1", ["invalid"]):
            given = parser.parse(required, lambda _name, _values, value=value: value)
            assert not entry_points.check_required_variable(entry_point, given)


@pytest.mark.parametrize(
    ("entry_point", "variable", "operation"),
    [
        ("restore", "restore_keys", "restore_keys"),
        ("restore", "restore_from", "restore"),
        ("recover", "restore_keys", "recover"),
        ("main", "restore_keys", "main"),
    ],
)
def test_a_selection_of_keys_changes_only_what_restore_does(entry_point, variable, operation):
    assert entry_points.selected_operation(entry_point, {parser.PREFIX + variable: None}) == operation


def test_a_key_restore_checks_its_selection_on_any_cluster_and_needs_not_all_hosts():
    for scope in (entry_points.scope_of("restore_keys", {}), entry_points.foreign_scope("restore_keys", ())):
        assert ("etcd_cluster_restore_keys" in scope.checked, scope.needs_all_hosts) == (True, False)


def test_the_options_have_the_valid_variables_without_their_prefix():
    _scope, parsed, _secrets = inputs("main", {"tls": "y", "peer_port": "many"})
    assert parsed.variables == {"tls": True}
