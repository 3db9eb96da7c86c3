# Copyright (c) 2026, the quorum.etcd founders
# GNU General Public License v3.0 or later (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""A common name in a member's certificate, which etcd's gateway lends to a client that has not logged in."""

from __future__ import annotations

import http.client
import json
import shlex

import pytest

from etcd_testbed.certificates import ca_of_testbed
from tests.integration.playbooks.deployment import prepared
from tests.support import findings
from tests.support.site import Site

pytestmark = [pytest.mark.slow, pytest.mark.expensive, pytest.mark.timeout(900)]

BYPASSED = ["authentication_bypassed"]


def name_the_server(deployment, common_name):
    leaf = ca_of_testbed().issue_cert(deployment.address("n1"), "127.0.0.1", common_name=common_name)
    leaf.cert_chain_pems[0].write_to_path(deployment.certificates.server)
    leaf.private_key_pem.write_to_path(deployment.certificates.server_key)


def writes_without_login(deployment):
    """Sends a put with a certificate that names no user. Like many clients, http.client sends no Accept header."""
    context = deployment.certificates.context()
    connection = http.client.HTTPSConnection(deployment.address("n1"), 2379, context=context, timeout=30)
    try:
        connection.request("POST", "/v3/kv/put", json.dumps({"key": "YQ=="}))
        return connection.getresponse().status == http.HTTPStatus.OK
    finally:
        connection.close()


def failure_codes(site: Site):
    return [finding["code"] for finding in findings.failures_in(site.run("check"))]


def test_check_fails_until_the_gateway_is_off_or_has_no_name(tmp_path):
    with prepared(tmp_path, tls=True, names=["n1"], root_password="root-secret") as deployment:
        deployment.variables["accept"] = ["would_stop_writes"]
        name_the_server(deployment, "root")
        deployment.play("deploy")
        assert (writes_without_login(deployment), failure_codes(deployment)) == (True, BYPASSED)

        deployment.variables["settings"] = {"enable-grpc-gateway": False}
        deployment.play("deploy")
        assert (writes_without_login(deployment), failure_codes(deployment)) == (False, [])

        del deployment.variables["settings"]
        deployment.play("deploy")
        name_the_server(deployment, None)
        deployment.play("deploy")
        deployment.play("restart")
        assert (writes_without_login(deployment), failure_codes(deployment)) == (False, [])


def test_check_fails_for_the_member_of_another_tool_with_a_configuration_file(tmp_path):
    with prepared(tmp_path, tls=True, names=["n1"]) as deployment:
        name_the_server(deployment, "root")
        files, url = deployment.certificates, f"https://{deployment.address('n1')}:2379"
        security = {"cert-file": "/other/server.pem", "key-file": "/other/server-key.pem"}
        security.update({"trusted-ca-file": "/other/ca.pem", "client-cert-auth": True})
        config = {"name": "n1", "data-dir": "/var/lib/other", "client-transport-security": security}
        config.update({"listen-client-urls": url, "advertise-client-urls": url})
        texts = {f"/other/{path.name}": path.read_text() for path in (files.ca, files.server, files.server_key)}
        texts["/other/etcd.yml"] = json.dumps(config)
        texts["/etc/systemd/system/etcd.service"] = (
            "[Service]\nType=notify\nExecStart=/opt/etcd/bin/etcd --config-file /other/etcd.yml\n"
        )
        for path, text in texts.items():
            deployment.shell("n1", f"mkdir -p /other && printf %s {shlex.quote(text)} > {path}")
        etcdctl = f"etcdctl --endpoints {url} --cacert /other/ca.pem --cert {security['cert-file']}"
        etcdctl += f" --key {security['key-file']}"
        deployment.shell("n1", f"systemctl start etcd && {etcdctl} user add root --no-password")
        deployment.shell("n1", f"{etcdctl} auth enable")

        assert writes_without_login(deployment)
        assert failure_codes(Site(tmp_path, deployment.hostvars)) == BYPASSED
