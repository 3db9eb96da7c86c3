# Copyright (c) 2026, the quorum.etcd founders
# GNU General Public License v3.0 or later (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""The variable records agree with the role's files, and with the tables that modules use on the hosts."""

from __future__ import annotations

from pathlib import Path

import pytest
from ansible_collections.quorum.etcd.plugins.module_utils._core.config.environment import environment_of
from ansible_collections.quorum.etcd.plugins.module_utils._core.config.flags import FLAGS
from ansible_collections.quorum.etcd.plugins.module_utils._core.config.settings import RESERVED_FLAGS
from ansible_collections.quorum.etcd.plugins.module_utils._core.discovery.instance import urls_of
from ansible_collections.quorum.etcd.plugins.module_utils._core.options import converters, entry_points
from ansible_collections.quorum.etcd.plugins.module_utils._core.options.entry_points import selected_operation
from ansible_collections.quorum.etcd.plugins.module_utils._core.options.variables import PREFIX, RECIPIENTS, VARIABLES
from ansible_collections.quorum.etcd.plugins.module_utils._core.role.run.operations import OPERATIONS
from ansible_collections.quorum.etcd.plugins.module_utils._core.service.preflight import correction_step
from jinja2.nativetypes import NativeEnvironment

from tests.support.fast_yaml import load_yaml
from tools.docs import role_page
from tools.docs.sections import render

ROLE = Path(__file__).resolve().parents[2] / "roles" / "etcd_cluster"
DEFAULTS = load_yaml((ROLE / "defaults" / "main.yml").read_text())
SPECS = load_yaml((ROLE / "meta" / "argument_specs.yml").read_text())["argument_specs"]
OPTIONS = {name: option for spec in SPECS.values() for name, option in spec.get("options", {}).items()}
TYPES = {"str": str, "int": int, "bool": bool, "list": list, "dict": dict, "raw": object}


def test_the_specification_has_exactly_the_declared_variables():
    assert set(OPTIONS) == set(VARIABLES) >= set(DEFAULTS)


def test_no_entry_point_repeats_a_common_variable():
    """ansible-doc would print it for each of them."""
    own = {name for entry_point, spec in SPECS.items() if entry_point != "main" for name in spec.get("options", {})}
    assert own.isdisjoint(SPECS["main"]["options"])


def test_the_readme_is_current():
    expected = render(role_page.PAGE, role_page.sections())
    assert role_page.PAGE.read_text(encoding="utf-8") == expected, "run `make generate`"
    assert "{{" not in expected, "Describe the default in tools/docs/role_page.py."


@pytest.mark.parametrize("name", VARIABLES)
def test_the_specification_agrees_with_the_record(name):
    option, variable = OPTIONS[name], VARIABLES[name]
    assert option["description"]
    assert option["type"] in TYPES
    assert ("elements" in option) == (option["type"] == "list")
    # With no_log, ansible-core 2.18 rejects a !vault value.
    assert "no_log" not in option
    assert variable.secret == ("password" in name or "passphrase" in name)


@pytest.mark.parametrize("name", sorted(set(VARIABLES) - set(DEFAULTS)))
def test_only_required_selecting_and_optional_flag_variables_lack_a_default(name):
    option, variable = OPTIONS[name], VARIABLES[name]
    assert "default" not in option
    is_optional_flag = variable.flag and variable.flag not in RESERVED_FLAGS
    selects_operation = selected_operation("restore", [name]) != "restore"
    assert option.get("required") or is_optional_flag or selects_operation


@pytest.mark.parametrize("name", DEFAULTS)
def test_a_default_is_the_specified_one_and_has_its_type(name):
    default, option = DEFAULTS[name], OPTIONS[name]
    if name == RECIPIENTS:
        assert not converters.is_literal_empty_list(default), "The default would turn encryption off."
        default = NativeEnvironment().from_string(default).render()
    assert option["default"] == default
    assert not option.get("required")
    assert default is None or "{{" in str(default) or isinstance(default, TYPES[option["type"]])


@pytest.mark.parametrize("name", VARIABLES)
def test_a_record_refers_to_declared_variables(name):
    variable, order = VARIABLES[name], [one.name for one in VARIABLES.values()]
    assert set(variable.derived_from) <= set(order[: order.index(variable.name)])
    assert variable.check or not variable.needs_item


@pytest.mark.parametrize("name", [name for name, one in VARIABLES.items() if one.flag])
def test_a_flag_exists_and_hosts_know_the_variable_of_a_reserved_one(name):
    """Modules do not import the records, because a host would compile them for each task."""
    flag = VARIABLES[name].flag
    assert flag in FLAGS
    if flag not in RESERVED_FLAGS:
        assert name not in DEFAULTS, "A default would override the flag in the users' etcd_cluster_settings."
        return
    assert RESERVED_FLAGS[flag].startswith(f"Use {name} instead")
    assert correction_step(environment_of({flag: ""})) == f"Correct {name}."
    if flag.endswith("-urls"):
        assert urls_of({flag: "http://a:1"})[name.removeprefix(PREFIX)] == ["http://a:1"]


@pytest.mark.parametrize("entry_point", [name for name, one in OPERATIONS.items() if one.on_foreign])
def test_each_operation_on_a_foreign_cluster_has_a_scope(entry_point):
    assert "etcd_cluster_group" in entry_points.foreign_scope(entry_point, ()).read
