# Copyright (c) 2026, the quorum.etcd founders
# GNU General Public License v3.0 or later (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""The advice on renewing the certificates of another tool's member."""

from __future__ import annotations

import pytest
from ansible_collections.quorum.etcd.plugins.module_utils._core.discovery.renewal import tool_renewal_advice


@pytest.mark.parametrize(
    ("is_ca", "required", "extends_ca"), [(True, True, True), (True, False, False), (False, True, False)]
)
def test_the_ca_is_extended_only_if_a_required_ca_has_expired(is_ca, required, extends_ca):
    instance = {
        "distribution": "",
        "settings": {"cert-file": "/etc/kubernetes/pki/etcd/server.crt"},
        "supervisor": {"kind": "systemd"},
        "expired": [{"is_ca": is_ca, "required": required}],
    }
    advice = tool_renewal_advice(instance)
    assert ("etcd_ca_extend" in advice) is extends_ca
    assert "kubeadm certs renew all" in advice
