# Copyright (c) 2026, the quorum.etcd founders
# GNU General Public License v3.0 or later (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""The values of the role's lookup: etcd's settings as environment variables, and the guards of all values."""

from __future__ import annotations

from unittest import mock

import pytest
from ansible.errors import AnsibleError
from ansible_collections.quorum.etcd.plugins.plugin_utils._role_values import role_value, settings_as_environment


@pytest.mark.parametrize(
    ("settings", "variables"),
    [
        ({}, {}),
        ({"snapshot-count": 10000}, {"ETCD_SNAPSHOT_COUNT": "10000"}),
        ({"--snapshot_count": "10000"}, {"ETCD_SNAPSHOT_COUNT": "10000"}),
        ({"pre-vote": True, "client-cert-auth": False}, {"ETCD_PRE_VOTE": "true", "ETCD_CLIENT_CERT_AUTH": "false"}),
        (
            {"listen-client-urls": ["https://10.0.0.1:2379", "https://127.0.0.1:2379"]},
            {"ETCD_LISTEN_CLIENT_URLS": "https://10.0.0.1:2379,https://127.0.0.1:2379"},
        ),
        ({"log-level": None}, {}),
        ({"snapshot-count": 1, "snapshot_count": 2}, {"ETCD_SNAPSHOT_COUNT": "2"}),
        ({"snapshot-count": 1, "snapshot_count": None}, {}),
    ],
)
def test_a_flag_becomes_its_variable(settings, variables):
    assert settings_as_environment(settings) == variables


def test_variables_are_translated_for_the_etcd_version():
    settings = {"experimental-initial-corrupt-check": True, "snapshot-catchup-entries": 5000}
    assert settings_as_environment(settings, "3.7.3") == {
        "ETCD_FEATURE_GATES": "InitialCorruptCheck=true",
        "ETCD_SNAPSHOT_CATCHUP_ENTRIES": "5000",
    }
    assert settings_as_environment(settings, "3.5.34") == {
        "ETCD_EXPERIMENTAL_INITIAL_CORRUPT_CHECK": "true",
        "ETCD_EXPERIMENTAL_SNAPSHOT_CATCHUP_ENTRIES": "5000",
    }


@pytest.mark.parametrize("value", [{"a": 1}, "info\nETCD_FORCE_NEW_CLUSTER=true"])
def test_invalid_settings_are_rejected(value):
    with pytest.raises(AnsibleError, match="single line"):
        settings_as_environment({"log-level": value})


@pytest.mark.parametrize(("name", "variables"), [("moves", {}), ("unknown", {"etcd_cluster__options": {}})])
def test_the_lookup_fails_outside_the_role_and_for_an_unknown_name(name, variables):
    with pytest.raises(AnsibleError, match="only in the role"):
        role_value(name, mock.Mock(), mock.Mock(), variables)


@pytest.mark.parametrize("name", ["moves", "given_keys"])
def test_a_host_that_skips_the_role_has_empty_values(name):
    assert role_value(name, mock.Mock(), mock.Mock(), {"etcd_cluster__options": {"skipped": True}}) == []
