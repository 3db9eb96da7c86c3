# Copyright (c) 2026, the quorum.etcd founders
# GNU General Public License v3.0 or later (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Accidents in Kubernetes are undone from etcd's history, by following the output. The tests share the cluster."""

from __future__ import annotations

import json
import time

import pytest

from tests.integration.real_clients.control_plane import control_plane
from tests.integration.real_clients.namespaces import SECRET_VALUE, Namespace, routine_deletions
from tests.integration.real_clients.test_deleted_namespace import DEPENDENTS, add_databases
from tests.support.leaks import leaks
from tests.support.printed_commands import play_in_shell, run_in_shell, undo_commands

pytestmark = [pytest.mark.slow, pytest.mark.expensive, pytest.mark.timeout(1200)]

SETTLING_SECONDS = 20
"""The time that the controllers get to delete the restored objects again, after the playbook's own wait."""


@pytest.fixture(scope="module")
def site(tmp_path_factory):
    with control_plane(tmp_path_factory.mktemp("kubernetes")) as made:
        made.kubectl.define_databases()
        yield made


def commands_in(output):
    return undo_commands(output, "restore_revision")


def command_for(site, text):
    """Lists the deletions, compacts the history, and returns the first command that has the text."""
    listing = play_in_shell(site, "restore_keys")
    site.compact()
    assert leaks(listing, {SECRET_VALUE: "a Secret"}) == {}
    return next(command for command in commands_in(listing) if text in command)


def run_after_restart(site, command):
    assert "would_be_garbage_collected" in run_in_shell(site, command, succeeds=False)
    site.restart_manager()
    run_in_shell(site, command)
    time.sleep(SETTLING_SECONDS)


def create(site, kind, name, namespace="default", version="v1", **fields):
    manifest = {"apiVersion": version, "kind": kind, "metadata": {"name": name}, **fields}
    return json.loads(site.kubectl(f"create -n {namespace} --filename - --output json", json.dumps(manifest)))


def storage_of_class(name):
    """Without a class of its own, a released volume could be bound to a pending claim of another test."""
    return {"accessModes": ["ReadWriteOnce"], "storageClassName": name}


def revision_of(site, key):
    answer = json.loads(site.shell("etcd1", f"etcdctl.sh get {key} --write-out json"))
    return answer["kvs"][0]["mod_revision"] if "kvs" in answer else None


def test_a_namespace_returns_with_its_uids(site):
    shop = Namespace(site.api_server, "shop")
    jobs = Namespace(site.api_server, "jobs")
    shop.create()
    jobs.create()
    site.kubectl.add_databases("shop")
    site.kubectl("create -n shop deployment web --image never-pulled --replicas 2")
    site.kubectl("expose -n shop deployment web --port 80")
    shop.add_secrets(range(20))
    owned = f"databases,{DEPENDENTS} -n shop"
    expected = shop.contents(), site.kubectl.uids(owned)
    site.compact()

    with routine_deletions(jobs):
        shop.delete()
        listing = play_in_shell(site, "restore_keys")
        site.compact()
        run_after_restart(site, commands_in(listing)[0])

    assert (shop.contents(), site.kubectl.uids(owned)) == expected
    assert shop.phase() == "Active"


def test_a_definition_returns_with_its_resources_and_their_dependents(site):
    add_databases(site, "defined")
    objects = f"customresourcedefinitions,databases,{DEPENDENTS} -n defined"
    uids = site.kubectl.uids(objects)
    site.kubectl("delete crd databases.example.com")
    site.kubectl.wait_for(f"{DEPENDENTS} -n defined", 0)
    run_after_restart(site, command_for(site, "databases.example.com"))
    assert site.kubectl.uids(objects) == uids


@pytest.mark.follows("allocation_conflict")
def test_a_restored_object_takes_no_address_port_or_volume_of_a_newer_one(site):
    space = Namespace(site.api_server, "taken")
    space.create()
    storage = storage_of_class("taken")
    volume = {**storage, "capacity": {"storage": "1Gi"}, "hostPath": {"path": "/data"}}
    claim = {**storage, "resources": {"requests": {"storage": "1Gi"}}, "volumeName": "disk"}
    create(site, "PersistentVolume", "disk", spec=volume)
    create(site, "PersistentVolumeClaim", "data", "taken", spec=claim)
    web = create(site, "Service", "web", "taken", spec={"type": "NodePort", "ports": [{"port": 80}]})["spec"]
    create(site, "Service", "free", "taken", spec={"type": "NodePort", "ports": [{"port": 80}]})
    create(site, "ConfigMap", "settings", "taken")
    site.kubectl("wait -n taken pvc/data --for=jsonpath={.status.phase}=Bound")
    everything = site.kubectl.uids("services,pvc,configmaps -n taken --field-selector metadata.name!=kube-root-ca.crt")
    space.delete()
    command = command_for(site, "/taken/")

    create(site, "Service", "address", spec={"clusterIP": web["clusterIP"], "ports": [{"port": 80}]})
    create(site, "Service", "port", spec={"type": "NodePort", "ports": [{**web["ports"][0], "protocol": "UDP"}]})
    site.kubectl("""patch pv disk --type json -p '[{"op": "remove", "path": "/spec/claimRef"}]'""")
    create(site, "PersistentVolumeClaim", "newer", spec=claim)
    site.kubectl("wait pvc/newer --for=jsonpath={.status.phase}=Bound")
    address_key = f"/registry/ipaddresses/{web['clusterIP']}"
    address_revision = revision_of(site, address_key)
    site.restart_manager()

    refused = run_in_shell(site, f"{command} -e etcd_cluster_accept=keys_differ", succeeds=False)
    cause = refused.partition("allocation_conflict")[2]
    for name in ("specs/taken/web", "specs/default/address", "specs/default/port", "taken/data", "default/newer"):
        assert name in cause
    assert space.phase() is None

    run_in_shell(site, commands_in(refused)[0])
    objects = "services,pvc,configmaps -n taken --field-selector metadata.name!=kube-root-ca.crt"
    assert site.kubectl.uids(objects) == {name: everything[name] for name in ("Service/free", "ConfigMap/settings")}
    assert revision_of(site, address_key) == address_revision

    site.kubectl("delete service/address service/port pvc/newer")
    site.kubectl("""patch pv disk --type json -p '[{"op": "remove", "path": "/spec/claimRef"}]'""")
    run_in_shell(site, command)
    assert site.kubectl.uids(objects) == everything


def test_the_rest_creates_no_empty_claim_in_place_of_an_omitted_one(site):
    space = Namespace(site.api_server, "stateful")
    space.create()
    storage = storage_of_class("stateful")
    claim = {**storage, "resources": {"requests": {"storage": "1Gi"}}}
    pod = {"containers": [{"name": "main", "image": "never-pulled"}]}
    disks = ("of-set", "of-pod")
    for disk in disks:
        volume = {**storage, "capacity": {"storage": "1Gi"}, "hostPath": {"path": "/data"}}
        create(site, "PersistentVolume", disk, spec=volume)
    templates = [{"metadata": {"name": "data"}, "spec": {**claim, "volumeName": "of-set"}}]
    # By its name alone, the second could have the claim `data-main-db-0` too.
    for name, claims in (("main-db", templates), ("db", [])):
        template = {"metadata": {"labels": {"app": name}}, "spec": pod}
        spec = {"selector": {"matchLabels": {"app": name}}, "template": template, "volumeClaimTemplates": claims}
        create(site, "StatefulSet", name, "stateful", "apps/v1", spec=spec)
    ephemeral = {"name": "scratch", "ephemeral": {"volumeClaimTemplate": {"spec": {**claim, "volumeName": "of-pod"}}}}
    site.kubectl.wait_for("pods -n stateful", 2)
    create(site, "Pod", "single", "stateful", spec={**pod, "volumes": [ephemeral]})
    site.kubectl.wait_for("pvc -n stateful", 2)
    site.kubectl("wait -n stateful pvc --all --for=jsonpath={.status.phase}=Bound")
    objects = "statefulsets,pods,pvc -n stateful"
    everything = site.kubectl.uids(objects)
    space.delete()
    command = command_for(site, "/stateful/")

    for disk in disks:
        site.kubectl(f"""patch pv {disk} --type json -p '[{{"op": "remove", "path": "/spec/claimRef"}}]'""")
        create(site, "PersistentVolumeClaim", disk, spec={**claim, "volumeName": disk})
        site.kubectl(f"wait pvc/{disk} --for=jsonpath={{.status.phase}}=Bound --timeout=120s")
    site.restart_manager()

    run_in_shell(site, commands_in(run_in_shell(site, command, succeeds=False))[0])
    assert site.kubectl.uids(objects).keys() == {"StatefulSet/db", "Pod/db-0"}

    site.kubectl("delete pvc of-set of-pod")
    for disk in disks:
        site.kubectl(f"""patch pv {disk} --type json -p '[{{"op": "remove", "path": "/spec/claimRef"}}]'""")
    run_in_shell(site, command)
    assert site.kubectl.uids(objects) == everything


def take_exclusive_values(site, name):
    """Creates objects of this name with a Pod CIDR, a short name, a device and a health check port."""
    create(site, "Node", name, spec={"podCIDRs": ["10.244.1.0/24"]})
    names = {"plural": name, "kind": f"{name.title()}Kind", "shortNames": ["short"]}
    versions = [{"name": "v1", "served": True, "storage": True, "schema": {"openAPIV3Schema": {"type": "object"}}}]
    spec = {"group": "example.org", "names": names, "scope": "Cluster", "versions": versions}
    create(site, "CustomResourceDefinition", f"{name}.example.org", version="apiextensions.k8s.io/v1", spec=spec)
    site.kubectl(f"wait crd/{name}.example.org --for=condition=Established")
    spec = {"devices": {"requests": [{"name": "gpu", "exactly": {"deviceClassName": "gpu"}}]}}
    create(site, "ResourceClaim", name, version="resource.k8s.io/v1", spec=spec)
    results = [{"request": "gpu", "driver": "example.org", "pool": "node1", "device": "gpu-0"}]
    status = json.dumps({"status": {"allocation": {"devices": {"results": results}}}})
    site.kubectl(f"patch resourceclaim {name} --subresource status --type merge -p '{status}'")
    spec = {"type": "LoadBalancer", "externalTrafficPolicy": "Local", "healthCheckNodePort": 30001}
    create(site, "Service", name, spec={**spec, "ports": [{"port": 80}]})


def test_the_other_exclusive_values_are_read_from_real_objects(site):
    take_exclusive_values(site, "older")
    site.play("backup")
    site.kubectl("delete crd/older.example.org node/older resourceclaim/older service/older")
    take_exclusive_values(site, "newer")
    backup = str(max(site.folder.glob("etcd-backups/etcd/*.db")))

    # Controllers may have updated the objects since the backup.
    source = {"restore_from": backup, "accept": "later_writes_exist"}
    refused = site.failure("restore_keys", restore_keys=["*/older", "*/older.example.org"], **source)

    assert refused["refusal"]["code"] == "allocation_conflict"
    for value in ("10.244.1.0/24", "short.example.org", "example.org/node1/gpu-0", "30001"):
        assert value in refused["refusal"]["message"]
