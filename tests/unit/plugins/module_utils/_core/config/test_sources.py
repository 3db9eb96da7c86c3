# Copyright (c) 2026, the quorum.etcd founders
# GNU General Public License v3.0 or later (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""etcd's settings from arguments, variables and files."""

from __future__ import annotations

import pytest
from ansible_collections.quorum.etcd.plugins.module_utils._core.config.flags import FLAGS
from ansible_collections.quorum.etcd.plugins.module_utils._core.config.sources import (
    changed_settings,
    conflicting_variables,
    file_settings,
    parse_environment_file,
    process_settings,
    settings_not_in_effect,
)


@pytest.mark.parametrize(
    ("arguments", "expected"),
    [
        (["--name", "a"], {"name": "a"}),
        (["-name=a=b"], {"name": "a=b"}),
        (["--name=a", "--name=b"], {"name": "b"}),
        (["--quota-backend-bytes", "-1"], {"quota-backend-bytes": "-1"}),
        (["--client-cert-auth", "-name", "a"], {"client-cert-auth": "true", "name": "a"}),
        (["--debug", "--name", "a", "--other"], {"debug": "true", "name": "a", "other": "true"}),
        (["-debug", "-force", "-name", "a"], {"debug": "true", "force": "true", "name": "a"}),
        (["--name", "--data-dir=/d"], {"name": "--data-dir=/d"}),
        (["--flag-of-a-newer-etcd", "a"], {"flag-of-a-newer-etcd": "a"}),
        (["--feature-gates=A=true,B=true", "--feature-gates=A=false"], {"feature-gates": "A=false,B=true"}),
        # Go stops at the first word that is not a flag.
        (["--pre-vote", "false", "--name=a"], {"pre-vote": "true"}),
        (["--", "--name=a"], {}),
    ],
)
def test_arguments_are_read_as_go_reads_them(arguments, expected):
    assert process_settings(arguments, {}) == expected


def test_arguments_override_variables_and_empty_ones_are_unset():
    environment = {"ETCD_NAME": "a", "ETCD_DATA_DIR": "/d", "ETCD_CORS": "", "ETCDCTL_CERT": "/c", "NAME": "x"}
    assert process_settings(["--name=b"], environment) == {"name": "b", "data-dir": "/d"}


def test_a_variable_counts_only_in_the_spelling_of_etcd():
    assert process_settings([], {"ETCD_Name": "a", "ETCD_DATA-DIR": "/d", "etcd_cors": "*"}) == {}


@pytest.mark.parametrize(
    ("arguments", "variable", "expected"),
    [
        ([], "/v", "/v"),
        (["--config-file=/a"], "/v", "/a"),
        (["--config-file=/a"], "", "/a"),
        (["-config-file="], "/v", "/v"),
    ],
)
def test_a_configuration_file_leaves_no_other_setting_and_no_conflict(arguments, variable, expected):
    given = (["--name=a", *arguments], {"ETCD_NAME": "b", "ETCD_CONFIG_FILE": variable})
    assert (process_settings(*given), conflicting_variables(*given)) == ({"config-file": expected}, [])


def test_a_variable_conflicts_with_its_flag_even_if_one_is_empty():
    environment = {"ETCD_NAME": "", "ETCD_WAL_DIR": "/w", "ETCD_DATA_DIR": "/d", "NAME": "a"}
    assert conflicting_variables(["-name", "a", "--wal-dir="], environment) == ["ETCD_NAME", "ETCD_WAL_DIR"]


def test_a_configuration_file_is_converted_to_flags():
    document = {
        "log-outputs": ["stderr", "/var/log/etcd"],
        "watch-progress-notify-interval": 5_000_000_000,
        "wal-dir": None,
        "client-transport-security": {"client-cert-auth": False, "cert-file": "/c", "allowed-hostname": ["h"]},
        "peer-transport-security": {"client-cert-auth": True, "key-file": "/k", "allowed-cn": ["a", "b"]},
    }
    assert file_settings(document) == {
        "log-outputs": "stderr,/var/log/etcd",
        "watch-progress-notify-interval": "5000000000ns",
        "client-cert-auth": "false",
        "cert-file": "/c",
        "client-cert-allowed-hostname": "h",
        "peer-client-cert-auth": "true",
        "peer-key-file": "/k",
        "peer-cert-allowed-cn": "a,b",
    }


def test_a_key_that_is_not_a_flag_in_a_file_keeps_a_name_of_its_own():
    document = {"Client-Transport-Security": {"allowed-cn": ["app"], "Key-File": "/k"}, "cert-file": "/ignored"}
    assert set(file_settings(document)) & set(FLAGS) == {"key-file"}
    assert len(file_settings(document)) == 3


@pytest.mark.parametrize(
    ("arguments", "environment", "expected"),
    [
        ([], {"ETCD_LOG_LEVEL": "debug", "ETCD_INITIAL_CLUSTER_STATE": "new"}, []),
        ([], {"ETCD_MAX_WALS": "9"}, ["max-wals"]),
        (["--max-wals=9"], {}, ["max-wals"]),
        ([], {"ETCD_CONFIG_FILE": "/c"}, ["config-file"]),
    ],
)
def test_a_process_may_not_run_with_its_settings_file(arguments, environment, expected):
    wanted = {"ETCD_MAX_WALS": "3", "ETCD_INITIAL_CLUSTER_STATE": "existing", "QUORUM_ETCD_TRUST": "1"}
    assert settings_not_in_effect(wanted, arguments, {**wanted, **environment}) == expected


@pytest.mark.parametrize(
    ("text", "value"),
    [
        ("A=b c  \n", "b c"),
        ("  A = 'b \\c'\r\n", "b \\c"),
        ('A="b\\"\\$ \\n"\n', 'b"$ \\n'),
        ('A="b \\\n c\nd"\n', "b  c\nd"),
        ("A=b\\\nc\n", "bc"),
        ("A=b'c' # d\n", "b'c' # d"),
        ("A=x\n#A=y\n;A=z\nexport A=w\nA=b", "b"),
    ],
)
def test_an_environment_file_is_read_as_systemd_reads_it(text, value):
    assert parse_environment_file(text) == {"A": value}


def test_bootstrap_flags_are_no_change():
    old = {"a": "1", "b": "1", "same": "1", "initial-cluster-state": "new", "discovery-srv": "x"}
    new = {"a": "2", "c": "1", "same": "1", "initial-cluster-state": "existing"}
    assert changed_settings(old, new) == {"a": ["1", "2"], "b": ["1", None], "c": [None, "1"]}
