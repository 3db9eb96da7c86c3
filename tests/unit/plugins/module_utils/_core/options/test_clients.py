# Copyright (c) 2026, the quorum.etcd founders
# GNU General Public License v3.0 or later (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""The forms of etcd_cluster_clients, and its mistakes."""

from __future__ import annotations

import json

import pytest
from ansible_collections.quorum.etcd.plugins.module_utils._core.options import clients, parser

MINIMAL = {"name": "app", "hosts": "apps", "dest": "/etc/app/"}
API_SERVER = {"type": "kube-apiserver", "manifest": "/etc/kubernetes/manifests/kube-apiserver.yaml"}
GROUPS = {"all": ["n1", "a1", "a2"], "etcd": ["n1"], "apps": ["a1", "a2"]}
SECRET = "hunter2"


def parse(value):
    return parser.parse([clients.CLIENTS], lambda _name, _values: value)


def values(*entries, **variables):
    converted = clients.convert([{**MINIMAL, **entry} for entry in entries])
    named = {"clients": converted, "group": "etcd", "config_dir": "/etc/etcd", "tls": True, **variables}
    return {f"etcd_cluster_{name}": value for name, value in named.items()}


@pytest.mark.parametrize("value", [None, "", [], "[]"])
def test_no_clients(value):
    assert clients.convert(value) == []


@pytest.mark.parametrize("form", [list, json.dumps])
def test_the_password_is_kept_out_of_the_parsed_value(form):
    written = form([{**MINIMAL, "password": SECRET}])
    (client,) = clients.convert(written)
    assert SECRET not in json.dumps(client)
    assert (client["has_password"], client["owner"], client["dest"]) == (True, "root", "/etc/app")
    assert clients.passwords(written) == {"app": SECRET}


@pytest.mark.parametrize(
    ("key", "written", "parsed"),
    [
        ("type", "Kube-APIServer", "kube_apiserver"),
        ("owner", 1000, "1000"),
        ("hosts", "a1, a2", ["a1", "a2"]),
        ("prefixes", "/a, b /", ["/a, b /"]),
        ("prefixes", ["", "/a/", "/a/"], ["", "/a/"]),
        ("reload_command", "systemctl restart 'my app'", ["systemctl", "restart", "my app"]),
        ("reload_command", "sh -c 'a && b $c'", ["sh", "-c", "a && b $c"]),
        ("reload_command", ["sh", "-c", "a | b"], ["sh", "-c", "a | b"]),
        ("reload_command", '["systemctl", "reload", "app"]', ["systemctl", "reload", "app"]),
        ("health_command", "", []),
    ],
)
def test_accepted_forms(key, written, parsed):
    assert clients.convert([{**MINIMAL, key: written}])[0][key] == parsed


@pytest.mark.parametrize(
    ("entry", "word"),
    [
        ({"name": "root"}, "name of client 1"),
        ({"name": None}, "name of client 1"),
        ({"hosts": None}, "hosts of client app"),
        ({"dest": "etc/app"}, "dest"),
        ({"dest": "/etc"}, "dest"),
        ({"owner": "a b"}, "owner"),
        ({"type": "patrony"}, "patroni?"),
        ({"prefix": "/a"}, "prefixes?"),
        ({f"password:{SECRET} and more": None}, "reload_command"),
        ({"prefixes": [1]}, "prefixes"),
        ({"password": 1234}, "password"),
        ({"password": f"{SECRET}\n"}, "password"),
        ({"reload_command": "a && b"}, "shell"),
        ({"reload_command": "a; b"}, "shell"),
        ({"reload_command": "kill -HUP $PID"}, "shell"),
        ({"health_command": "a 2>/dev/null"}, "shell"),
        ({"reload_command": "a 'b"}, "quote"),
        ({"type": "kube-apiserver"}, "password"),
        ({"manifest": "/m/a.yaml"}, "type"),
        ({**API_SERVER, "password": None}, "health_command"),
        ({**API_SERVER, "password": None, "health_command": "true", "reload_command": "true"}, "reload_command"),
    ],
)
def test_a_mistake_is_named_without_the_password(entry, word):
    error = parse([{**MINIMAL, "password": SECRET, **entry}]).errors[clients.CLIENTS]
    assert (word in error, SECRET in error) == (True, False)


@pytest.mark.parametrize("value", [{"app": MINIMAL}, "app", ["app"], [MINIMAL, MINIMAL]])
def test_the_wrong_shape_is_rejected(value):
    assert list(parse(value).errors) == [clients.CLIENTS]


@pytest.mark.parametrize(
    ("entries", "count"),
    [
        ([{"hosts": ["apps", "a1", "n1", "localhost"]}], 0),
        ([{"hosts": "aps"}], 1),
        ([{}, {"name": "other", "hosts": "a2"}], 1),
        ([{}, {"name": "other", "hosts": "n1"}], 0),
        ([{"hosts": ["etcd", "apps"], "dest": "/etc/etcd/pki"}], 1),
    ],
)
def test_hosts_exist_and_no_directory_is_shared(entries, count):
    assert len(list(clients.inventory_problems(values(*entries), GROUPS))) == count


@pytest.mark.parametrize(
    ("entry", "tls", "can_log_in"),
    [
        ({}, True, True),
        ({}, False, False),
        ({"password": SECRET}, False, True),
        ({"type": "patroni"}, True, False),
        ({"type": "patroni", "password": SECRET}, True, True),
    ],
)
def test_a_client_needs_a_way_to_log_in(entry, tls, can_log_in):
    assert (not list(clients.login_problems(values(entry, tls=tls)))) is can_log_in


@pytest.mark.parametrize(
    ("retention", "count"), [({}, 1), ({"auto-compaction-retention": "0h"}, 1), ({"auto-compaction-retention": 1}, 0)]
)
def test_etcd_must_compact_for_an_api_server_without_the_root_role(retention, count):
    listed = values({"type": "kube-apiserver", "prefixes": "/registry/"}, {"name": "other", "prefixes": "/a"})
    assert len(list(clients.compaction_problems(listed, retention))) == count


def test_a_client_without_a_user_is_reported():
    (warning,) = clients.login_warnings(values({"prefixes": "/a"}, {"name": "other"}))
    assert "other" in warning
