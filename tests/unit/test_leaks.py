# Copyright (c) 2026, the quorum.etcd founders
# GNU General Public License v3.0 or later (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""The search with which tests find secrets in Ansible's output."""

from __future__ import annotations

import base64
import json

import pytest
import trustme

from tests.support.leaks import key_lines, leaks

SECRET = "planted-0123456789abcdef"


@pytest.mark.parametrize("offset", range(3))
def test_a_secret_is_found_at_any_position_in_base64(offset):
    encoded = base64.b64encode(f"{'x' * offset}{SECRET} and more".encode()).decode()
    assert list(leaks(encoded, {SECRET: "password", "planted-otherwise": "other"})) == ["password"]


@pytest.mark.parametrize("key_type", list(trustme.KeyType))
def test_a_key_is_found_in_nested_json_but_not_in_its_certificate(key_type):
    ca = trustme.CA(key_type=key_type)
    key = ca.private_key_pem.bytes().decode()
    secrets = dict.fromkeys(key_lines(key), "key")
    assert list(leaks(json.dumps(json.dumps(key)), secrets)) == ["key"]
    assert leaks(ca.cert_pem.bytes().decode(), secrets) == {}
