# Copyright (c) 2026, the quorum.etcd founders
# GNU General Public License v3.0 or later (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""The definitions in extensions/awx are valid for AWX and match the collection.

Each schema mirrors AWX's validation and cites its source.
"""

from __future__ import annotations

from pathlib import Path
from typing import Any

import jsonschema  # type: ignore[import-untyped]
import pytest
from ansible_collections.quorum.etcd.plugins.module_utils._module.arguments import CONNECTION
from jinja2 import StrictUndefined
from jinja2.sandbox import ImmutableSandboxedEnvironment

from tests.support.fast_yaml import load_yaml

ROOT = Path(__file__).resolve().parents[2]
AWX = ROOT / "extensions" / "awx"
SPECS = load_yaml((ROOT / "roles" / "etcd_cluster" / "meta" / "argument_specs.yml").read_text())["argument_specs"]
SURVEYS = {path.stem: load_yaml(path.read_text()) for path in sorted((AWX / "surveys").glob("*.yml"))}
CREDENTIAL_TYPE = load_yaml((AWX / "credential_type.yml").read_text())
NODES = load_yaml((AWX / "workflow_nodes.yml").read_text())
(SET_UP,) = load_yaml((AWX / "set_up.yml").read_text())

VARIABLE = "^[a-zA-Z_]+[a-zA-Z0-9_]*$"
# awx/main/fields.py, CredentialTypeInputField.schema, and the checks of its `validate`: a boolean cannot be secret.
INPUTS: dict[str, Any] = {
    "type": "object",
    "additionalProperties": False,
    "properties": {
        "required": {"type": "array", "items": {"type": "string"}},
        "fields": {
            "type": "array",
            "items": {
                "type": "object",
                "additionalProperties": False,
                "required": ["id", "label"],
                "properties": {
                    "id": {"type": "string", "pattern": VARIABLE, "not": {"enum": ["tower", "awx"]}},
                    "label": {"type": "string"},
                    "help_text": {"type": "string"},
                    "type": {"const": "string"},
                    "multiline": {"type": "boolean"},
                    "secret": {"type": "boolean"},
                },
            },
        },
    },
}
# awx/main/fields.py, CredentialTypeInjectorField.schema and validate_env_var_allowed.
INJECTORS: dict[str, Any] = {
    "type": "object",
    "additionalProperties": False,
    "properties": {
        "file": {
            "type": "object",
            "additionalProperties": False,
            "patternProperties": {r"^template\.[a-zA-Z_]+[a-zA-Z0-9_]*$": {"type": "string"}},
        },
        "env": {
            "type": "object",
            "additionalProperties": False,
            "patternProperties": {
                "^(?!ANSIBLE_)[a-zA-Z_]+[a-zA-Z0-9_]*$": {"type": "string", "pattern": "^[\x00-\x7f]*$"}
            },
        },
    },
}
# awx/api/views/__init__.py, JobTemplateSurveySpec._validate_spec_data.
TEXT: dict[str, Any] = {"properties": {"type": {"const": "text"}, "default": {"type": "string"}}}
CHOICE: dict[str, Any] = {
    "properties": {
        "type": {"const": "multiplechoice"},
        "choices": {"type": "array", "items": {"type": "string"}, "minItems": 1},
        "default": {"type": "string"},
    },
    "required": ["choices"],
}
SURVEY: dict[str, Any] = {
    "type": "object",
    "required": ["name", "description", "spec"],
    "properties": {
        "name": {"type": "string"},
        "description": {"type": "string"},
        "spec": {
            "type": "array",
            "minItems": 1,
            "items": {
                "type": "object",
                "required": ["type", "question_name", "variable", "required"],
                "properties": {
                    "question_name": {"type": "string"},
                    "variable": {"type": "string"},
                    "required": {"type": "boolean"},
                },
                "oneOf": [TEXT, CHOICE],
            },
        },
    },
}


def test_awx_accepts_the_credential_type():
    # awx/api/serializers.py, CredentialTypeSerializer: the only kinds allowed for custom types.
    assert CREDENTIAL_TYPE["kind"] in ("cloud", "net")
    jsonschema.validate(CREDENTIAL_TYPE["inputs"], INPUTS)
    jsonschema.validate(CREDENTIAL_TYPE["injectors"], INJECTORS)


def test_injectors_use_only_declared_fields_and_files():
    """Mirrors CredentialTypeInjectorField.validate."""
    injectors = CREDENTIAL_TYPE["injectors"]
    fields = {field["id"]: "example" for field in CREDENTIAL_TYPE["inputs"]["fields"]}
    files = {name.partition(".")[2]: "example" for name in injectors["file"]}
    templates = ImmutableSandboxedEnvironment(undefined=StrictUndefined)
    for template in [*injectors["file"].values(), *injectors["env"].values()]:
        assert templates.from_string(template).render(fields, tower={"filename": files}) == "example"


def test_injected_variables_match_the_module_fallbacks():
    read = {name for option in CONNECTION.values() for name in option.get("fallback", (None, []))[1]}
    assert set(CREDENTIAL_TYPE["injectors"]["env"]) == {name for name in read if not name.endswith("_TIMEOUT")}


def test_credential_fields_and_secrets_match_the_module_options():
    fields = {field["id"]: field.get("secret", False) for field in CREDENTIAL_TYPE["inputs"]["fields"]}
    assert fields.keys() <= CONNECTION.keys()
    # An option has the path of the key, a field the key itself.
    secret = {name for name in fields if CONNECTION[name].get("no_log")} | {"client_key"}
    assert {name for name, is_secret in fields.items() if is_secret} == secret


@pytest.mark.parametrize("playbook", SURVEYS)
def test_awx_accepts_the_survey(playbook):
    jsonschema.validate(SURVEYS[playbook], SURVEY)
    variables = [question["variable"] for question in SURVEYS[playbook]["spec"]]
    assert len(set(variables)) == len(variables)
    assert all(
        question.get("default", "") in ("", *question.get("choices", ())) for question in SURVEYS[playbook]["spec"]
    )


@pytest.mark.parametrize("playbook", SURVEYS)
def test_survey_matches_its_playbook_options(playbook):
    options = SPECS["main"]["options"] | SPECS[playbook].get("options", {})
    asked = {question["variable"]: question for question in SURVEYS[playbook]["spec"]}
    assert asked.keys() <= options.keys()
    assert {name for name, option in options.items() if option.get("required")} <= asked.keys()
    for name, question in asked.items():
        if options[name]["type"] == "bool":
            assert set(question["choices"]) == {"false", "true"}
            assert question["default"] == str(options[name]["default"]).lower()


def test_set_up_makes_a_workflow_of_every_survey_and_its_playbooks_exist():
    assert sorted(SET_UP["vars"]["playbooks"]) == sorted(SURVEYS)
    assert {name for name in SURVEYS if not (ROOT / "playbooks" / f"{name}.yml").is_file()} == set()


def test_workflow_order_is_plan_approve_apply():
    nodes = {node["identifier"]: node for node in NODES}
    nexts = {name: node.get("related", {}) for name, node in nodes.items()}
    assert nexts == {
        "plan": {"success_nodes": [{"identifier": "approve"}]},
        "approve": {"success_nodes": [{"identifier": "apply"}]},
        "apply": {},
    }
    kinds = {name: (node["unified_job_template"]["type"], node.get("job_type")) for name, node in nodes.items()}
    assert kinds == {
        "plan": ("job_template", "check"),
        "approve": ("workflow_approval", None),
        "apply": ("job_template", "run"),
    }
    assert nodes["plan"]["unified_job_template"] == nodes["apply"]["unified_job_template"]


def test_job_templates_default_to_check_mode_and_allow_an_override():
    """AWX refuses a node with a job type if the job template does not ask for one."""
    (template,) = [task["awx.awx.job_template"] for task in SET_UP["tasks"] if "awx.awx.job_template" in task]
    assert template["ask_job_type_on_launch"] is True
    assert template["job_type"] == "check"


def test_the_guide_names_a_workflow_that_exists():
    guide = (ROOT / "docs/integrations/events.md").read_text()
    assert f"name: {SURVEYS['replace']['name']}\n" in guide
