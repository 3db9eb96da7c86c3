# Copyright (c) 2026, the quorum.etcd founders
# GNU General Public License v3.0 or later (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Each form of an option gives the parameters of the clean form, or an error that names the option."""

from __future__ import annotations

import contextlib
import functools
import io
import json
from unittest import mock

import pytest
from ansible.module_utils import basic
from ansible_collections.quorum.etcd.plugins.module_utils._core.options import converters
from ansible_collections.quorum.etcd.plugins.module_utils._functions.connection import connection_of
from ansible_collections.quorum.etcd.plugins.module_utils._module.arguments import connection_options
from ansible_collections.quorum.etcd.plugins.module_utils._module.etcd_module import EtcdModule, is_canonical
from ansible_collections.quorum.etcd.plugins.module_utils._module.option_forms import InvalidOption, parse_options

from tests.support.documentation import argument_spec, module_class, module_files

A, B = "http://a:2380", "http://b:2380"
REQUIRED = {
    "member": {"name": "n1"},
    "snapshot": {"dest": "/s.db"},
    "data_dir_snapshot": {"dest": "/s.db", "data_dir": "/d"},
    "snapshot_restore": {"snapshot": "/s.db", "data_dir": "/d", "name": "n1", "initial_cluster": {"n1": [A]}},
}
MODULES = [path.stem for path in module_files() if issubclass(module_class(path.stem) or object, EtcdModule)]
spec_of = functools.cache(argument_spec)


def load(module, **options):
    """The parameters of the module, or its result if it fails. The module's operation does not run."""
    given = json.dumps({"ANSIBLE_MODULE_ARGS": {**REQUIRED.get(module, {}), **options}}).encode()
    # ansible-core 2.18 has no patch_module_args.
    arguments = mock.patch.multiple(basic, _ANSIBLE_ARGS=given, _ANSIBLE_PROFILE="legacy", create=True)
    with arguments, contextlib.redirect_stdout(io.StringIO()) as out:
        try:
            return EtcdModule(**spec_of(f"etcd_{module}"), no_log=True).params
        except SystemExit:
            result = json.loads(out.getvalue())
    # Since 2.22, modules return the secrets to mask, and the controller removes them from the result.
    result.pop("_ansible_new_secrets", None)
    return result


@pytest.fixture(autouse=True)
def warn(monkeypatch):
    monkeypatch.chdir("/usr")
    monkeypatch.setenv("HOME", "/home/user")
    with mock.patch.object(EtcdModule, "warn") as spy:
        yield spy


@pytest.mark.parametrize(
    ("module", "option", "clean", "forms"),
    [
        ("member", "state", "absent", ["Absent", " ABSENT\n"]),
        ("member", "transport", "auto", ["Auto", "", None]),
        ("member", "learner", False, ["No", " false ", 0]),
        ("member", "name", "12", [12, " 12 "]),
        ("member", "member_id", "10276657743932975437", [0x8E9E05C52164694D]),
        ("member", "peer_urls", [A, B], [f"{A}, {B},", f"{A}\n{B}\n", str([A, B]), json.dumps([A, B]), [f" {A}", B]]),
        ("member", "endpoints", ["[::1]:2379"], ["[::1]:2379"]),
        ("member", "accept", ["data_lost", "learner_not_live"], ["DATA_LOST, learner-not-live"]),
        ("member", "accept", [], ["", "[]", None]),
        ("member", "wait_timeout", 120, [" 120 ", "", None]),
        ("member", "release", "3.6.16", ["v3.6.16", " V3.6.16 "]),
        ("member", "release", "3.6.0-rc.1", ["v3.6.0-rc.1"]),
        ("member", "ca_cert", None, ["", " "]),
        ("downgrade", "release", "3.6", [3.6, "v3.6"]),
        ("defrag", "min_size", 8 << 30, ["8GiB", " 8 gib", "8589934592", 8589934592.0, "8589934592.0"]),
        ("defrag", "members", ["1", "2"], ["1, 2", [1, 2], "[1,2]", "1\n2"]),
        ("member", "endpoints", ["[::1]:1", "http://[::2]:2"], ["[::1]:1,http://[::2]:2", "[[::1]:1, http://[::2]:2]"]),
        ("snapshot", "keep", 3, ["3", "3.0", 3.0]),
        ("snapshot", "keep", None, [""]),
        ("snapshot_restore", "wal_dir", "/usr/wal", ["wal", "./wal/", " /usr//wal/ "]),
        ("snapshot_restore", "data_dir", "/home/user/d", [" ~/d/", "$HOME/d"]),
        ("data_dir_snapshot", "program", "/usr/bin/etcd", ["bin/etcd", ""]),
        (
            "cluster_info",
            "desired_members",
            [{"name": "1", "peer_urls": [A]}],
            [{"name": 1, "peer_urls": A}, f"name=1 peer_urls={A}"],
        ),
        (
            "snapshot_restore",
            "initial_cluster",
            {"1": [A], "2": [B]},
            [
                f"1={A},2={B}",
                f"1 = {A}, 2={B},",
                f"1={A} 2={B}",
                [f"1={A}", f"2={B}"],
                {"1": A, " 2": B},
                str({1: A, 2: [B]}),
            ],
        ),
        ("snapshot_restore", "initial_cluster", {"n1": [A, B]}, [f"n1={A},n1={B}", {"n1": f"{A}, {B}"}]),
        # Trimming or defaulting these would change their meaning.
        ("authentication", "root_password", " pass word ", []),
        ("snapshot_restore", "initial_cluster_token", "", []),
        ("data_dir_snapshot", "program", "etcd", []),
        ("member", "endpoints", [""], [""]),
        ("defrag", "members", [","], [","]),
        ("member", "member_id", "", [" "]),
        ("downgrade", "release", "", [" "]),
    ],
)
def test_forms_give_the_clean_value(module, option, clean, forms):
    for form in (clean, *forms):
        assert load(module, **{option: form})[option] == clean, form


@pytest.mark.parametrize(
    ("module", "option", "values"),
    [
        ("member", "state", ["", None, "gone"]),
        ("member", "name", [False, ["n1"], {"n1": 1}]),
        ("member", "learner", ["ture"]),
        ("member", "wait_timeout", ["5m", "nan", True, 10**400]),
        ("member", "peer_urls", [[None], [[A]], '["a"']),
        ("snapshot", "keep", [True, "inf", 1.5]),
        ("snapshot", "dest", ["", " ", None, "~no-such-user/s.db"]),
        ("defrag", "min_size", ["large", "8G", True]),
        ("snapshot_restore", "initial_cluster", [A, "n1=", f"={A}", {"n1": None}, "{", 5]),
        ("cluster_info", "desired_members", ["n1,n2", [{"name": False, "peer_urls": [A]}]]),
    ],
)
def test_invalid_value_names_the_option_and_masks_the_password(module, option, values):
    login = {} if module == "snapshot_restore" else {"username": "root", "password": "hunter2"}
    for value in values:
        result = load(module, **{option: value}, **login)
        assert result.get("failed"), value
        assert option in result["msg"]
        assert "hunter2" not in str(result)


@pytest.mark.parametrize(
    ("option", "convert", "expected", "forms"),
    [
        (
            {"type": "list", "elements": "str"},
            converters.list_of(converters.text),
            ["a", "b"],
            ["[a,b]", "a\nb\n", "a, b,", '["a", "b"]', "['a', 'b']", [" a", "b"]],
        ),
        ({"type": "bool"}, converters.boolean, True, [" Yes", "on", 1, 1.0]),
        ({"type": "bool"}, converters.boolean, False, [" No", "off", 0, 0.0]),
        ({"type": "int"}, converters.integer, 1000, [" 1000", "+1000", "1_000", "1000.0", 1000.0]),
        ({"type": "dict"}, converters.dictionary, {"a": "1", "b": "2"}, ["a=1,b=2", "a=1 b=2", "{'a': '1', 'b': '2'}"]),
        ({"context": {"form": "size"}}, converters.size, 1 << 20, ["1MiB", "1048576"]),
        ({"context": {"form": "release"}}, converters.version, "3.6.16", [" v3.6.16"]),
    ],
)
def test_modules_and_the_role_parse_alike(option, convert, expected, forms, warn):
    for form in forms:
        assert parse_options({"x": option}, {"x": form}, warn)["x"] == convert(form) == expected, form


def test_a_numeric_password_is_refused_and_not_shown():
    result = load("authentication", root_password=123456)
    assert result["failed"]
    assert "123456" not in str(result)


@pytest.mark.parametrize("password", [True, ["hunter2"], {"hunter2": None}])
def test_password_of_another_type_is_refused_and_not_shown(password):
    result = load("authentication", root_password=password)
    assert result["failed"]
    assert "hunter2" not in str(result)


def test_empty_connection_options_are_unset():
    empty = dict.fromkeys(("ca_cert", "client_cert", "client_key", "username", "password", "request_timeout"), "")
    with_empty, without = connection_options(load("member", **empty)), connection_options(load("member"))
    assert connection_of(with_empty) == connection_of(without)


SCALARS = [
    None,
    True,
    0,
    -1,
    1.5,
    10**400,
    float("inf"),
    "",
    " a",
    "a",
    "A=b",
    "3.6",
    "3.6.16",
    "v3.6",
    "auto",
    "Auto",
    "²",
]
SCALARS += ["/", "/a", "/a/", "/a/.", "/a//b", "/$HOME", "~", "[", "[]", "{", {}, {"a": None}]


@pytest.mark.parametrize("module", MODULES)
def test_no_value_crashes_the_parser_and_the_fast_path_agrees_with_it(module, warn):
    spec = spec_of(module)["argument_spec"]
    for name, option in spec.items():
        for value in (*SCALARS, *([one] for one in SCALARS), []):
            try:
                parsed = parse_options(spec, {name: value}, warn)
            except InvalidOption:
                parsed = None
            assert parsed == {name: value} or not is_canonical(option, value), (name, value)
