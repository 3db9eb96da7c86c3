# Copyright (c) 2026, the quorum.etcd founders
# GNU General Public License v3.0 or later (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""A key restore succeeds only if something stays, and Kubernetes has reserved its ports and addresses.

The tests share the cluster. They run in order, or alone: the later ones restart and reconfigure the API server.
"""

from __future__ import annotations

import pytest

from tests.integration.real_clients import kube_apiserver
from tests.integration.real_clients.control_plane import ENCRYPTION, control_plane
from tests.integration.real_clients.test_deleted_namespace import back_up
from tests.integration.real_clients.test_without_backup import create

pytestmark = [pytest.mark.slow, pytest.mark.expensive, pytest.mark.timeout(1200)]

NODE_PORT = {"type": "NodePort", "ports": [{"port": 80}]}


@pytest.fixture(scope="module")
def site(tmp_path_factory):
    with control_plane(tmp_path_factory.mktemp("kubernetes")) as made:
        yield made


def test_an_object_that_is_updated_has_stayed_and_one_that_is_collected_has_not(site):
    site.kubectl("create deployment web --image never-pulled")
    site.kubectl.wait_for("pods", 1)
    uids = site.kubectl.uids("deployments")
    backup = back_up(site)
    site.kubectl("delete deployment web")
    site.kubectl.wait_for("replicasets,pods", 0)
    source = {"restore_from": backup, "accept": "would_be_garbage_collected"}

    failure = site.failure("restore_keys", restore_keys="/registry/pods/default/*", **source)
    assert (failure["error"]["code"], site.kubectl.uids("pods")) == ("verification_failed", {})

    site.restart_manager()
    site.play("restore_keys", restore_keys="/registry/deployments/default/web", **source)
    assert site.kubectl.uids("deployments") == uids

    site.kubectl("scale deployment web --replicas 2")
    refused = site.failure("restore_keys", "--check", restore_keys="/registry/deployments/default/web", **source)
    assert refused["refusal"]["code"] == "keys_differ"


def restart_api_server(site, *flags):
    """The API server repairs its reservations at its start, and then not for three minutes."""
    arguments = " ".join([f"--encryption-provider-config={ENCRYPTION}", *flags])
    site.shell("cp1", f"echo 'KUBE_API_ARGS={arguments}' > /etc/default/kube-apiserver")
    site.shell("cp1", f"systemctl restart {kube_apiserver.UNIT}")
    site.api_server.wait_ready()


def assert_reserved(site, spec, field):
    with pytest.raises(OSError, match="already allocated"):
        create(site, "Service", "rival", spec={**NODE_PORT, field: spec[field]})


def test_a_repeated_run_ends_when_no_other_service_can_get_the_port_or_the_address(site):
    key = "/registry/services/specs/default/interrupted"
    spec = create(site, "Service", "interrupted", spec=NODE_PORT)["spec"]
    backup = back_up(site)
    site.shell("etcd1", f"etcdctl.sh get {key} --print-value-only | head --bytes=-1 > /root/value")
    site.kubectl("delete service interrupted")
    restart_api_server(site)
    # This is what a run leaves if it is killed after its writes.
    site.shell("etcd1", f"etcdctl.sh put {key} < /root/value")

    assert site.changes("restore_keys", restore_from=backup, restore_keys=key) == []
    assert_reserved(site, spec, "ports")
    assert_reserved(site, spec, "clusterIP")


def test_without_an_api_server_the_wait_for_the_address_bitmap_fails_until_one_starts(site):
    # Kubernetes 1.34 has locked this feature gate.
    older_allocator = "--emulated-version=1.33 --feature-gates=MultiCIDRServiceAllocator=false"
    restart_api_server(site, older_allocator)
    # A cluster that has never had the newer allocator has none of its objects.
    for resource in ("servicecidrs", "ipaddresses"):
        site.shell("etcd1", f"etcdctl.sh del --prefix /registry/{resource}/")
    spec = create(site, "Service", "bitmap", spec={"ports": [{"port": 80}]})["spec"]
    variables = {"restore_from": back_up(site), "restore_keys": "/registry/services/specs/default/bitmap"}
    site.kubectl("delete service bitmap")
    site.shell("cp1", f"systemctl stop {kube_apiserver.UNIT}")

    failure = site.failure("restore_keys", wait_timeout=30, **variables)
    assert failure["error"]["code"] == "verification_failed"
    assert variables["restore_keys"] in failure["msg"]

    restart_api_server(site, older_allocator)
    assert site.changes("restore_keys", **variables) == []
    assert_reserved(site, spec, "clusterIP")
