# Copyright (c) 2026, the quorum.etcd founders
# GNU General Public License v3.0 or later (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later

from __future__ import annotations

import pytest
from ansible.errors import AnsibleFilterError
from ansible_collections.quorum.etcd.plugins.filter.prometheus_targets import prometheus_targets

CLIENT = ["https://10.0.0.1:2379"]


@pytest.mark.parametrize(
    ("metrics_urls", "client_urls", "address", "scraped"),
    [
        ([], CLIENT, "10.0.0.1", "https://10.0.0.1:2379"),
        (["http://0.0.0.0:2381"], CLIENT, "10.0.0.1", "http://10.0.0.1:2381"),
        (["http://[::]:2381/"], CLIENT, "[fd00::1]", "http://[fd00::1]:2381"),
        # A loopback URL is only used as a last resort.
        (["http://127.0.0.1:2381"], CLIENT, "10.0.0.1", "https://10.0.0.1:2379"),
        (["http://127.0.0.1:2381", "http://10.1.0.1:2381"], CLIENT, "10.0.0.1", "http://10.1.0.1:2381"),
        (["http://[::1]:2381"], ["http://localhost:2379"], "localhost", "http://[::1]:2381"),
        (None, ["http://N1.example.org:2379"], "n1.example.org", "http://n1.example.org:2379"),
    ],
)
def test_a_member_is_scraped_where_prometheus_reaches_it(metrics_urls, client_urls, address, scraped):
    member = {"name": "n1", "address": address, "metrics_urls": metrics_urls, "client_urls": client_urls}
    scheme, _separator, target = scraped.partition("://")
    assert prometheus_targets([member], "orders") == [
        {"targets": [target], "labels": {"__scheme__": scheme, "cluster": "orders", "member": "n1"}}
    ]


@pytest.mark.parametrize("members", [["n1"], [{"name": "n1", "address": "10.0.0.1"}], 3])
def test_invalid_members_are_rejected(members):
    with pytest.raises(AnsibleFilterError, match="needs members with name, address and client_urls"):
        prometheus_targets(members, "orders")
