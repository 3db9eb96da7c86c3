# Copyright (c) 2026, the quorum.etcd founders
# GNU General Public License v3.0 or later (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""The connection and the warnings that result from ETCDCTL_* variables."""

from __future__ import annotations

import os

import pytest
from ansible_collections.quorum.etcd.plugins.module_utils._client.net.addresses import InvalidEndpoint
from ansible_collections.quorum.etcd.plugins.module_utils._functions.connection import connection_of
from ansible_collections.quorum.etcd.plugins.module_utils._module.arguments import (
    CONNECTION,
    connection_options,
    environment_warnings,
)
from ansible_collections.quorum.etcd.plugins.module_utils._module.etcd_members import validate_connection
from ansible_collections.quorum.etcd.plugins.module_utils._module.etcdctl_variables import ignored_variable_warnings
from ansible_collections.quorum.etcd.plugins.module_utils._module.option_forms import parse_options
from ansible_collections.quorum.etcd.plugins.module_utils._operations.cluster.endpoint_pool import EndpointPool


def connection_for(options):
    return connection_of(connection_options(options))


@pytest.fixture
def options_with(monkeypatch):
    def parse(variables, **given):
        monkeypatch.setattr(os, "environ", {f"ETCDCTL_{name}": value for name, value in variables.items()})
        return validate_connection(given)

    return parse


@pytest.mark.parametrize(
    ("variables", "given", "url"),
    [
        ({"API": "3"}, {}, "http://127.0.0.1:2379"),
        ({"CACERT": ""}, {}, "http://127.0.0.1:2379"),
        ({"CACERT": "/ca.pem"}, {}, "https://127.0.0.1:2379"),
        ({"INSECURE_TRANSPORT": "false"}, {}, "https://127.0.0.1:2379"),
        ({"ENDPOINTS": "a:1"}, {}, "http://a:1"),
        ({"ENDPOINTS": "a:1", "CERT": "/c.pem", "KEY": "/k.pem"}, {}, "https://a:1"),
        ({"ENDPOINTS": "a:1", "INSECURE_TRANSPORT": "true"}, {}, "http://a:1"),
        ({"ENDPOINTS": "a:1", "INSECURE_SKIP_TLS_VERIFY": "1"}, {}, "https://a:1"),
        ({"ENDPOINTS": "http://a:1", "INSECURE_TRANSPORT": "F", "CACERT": "/ca.pem"}, {}, "http://a:1"),
        ({"INSECURE_TRANSPORT": "0"}, {"endpoints": ["b:2"]}, "https://b:2"),
        ({"CACERT": "/ca.pem"}, {"endpoints": ["http://127.0.0.1:2379"]}, "http://127.0.0.1:2379"),
    ],
)
def test_the_scheme_is_the_one_that_etcdctl_uses(options_with, variables, given, url):
    connection = connection_for(options_with(variables, **given))
    assert (EndpointPool(connection).given, connection.validate_certs) == ((url,), True)


@pytest.mark.parametrize(
    ("variables", "seconds"),
    [
        ({"COMMAND_TIMEOUT": "1m30s"}, 90),
        ({"COMMAND_TIMEOUT": "1500ms"}, 1.5),
        ({"COMMAND_TIMEOUT": "+.5h"}, 1800),
        ({"COMMAND_TIMEOUT": "2000000\u00b5s"}, 2),
        ({"DIAL_TIMEOUT": "3s"}, 8),
        ({"COMMAND_TIMEOUT": "10s", "DIAL_TIMEOUT": "0"}, 10),
        ({"COMMAND_TIMEOUT": "10"}, 5),
        ({"COMMAND_TIMEOUT": "-1s", "DIAL_TIMEOUT": "1s"}, 6),
    ],
)
def test_timeouts_are_go_durations(options_with, variables, seconds):
    assert options_with(variables)["request_timeout"] == pytest.approx(seconds)
    assert options_with(variables, request_timeout=7)["request_timeout"] == 7


@pytest.mark.parametrize(
    ("variables", "login"),
    [({"USER": "sys:a", "PASSWORD": "b:c"}, ("sys:a", "b:c")), ({"USER": "sys:a:b", "PASSWORD": ""}, ("sys", "a:b"))],
)
def test_user_is_split_only_without_a_password(options_with, variables, login):
    options = options_with(variables)
    assert (options["username"], options["password"]) == login


def test_a_null_timeout_is_unset():
    assert parse_options(CONNECTION, {"request_timeout": None, "ca_cert": None}, pytest.fail) == {"ca_cert": None}


@pytest.mark.parametrize(
    ("variables", "given", "warned"),
    [
        ({"API": "3", "KEEPALIVE_TIME": "1s", "USER": "root:secret", "DISCOVERY_SRV": ""}, {}, []),
        ({"INSECURE_SKIP_TLS_VERIFY": "true"}, {}, ["INSECURE_SKIP_TLS_VERIFY"]),
        ({"INSECURE_SKIP_TLS_VERIFY": "true"}, {"validate_certs": False}, []),
        ({"INSECURE_SKIP_TLS_VERIFY": "false"}, {}, []),
        ({"AUTH_JWT_TOKEN": "secret"}, {}, ["AUTH_JWT_TOKEN"]),
        ({"USER": "root:secret", "PASSWORD": "other"}, {}, []),
        ({"DIAL_TIMEOUT": "3"}, {}, ["DIAL_TIMEOUT"]),
    ],
)
def test_ignored_variables_cause_warnings_without_secrets(options_with, variables, given, warned):
    options = options_with(variables, **given)
    assert list(ignored_variable_warnings(os.environ, options)) == [f"ETCDCTL_{name}" for name in warned]
    warnings = environment_warnings(options)
    assert len(warnings) == len(warned)
    assert "secret" not in "".join(warnings)


@pytest.mark.parametrize(
    "variables",
    [
        {"DISCOVERY_SRV": "example.org"},
        {"DISCOVERY_SRV": "example.org", "ENDPOINTS": "a:1,b:2"},
        {"INSECURE_TRANSPORT": "no"},
        {"INSECURE_SKIP_TLS_VERIFY": "yes"},
    ],
)
def test_a_variable_that_may_mean_another_cluster_or_tls_is_an_error(options_with, variables):
    with pytest.raises(InvalidEndpoint, match=f"ETCDCTL_{next(iter(variables))}"):
        connection_for(options_with(variables))


def test_endpoints_replace_the_discovery_of_etcdctl(options_with):
    assert connection_for(options_with({"DISCOVERY_SRV": "example.org"}, endpoints=["a:1"])).endpoints == ("a:1",)


def test_a_task_without_a_connection_gets_no_warning(options_with):
    options_with({"AUTH_JWT_TOKEN": "secret"})
    assert environment_warnings({"path": "/"}) == []
