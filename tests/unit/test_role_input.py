# Copyright (c) 2026, the quorum.etcd founders
# GNU General Public License v3.0 or later (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""The role reads its variables only through the parser."""

from __future__ import annotations

import re
from pathlib import Path

import jinja2
from ansible_collections.quorum.etcd.plugins.module_utils._core.options import converters
from ansible_collections.quorum.etcd.plugins.module_utils._core.options.parser import PREFIX, SECRETS, TYPES
from jinja2 import nodes

from tests.support.fast_yaml import load_yaml

ROLE = Path(__file__).resolve().parents[2] / "roles" / "etcd_cluster"
SPECS = load_yaml((ROLE / "meta/argument_specs.yml").read_text())["argument_specs"]
OPTIONS = {
    name: option for spec in SPECS.values() for name, option in spec.get("options", {}).items() if PREFIX in name
}
INPUT = ROLE / "vars/main/input.yml"
CONDITIONS = ("when", "until", "failed_when", "changed_when", "that")


def templates(value, key=""):
    if isinstance(value, dict):
        for name, one in value.items():
            assert name not in OPTIONS, f"{name} is overridden, which has no effect on the parsed value"
            yield from templates(one, name)
    elif isinstance(value, list):
        for one in value:
            yield from templates(one, key)
    elif isinstance(value, str):
        yield f"{{{{ {value} }}}}" if key in CONDITIONS else value


def option_in(node):
    is_option = isinstance(node, nodes.Getattr) and getattr(node.node, "name", "") == "etcd_cluster__options"
    return PREFIX + node.attr if is_option and node.attr not in ("evaluated", "desired", "explicit") else ""


def test_tasks_vars_and_templates_read_only_parsed_options_and_convert_none():
    read = set()
    for path in {*ROLE.glob("tasks/**/*.yml"), *ROLE.glob("vars/main/*"), *ROLE.glob("templates/*")} - {INPUT}:
        content = path.read_text() if path.suffix == ".j2" else load_yaml(path.read_text())
        for tree in map(jinja2.Environment(autoescape=True).parse, templates(content)):
            assert not {node.name for node in tree.find_all(nodes.Name)} & set(OPTIONS), path
            converted = [node.node for node in tree.find_all(nodes.Filter) if node.name in ("bool", "int")]
            assert not any(map(option_in, converted)), path
            read.update(filter(None, map(option_in, tree.find_all(nodes.Getattr))))
    assert {"etcd_cluster_tls"} < read <= set(TYPES)


def test_the_parser_has_every_variable_with_its_documented_type():
    assert {*TYPES, *SECRETS} == set(OPTIONS)
    samples = {"bool": "y", "int": "5", "list": '["a", "b"]', "dict": "a=b"}
    for name, option in OPTIONS.items():
        if option["type"] in samples:
            sample = '["a", "{path}"]' if name.endswith("offsite_command") else samples[option["type"]]
            assert type(TYPES[name](sample)).__name__ == option["type"], name


def test_defaults_are_derived_from_parsed_values():
    parts = load_yaml(INPUT.read_text())
    assert set(parts["etcd_cluster__true"]) == converters.TRUE

    def sources(template):
        names = set(re.findall(r"etcd_cluster_\w+", str(template)))
        return (names & set(TYPES)).union(*(sources(parts[name]) for name in names & set(parts)))

    defaults, order = load_yaml((ROLE / "defaults/main.yml").read_text()), list(TYPES)
    for position, name in enumerate(order):
        assert sources(defaults.get(name)) <= set(order[:position]), name
