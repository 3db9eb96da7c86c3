# Copyright (c) 2026, the quorum.etcd founders
# GNU General Public License v3.0 or later (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Renders the role's defaults, variables and templates with Jinja and Ansible's filters.

Ansible's own templar compiles an expression at each use, and finds the collection's plugins only in a new process.
"""

import functools
from collections.abc import Iterator
from unittest import mock

import jinja2
import jinja2.meta
from ansible.plugins.filter import core
from ansible_collections.quorum.etcd.plugins.plugin_utils import _role_values

from tests.support.fast_yaml import load_yaml
from tests.unit.plugins.module_utils._core.role.runs import ROLE


def _returning_lists(function):
    """Wraps a filter so that, as in Ansible, it returns a list instead of a generator."""

    @functools.wraps(function)
    def wrapper(*arguments, **options):
        result = function(*arguments, **options)
        return list(result) if isinstance(result, Iterator) else result

    return wrapper


_JINJA = jinja2.Environment(  # noqa: S701
    loader=jinja2.FileSystemLoader(ROLE / "templates"), trim_blocks=True, keep_trailing_newline=True
)
_JINJA.filters = {
    **core.FilterModule().filters(),
    **{name: _returning_lists(function) for name, function in _JINJA.filters.items()},
}


@functools.cache
def role_variables():
    """Returns the role's defaults and internal variables, unrendered."""
    variables = {}
    for path in (ROLE / "defaults/main.yml", *(ROLE / "vars/main").glob("*.yml")):
        variables.update(load_yaml(path.read_text()))
    return variables


@functools.cache
def _compile(text):
    """Returns a function that renders the text, and the variables that it reads. An expression keeps its type."""
    names = jinja2.meta.find_undeclared_variables(_JINJA.parse(text))
    if text.startswith("{{") and text.endswith("}}") and text.count("{{") == 1:
        return _JINJA.compile_expression(text[2:-2]), names
    return _JINJA.from_string(text).render, names


class Templar:
    """Has the two members of Ansible's templar that the parser and the steps use."""

    def __init__(self, variables):
        self.available_variables = variables

    def template(self, value):
        if isinstance(value, list):
            return [self.template(item) for item in value]
        if isinstance(value, dict):
            return {key: self.template(item) for key, item in value.items()}
        if isinstance(value, str) and "{{" in value:
            # As in Ansible, a backslash is literal in a variable, but not in a template file.
            return self._render(value.replace("\\", "\\\\"), {})
        return value

    def _render(self, text, local):
        render, names = _compile(text)
        variables = {"lookup": self._lookup, "query": self._query, **local}
        for name in names & self.available_variables.keys():
            value = self.available_variables[name]
            variables[name] = value if isinstance(value, dict) else self.template(value)
        return render(variables)

    def _query(self, plugin, *terms, **options):
        return [self._lookup(plugin, term, **options) for term in terms]

    def _lookup(self, plugin, term="", **options):
        if plugin == "ansible.builtin.template":
            return self._render((ROLE / "templates" / term).read_text(), options.get("template_vars", {}))
        if plugin == "quorum.etcd.role_value":
            with mock.patch.object(_role_values, "read_pem", lambda path, *_more: f"content of {path}"):
                return _role_values.role_value(term, None, self, self.available_variables)
        return f"content of {term}"
