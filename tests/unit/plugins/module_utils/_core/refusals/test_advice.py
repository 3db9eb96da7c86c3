# Copyright (c) 2026, the quorum.etcd founders
# GNU General Public License v3.0 or later (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Advice has one wording for each context, and names only what exists in that context."""

from __future__ import annotations

import ast
import re
from pathlib import Path

import pytest
from ansible_collections.quorum.etcd.plugins.module_utils._core.member.plan_warnings import unlisted_warning
from ansible_collections.quorum.etcd.plugins.module_utils._core.options.parser import SECRETS, TYPES
from ansible_collections.quorum.etcd.plugins.module_utils._core.output.lines import wrap
from ansible_collections.quorum.etcd.plugins.module_utils._core.refusals import advice, terms
from ansible_collections.quorum.etcd.plugins.module_utils._core.refusals.advice import (
    Advice,
    advise,
    join_advice,
    render_advice,
)
from ansible_collections.quorum.etcd.plugins.module_utils._core.role.run.operations import OPERATIONS
from ansible_collections.quorum.etcd.plugins.module_utils._core.role.run.state import is_foreign
from ansible_collections.quorum.etcd.plugins.module_utils._core.state.model import Member

from tests.support.next_steps import arguments_in

ROOT = Path(__file__).resolve().parents[6]
SOURCE = ROOT / "plugins" / "module_utils"
PLAYBOOKS = {path.stem for path in (ROOT / "playbooks").glob("*.yml")}
DOCUMENTATION = "".join(
    path.read_text() for kind in ("modules", "doc_fragments") for path in (ROOT / "plugins" / kind).glob("*.py")
)
OPTIONS = set(re.findall(r"(?m)^  (\w+):$", DOCUMENTATION))

# Code that only the role runs, on the clusters that it manages.
ROLE_ONLY = re.compile(
    r"_core/(role|archive|options|config|discovery|service|tls)/|_operations/(archive|service|tls|clients)/|/member_\w+\.py"
    r"|client_files|ca_files|_functions/release_archive|image_binary|job_status|health/unattended"
    r"|diagnosis/(certificates|manual|outage|rejoin|repairs)|backup/point_in_time|keys/(restore|kubernetes/collector)"
)
# Definitions that no module reaches. Their files are still checked in the other contexts.
NOT_IN_MODULES = {
    "check_unique_identities",
    "plan_password_reset",
    "_data_lost_after_restore",
    "_no_survivor",
    "_refuse_run_in_progress",
    "UPGRADE_TARGET",
}
# Code that validates a module's options, or that the role never reaches.
MODULE_ONLY = re.compile(
    r"_core/access/|member/local_data|_module/|_functions/(etcd_user|identity_options)|lease_renewal"
    r"|_client/\w+/(addresses|grpc_tls|transport_grpc|gateway_errors)"
)
# Planners of operations that another tool's cluster refuses at once, and advice that empties the hosts first.
# Only a binary that the role has installed is installed again by `deploy`.
MANAGED_ONLY = re.compile(
    r"_core/rollout/(upgrade|downgrade|rolling)|upgrade_checks|refusals/duplicates|diagnosis/binaries"
)

ROLE_VARIABLE = re.compile(r"\betcd_cluster_(?!info\b)\w+")
MODULE_OPTION = re.compile(
    r"\bstate: |\baccept: |(?<![\w-])(request_timeout|wait_timeout|ca_cert|client_cert|client_key|validate_certs"
    r"|peer_urls|member_id|username|data_dir|wal_dir|max_size|skip_hash_check|database_only)\b|\b(force|learner): "
)
ON_FOREIGN = {name for name, operation in OPERATIONS.items() if operation.on_foreign}
MANAGING_PLAYBOOK = re.compile(rf"quorum\.etcd\.({'|'.join(sorted(PLAYBOOKS - ON_FOREIGN))})\b")


def called(node):
    return getattr(node.func, "attr", getattr(node.func, "id", "")) if isinstance(node, ast.Call) else ""


def contexts_of(node, outer):
    """The contexts in which a node is used, given those of the code around it."""
    name = ast.unparse(node.targets[0]) if isinstance(node, ast.Assign) else getattr(node, "name", "")
    return [one for one in outer if one != advice.MODULE] if name in NOT_IN_MODULES else outer


def texts_in(node, constants, contexts=advice.CONTEXTS):
    """Each sentence or command in the code, with the contexts in which it is shown."""
    if isinstance(node, ast.Expr) and isinstance(node.value, ast.Constant):
        return
    contexts = contexts_of(node, contexts)
    if called(node) == "Advice":
        given = {**dict(zip(advice.CONTEXTS, node.args)), **{one.arg: one.value for one in node.keywords}}
        source = None
        for context in advice.CONTEXTS:
            source = given.get(context, source)
            yield from texts_in(source, constants, [context] if context in contexts else [])
    elif called(node) == "unless_managed_elsewhere":
        yield from texts_in(node.args[0], constants, [one for one in contexts if one != advice.FOREIGN])
    elif called(node) == "playbook" and isinstance(node.args[0], ast.Constant):
        yield f"quorum.etcd.{node.args[0].value}", contexts
    elif isinstance(node, ast.Constant):
        yield from [(node.value, contexts)] if isinstance(node.value, str) and " " in node.value else ()
    elif isinstance(node, ast.Name) and node.id.startswith("_") and node.id in constants:
        yield from texts_in(constants[node.id], constants, contexts)
    elif not (isinstance(node, ast.Assign) and node.value in constants.values()):
        for child in ast.iter_child_nodes(node):
            yield from texts_in(child, constants, contexts)


def private_constants(tree):
    """The values of a file's private constants. Each counts where it is used."""
    assignments = (one for one in tree.body if isinstance(one, ast.Assign) and isinstance(one.targets[0], ast.Name))
    return {one.targets[0].id: one.value for one in assignments if one.targets[0].id.startswith("_")}


@pytest.fixture(scope="module")
def trees():
    """The parsed source files. Parsing them on import would delay every pytest process by seconds."""
    return {str(path.relative_to(SOURCE)): ast.parse(path.read_text()) for path in sorted(SOURCE.rglob("*.py"))}


@pytest.fixture(scope="module")
def calls(trees):
    return [node for tree in trees.values() for node in ast.walk(tree) if called(node)]


@pytest.fixture(scope="module")
def texts(trees):
    return [(name, *one) for name, tree in trees.items() for one in texts_in(tree, private_constants(tree))]


def found(texts, pattern, context, *exempt):
    return sorted(
        {
            f"{name}: {text}"
            for name, text, contexts in texts
            if context in contexts and pattern.search(text) and not any(one.search(name) for one in exempt)
        }
    )


def test_modules_name_no_role_variable(texts):
    assert found(texts, ROLE_VARIABLE, advice.MODULE, ROLE_ONLY) == []


@pytest.mark.parametrize("context", [advice.PLAYBOOK, advice.FOREIGN])
def test_playbooks_name_no_module_option(texts, context):
    assert found(texts, MODULE_OPTION, context, ROLE_ONLY, MODULE_ONLY) == []


def test_foreign_clusters_get_no_playbook_that_refuses_them(texts):
    assert found(texts, MANAGING_PLAYBOOK, advice.FOREIGN, ROLE_ONLY, MODULE_ONLY, MANAGED_ONLY) == []


def test_the_scan_sees_the_wording_of_each_context(texts):
    assert found(texts, ROLE_VARIABLE, advice.PLAYBOOK, ROLE_ONLY)
    assert found(texts, MODULE_OPTION, advice.MODULE, ROLE_ONLY, MODULE_ONLY)
    assert found(texts, MANAGING_PLAYBOOK, advice.PLAYBOOK, ROLE_ONLY, MODULE_ONLY, MANAGED_ONLY)


def literal_calls(calls, *names):
    return [one for one in calls if called(one) in names and one.args and isinstance(one.args[0], ast.Constant)]


def function_parameters(trees):
    """The parameters of the functions that modules and steps call."""
    nodes = [node for name, tree in trees.items() if name.startswith("_functions/") for node in tree.body]
    functions = [node for node in nodes if isinstance(node, ast.FunctionDef) and not node.name.startswith("_")]
    return {parameter.arg for function in functions for parameter in function.args.kwonlyargs}


def test_options_in_advice_exist_for_modules_or_functions_and_for_the_role(trees, calls):
    names = {call.args[0].value for call in literal_calls(calls, "option", "setting") if "terms." in ast.unparse(call)}
    assert len(names) > 10
    assert names <= OPTIONS | function_parameters(trees)
    wordings = [terms.option(name).wordings for name in names]
    assert {one[context] for one in wordings for context in (advice.PLAYBOOK, advice.FOREIGN)} <= {*TYPES, *SECRETS}


def test_playbooks_and_variables_in_advice_exist(calls, texts):
    playbook_calls = literal_calls(calls, "playbook")
    everywhere = [text for _name, text, _contexts in texts]
    named = {name for text in everywhere for name in re.findall(r"quorum\.etcd\.(?!etcd_)(\w+)", text)}
    variables = {f"etcd_cluster_{one.arg}" for call in playbook_calls for one in call.keywords if one.arg}
    variables |= {name for text in everywhere for name in ROLE_VARIABLE.findall(text) if "__" not in name}
    assert named <= PLAYBOOKS
    assert variables <= {*TYPES, *SECRETS}


def test_planners_name_a_playbook_that_discards_data_only_as_a_command(texts):
    """The diagnosis would not recognize it in a sentence, and would pass it on without evidence."""
    in_sentence = re.compile(r" .*quorum\.etcd\.(replace|remove|recover|restore)\b")
    elsewhere = re.compile(r"^(?!_core/(backup|deploy|diagnosis|health|member|refusals)/)")
    assert found(texts, in_sentence, advice.PLAYBOOK, elsewhere) == []


def test_templates_have_one_field_for_each_value(calls):
    for call in literal_calls(calls, "advise"):
        assert call.args[0].value.count("{}") == len(call.args) - 1, ast.unparse(call)


def test_templates_are_literal(calls):
    """A member name or a path may contain braces."""
    templates = [call.args[0] for call in calls if called(call) == "advise"]
    assert [ast.unparse(one) for one in templates if not isinstance(one, (ast.Constant, ast.Name))] == []


def test_missing_wording_is_that_of_the_previous_context():
    assert Advice("m") == Advice("m", "m", "m")
    assert Advice("m", "p") == Advice("m", "p", "p")
    assert Advice("m", foreign="") == Advice("m", "m", "")
    assert len({Advice("m"), Advice("m", "m"), Advice("m", "p"), "m"}) == 3


def test_combined_text_keeps_every_wording():
    one = Advice("m", "p", "")
    assert "<" + one + ">" == Advice("<m>", "<p>", "<>")
    assert advise("{} {}", "{x}", one) == Advice("{x} m", "{x} p", "{x} ")
    assert join_advice(", ", ["a", one]) == Advice("a, m", "a, p", "a")


def test_formatting_does_not_drop_a_wording_silently():
    with pytest.raises(TypeError):
        "{}".format(Advice("m", "p"))


def test_result_is_worded_at_any_depth():
    plain = {"members": ({"name": "n1"},)}
    result = render_advice(
        {"plain": plain, "warnings": ("w", Advice("m", "p")), "error": {"step": Advice("m")}}, "playbook"
    )
    assert result == {"plain": plain, "warnings": ["w", "p"], "error": {"step": "m"}}
    assert result["plain"] is plain
    assert render_advice(["a"], "module") == ["a"]


def test_values_in_commands_are_quoted():
    assert terms.rebuild("a;b").wordings["playbook"] == "quorum.etcd.replace -e etcd_cluster_member='a;b'"


@pytest.mark.parametrize(
    ("options", "expected"),
    [
        ({}, False),
        ({"desired": {"entry_point": "restart", "is_foreign": True}, "instance": {"running": True}}, True),
        ({"desired": {"entry_point": "adopt", "is_foreign": False}, "instance": {"running": True}}, True),
        ({"desired": {"entry_point": "adopt", "is_foreign": False}, "instance": {}}, False),
        ({"desired": {"entry_point": "main", "is_foreign": False}, "instance": {"running": True}}, False),
    ],
)
def test_cluster_is_foreign_until_it_is_adopted(options, expected):
    assert is_foreign(options) is expected


def test_command_is_not_wrapped():
    command = "quorum.etcd.remove -e etcd_cluster_member=n3 -e etcd_cluster_wipe_stale_data=true"
    assert wrap(f"{'word ' * 10}({command}), then retry.")[1] == f"({command}),"


@pytest.mark.parametrize(("name", "selector"), [("n4", "n4"), ("", "0x1f")])
def test_member_without_a_host_is_removed_by_name_or_id(name, selector):
    warning = unlisted_warning(Member(0x1F, name, ("http://10.0.0.4:2380",), ()))
    assert arguments_in(warning.wordings["playbook"], "remove") == ["-e", f"etcd_cluster_member={selector}"]
