# Copyright (c) 2026, the quorum.etcd founders
# GNU General Public License v3.0 or later (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Documentation checks that linters lack: examples, return values, action groups, fragments and refusal codes."""

from __future__ import annotations

import re
from pathlib import Path
from typing import Any

import pytest
from ansible_collections.quorum.etcd.plugins.module_utils._client import errors
from ansible_collections.quorum.etcd.plugins.module_utils._core.refusals import refusal

from tests.support.documentation import (
    PRIVATE_PLUGINS,
    action_of,
    argument_spec,
    contradictions,
    defaults_in,
    errors_of_arguments,
    errors_of_result,
    examples_of,
    gaps_in_returns,
    module_files,
    read,
)
from tests.support.fast_yaml import load_yaml

ROOT = Path(__file__).resolve().parents[2]
MODULES = [path.stem for path in module_files()]
GROUP = "group/quorum.etcd.etcd"
# Public error codes (the others of `errors` are turned into refusals or `server_error`).
ERROR_CODES = (
    *(errors.CONNECTION_REFUSED, errors.TIMEOUT, errors.TLS_ERROR, errors.AUTH_REQUIRED, errors.AUTH_FAILED),
    *(errors.PERMISSION_DENIED, errors.NOT_ETCD, errors.TRANSPORT_UNAVAILABLE, errors.SERVER_ERROR),
    *(errors.RESTART_FAILED, errors.PREFLIGHT_FAILED, errors.ROLLED_BACK, errors.ROLLBACK_FAILED),
    *(errors.ROLLBACK_UNSAFE, errors.VERIFICATION_FAILED, errors.CLIENT_FAILED, errors.JOB_FAILED),
)


@pytest.fixture(params=MODULES)
def documented(request):
    return read(request.param)


def runtime():
    return load_yaml((ROOT / "meta" / "runtime.yml").read_text())


def test_the_action_group_holds_every_module_that_connects_in_alphabetical_order():
    connecting = [name for name in MODULES if "quorum.etcd._connection" in read(name).fragments]
    assert connecting
    assert runtime()["action_groups"]["etcd"] == sorted(connecting)


def test_connecting_modules_document_the_action_group(documented):
    fragments = set(documented.fragments)
    assert "quorum.etcd._attributes" in fragments
    assert ("quorum.etcd._connection" in fragments) == ("quorum.etcd._attributes.actiongroup_etcd" in fragments)


def test_every_module_documents_its_attributes(documented):
    attributes = documented.documentation["attributes"]
    assert {name for name in ("check_mode", "diff_mode", "idempotent") if "support" not in attributes[name]} == set()


def test_a_module_is_marked_internal_unless_it_is_listed_for_users(documented):
    page = (ROOT / "docs/reference/plugins.md").read_text()
    assert (f"| `{documented.name}` |" in page) == (not documented.is_internal)
    assert documented.is_internal == ("quorum.etcd._building_block" in documented.fragments)


@pytest.mark.parametrize("name", sorted(PRIVATE_PLUGINS))
def test_a_private_module_is_marked_internal(name):
    assert '\nshort_description: "Internal: ' in (ROOT / f"plugins/modules/{name}.py").read_text()


def comparable(options):
    """Returns the properties of options that the documentation and an argument specification both have."""
    return {
        name: {
            "type": option.get("type", "str"),
            "elements": option.get("elements"),
            "default": option.get("default"),
            "required": option.get("required", False),
            "aliases": sorted(option.get("aliases", ())),
            "choices": sorted(option.get("choices", ())),
            "options": comparable(option.get("suboptions") or option.get("options") or {}),
        }
        for name, option in options.items()
    }


def test_the_documented_options_are_those_of_the_code(documented):
    in_code = argument_spec(documented.name)["argument_spec"]
    assert comparable(documented.documentation.get("options", {})) == comparable(in_code)


def test_every_module_has_version_added(documented):
    assert documented.documentation["version_added"]


def test_only_modules_for_users_have_examples(documented):
    actions = {action_of(task) for task in examples_of(documented)}
    assert (f"quorum.etcd.{documented.name}" in actions) == (not documented.is_internal)


def test_examples_use_fully_qualified_names(documented):
    short = {
        action for task in examples_of(documented) if not re.fullmatch(r"\w+\.\w+\.\w+", action := action_of(task))
    }
    assert not short


def test_examples_pass_the_modules_own_argument_checks(documented):
    found = {}
    for task in examples_of(documented):
        collection, _dot, name = action_of(task).rpartition(".")
        if collection == "quorum.etcd":
            found[task["name"]] = errors_of_arguments(name, task[f"{collection}.{name}"] or {})
    assert {name: problems for name, problems in found.items() if problems} == {}


def test_defaults_in_examples_are_options_of_the_modules(documented):
    for group, defaults in defaults_in(load_yaml(documented.examples)):
        assert group == GROUP
        assert errors_of_arguments(documented.name, defaults, partial=True) == []


def test_returns_are_documented_in_full(documented):
    assert gaps_in_returns(documented.returns, needs_samples=not documented.is_internal) == []


def test_every_option_is_documented_and_the_reverse(documented):
    assert set(documented.documentation["options"]) == set(argument_spec(documented.name)["argument_spec"])


def test_environment_variables_are_documented(documented):
    """Every fallback environment variable is named in its option's description."""
    fallbacks = {
        option: rule["fallback"][1]
        for option, rule in argument_spec(documented.name)["argument_spec"].items()
        if "fallback" in rule
    }
    texts = {option: " ".join(documented.documentation["options"][option]["description"]) for option in fallbacks}
    assert [
        (option, name) for option, names in fallbacks.items() for name in names if f"E({name})" not in texts[option]
    ] == []


def test_referenced_options_and_return_values_exist(documented):
    """Options and return values that descriptions name by O() and RV()."""
    text = str(documented.documentation) + str(documented.returns)
    options = {name.split("=")[0] for name in re.findall(r"\bO\((\w+(?:=[^)]*)?)\)", text)}
    values = set(re.findall(r"\bRV\((?!quorum\.etcd\.)(\w+)(?=[.\[=)])", text))
    assert options - set(documented.documentation["options"]) == set()
    assert values - set(documented.returns) == set()
    for module, value in re.findall(r"\bRV\(quorum\.etcd\.(\w+)#module:(\w+)", text):
        assert value in read(module).returns


def test_refusals_page_has_exactly_one_section_per_public_code():
    headings = re.findall(r"^#+ .*?`(\w+)`", (ROOT / "docs/reference/refusals.md").read_text(), re.MULTILINE)
    assert sorted(headings) == sorted([*refusal.CODES, *ERROR_CODES])


RETURNS: dict[str, dict[str, Any]] = {
    "member": {
        "description": "d",
        "returned": "always",
        "type": "dict",
        "sample": {"id": "8e9e05c52164694d"},
        "contains": {"id": {"description": "d", "type": "str"}},
    },
    "plan": {"description": "d", "returned": "always", "type": "list", "sample": []},
}


@pytest.mark.parametrize(
    ("key", "value", "expected"),
    [
        ("member", {"id": "8e9e05c52164694d"}, []),
        ("member", None, []),
        ("member", {"id": 1}, ["member.id: documented as str, is int"]),
        ("member", {"surprise": 1}, ["member.surprise: returned, not documented"]),
        ("plan", {}, ["plan: documented as list, is dict"]),
        ("quorum", {}, ["quorum: returned, not documented"]),
    ],
)
def test_a_result_that_is_not_as_documented_is_found(key, value, expected):
    assert contradictions(value, RETURNS, key) == expected


@pytest.mark.parametrize(
    ("result", "keys"),
    [
        ({"failed": True, "msg": "invalid option"}, []),
        ({"failed": True, "error": {"code": "timeout"}, "done": [], "waits": []}, []),
        ({"failed": True, "error": {"code": "timeout"}, "surprise": 1}, ["surprise", "done"]),
        ({"changed": False, "done": []}, ["plan"]),
    ],
)
def test_a_result_has_the_promised_keys_and_no_others(result, keys):
    found = [error.partition(":")[0] for error in errors_of_result("etcd_leader", result)]
    assert set(keys) <= set(found) if keys else found == []


def test_gaps_in_the_documentation_of_returns_are_found():
    assert gaps_in_returns(RETURNS) == []
    assert gaps_in_returns({"plan": {"type": "list"}}) == [
        "plan: no description",
        "plan: no returned",
        "plan: no sample",
    ]
    assert gaps_in_returns({"plan": {**RETURNS["plan"], "sample": {}}}) == ["plan: documented as list, is dict"]
