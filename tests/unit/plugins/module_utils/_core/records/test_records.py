# Copyright (c) 2026, the quorum.etcd founders
# GNU General Public License v3.0 or later (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""mypy checks the rules against the records. These tests check the records against what produces the values."""

from __future__ import annotations

import ast
import importlib
import re
import typing as t
from pathlib import Path

import pytest
from ansible_collections.quorum.etcd.plugins.module_utils._core.records import (
    certificates,
    clients,
    cluster,
    desired,
    discovery,
    hosts,
    keys,
    options,
    snapshots,
    steps,
)

from tests.support.fast_yaml import load_yaml

ROOT = Path(__file__).resolve().parents[6]
# Ansible adds these to the result of any module.
COMMON = {"changed", "msg", "skipped", "unreachable"}
# The step that inspects a host adds its clock.
ADDED = {*COMMON, "time", "requested"}
# Each record with a public module, and the path to it in that module's RETURN.
DOCUMENTED = [
    (cluster.Enabled, "etcd_authentication"),
    (cluster.OutcomeData, "etcd_alarm"),
    (cluster.Disarmed, "etcd_alarm"),
    (cluster.Maintained, "etcd_defrag"),
    (cluster.Defragmented, "etcd_alarm.defragmented"),
    (cluster.Defragmented, "etcd_defrag.defragmented"),
    (cluster.JoinSettings, "etcd_member"),
    (cluster.ClusterData, "etcd_member"),
    (cluster.PlannedMoves, "etcd_cluster_info"),
    (cluster.Added, "etcd_member"),
    (cluster.Concern, "etcd_cluster_info.concerns"),
    (cluster.FindingData, "etcd_cluster_info.findings"),
    (cluster.MemberData, "etcd_cluster_info.members"),
    (cluster.MemberProgress, "etcd_cluster_info.members"),
    (cluster.MemberData, "etcd_member.members"),
    (cluster.Membership, "etcd_member"),
    (cluster.Membership, "etcd_restart"),
    (cluster.QuorumData, "etcd_cluster_info.quorum"),
    (cluster.StatusData, "etcd_cluster_info"),
    (snapshots.BackupData, "etcd_backup"),
    (snapshots.BackupData, "etcd_snapshot"),
    (snapshots.DataDirInfo, "etcd_data_dir_info"),
    (snapshots.DirectoryData, "etcd_data_dir_info.directory"),
    (snapshots.LoggedMember, "etcd_data_dir_info.directory.members"),
    (snapshots.Restored, "etcd_snapshot_restore"),
    (snapshots.SnapshotData, "etcd_snapshot.snapshot"),
    (snapshots.StoredMemberData, "etcd_data_dir_info.directory.stored_members"),
    (snapshots.StoredMemberData, "etcd_snapshot_restore.members"),
]
DISCOVERY = "module_utils/_functions/host_discovery.py"
HISTORY = "module_utils/_operations/host/history.py"
# The records that no RETURN lists and that are built as plain dictionaries, with the files that build them.
UNDOCUMENTED = [
    (certificates.CaAccess, ["module_utils/_operations/tls/ca_directory.py"]),
    (certificates.CertificatePlanData, ["module_utils/_functions/certificate_plan.py"]),
    (certificates.HostCertificatesData, ["module_utils/_functions/certificate_plan.py"]),
    (clients.ClientData, ["module_utils/_core/options/clients.py"]),
    (clients.ProcessData, ["module_utils/_core/config/client_processes.py"]),
    (cluster.MemberIdentity, ["module_utils/_core/output/report.py"]),
    (discovery.Bundle, [DISCOVERY]),
    (discovery.ExpiredFile, ["module_utils/_operations/discovery/credentials.py"]),
    (discovery.FoundCa, ["module_utils/_operations/discovery/credentials.py"]),
    (discovery.InstanceData, [DISCOVERY, "module_utils/_operations/discovery/details.py"]),
    (discovery.LastRun, [DISCOVERY]),
    (discovery.SupervisorData, [DISCOVERY]),
    (discovery.System, ["module_utils/_operations/host/system_facts.py"]),
    (hosts.HistoryRecord, [HISTORY]),
    (hosts.HostHistory, [HISTORY, "module_utils/_functions/host_info.py"]),
    (hosts._LaterFields, [HISTORY]),
    (hosts.Timer, ["module_utils/_functions/host_info.py", "module_utils/_operations/host/job_status.py"]),
    (hosts.Trust, ["module_utils/_functions/host_info.py"]),
    (keys.KeyPlan, ["plugin_utils/_steps/restore_keys.py"]),
    (snapshots.EarlierRestores, ["module_utils/_operations/restore/restore_records.py"]),
    (snapshots.Logs, ["plugin_utils/_steps/replay.py"]),
    (snapshots.ReplayData, ["plugin_utils/_steps/replay.py"]),
    (snapshots.SourceData, ["plugin_utils/_steps/replay.py", "plugin_utils/_steps/restore_source.py"]),
    (options.Adopted, ["plugin_utils/_role_variables.py"]),
]
# The rules, the steps or the internal functions build these, so mypy checks them.
BUILT = {
    certificates.Ca,
    certificates.CertificateRequest,
    certificates.Issued,
    certificates._RequiredInRequest,
    clients.AccessTest,
    clients.CertificateRequirements,
    clients.ClientState,
    clients.ProcessSearch,
    clients.TargetData,
    clients.Update,
    cluster.MoveData,
    cluster.PlanData,
    cluster.RaftSnapshot,
    discovery.Discovery,
    hosts.BackupSettings,
    hosts.CertificateData,
    hosts.ChangeData,
    hosts.DataDirData,
    hosts.Disk,
    hosts.EvidenceData,
    hosts.ExpiringData,
    hosts.FlushPaths,
    hosts.HostData,
    hosts.HostState,
    hosts.Inputs,
    hosts.InspectedJob,
    hosts.Installed,
    hosts.Invocation,
    hosts.Observed,
    hosts.Past,
    hosts.RequiredCertificate,
    hosts.ServiceData,
    hosts._CertificatePath,
    hosts._UnitFileFields,
    keys.ConflictData,
    keys.DeletionData,
    keys.HiddenData,
    keys.KeyCount,
    keys.KeyHistoryData,
    keys.OwnedData,
    keys.SearchData,
    keys.WriteData,
    keys.WrittenKeys,
    options.Addressing,
    options.CommandLine,
    options.HostFacts,
    options.Interfaces,
    snapshots.ArchiveData,
    snapshots.Bundle,
    snapshots.ContentsData,
    snapshots.DataTimes,
    snapshots.FoundFile,
    snapshots.HostFile,
    snapshots.LeaseGroup,
    snapshots.ListedBackup,
    snapshots.ListedMember,
    snapshots.Listing,
    snapshots.LogData,
    snapshots.MomentData,
    snapshots.RecoveryData,
    snapshots.ReplayOrigin,
    snapshots.RestoreRecord,
    snapshots.SavedReplay,
    snapshots.SelectionData,
    snapshots.UsableSnapshot,
    snapshots._InDirectory,
}


def annotations(record):
    return {key: value.__forward_arg__ for key, value in record.__annotations__.items()}


def ansible_type(annotation):
    name = re.match(r"\w+", annotation).group()
    return name if name in ("str", "int", "bool", "list") else "dict"


def written_keys(paths):
    nodes = [node for path in paths for node in ast.walk(ast.parse((ROOT / "plugins" / path).read_text()))]
    keys = [key for node in nodes if isinstance(node, ast.Dict) for key in node.keys]
    keys += [node.slice for node in nodes if isinstance(node, ast.Subscript) and isinstance(node.ctx, ast.Store)]
    calls = [node for node in nodes if isinstance(node, ast.Call) and ast.unparse(node.func) == "_string_lists"]
    keys += [name for call in calls for name in call.args]
    return {key.value for key in keys if isinstance(key, ast.Constant)}


@pytest.mark.parametrize(("record", "path"), DOCUMENTED)
def test_record_matches_the_documented_return_values(record, path):
    module, *keys = path.split(".")
    documented = load_yaml(importlib.import_module(f"ansible_collections.quorum.etcd.plugins.modules.{module}").RETURN)
    for key in keys:
        documented = documented[key]["contains"]
    declared = {key: ansible_type(text) for key, text in annotations(record).items() if key not in ADDED}
    assert declared == {key: documented.get(key, {}).get("type") for key in declared}


@pytest.mark.parametrize(("record", "paths"), UNDOCUMENTED)
def test_record_has_only_keys_that_are_written(record, paths):
    assert set(annotations(record)) <= written_keys(paths)


def test_variables_are_those_of_the_role():
    specs = load_yaml((ROOT / "roles/etcd_cluster/meta/argument_specs.yml").read_text())["argument_specs"]
    known = {name.removeprefix("etcd_cluster_") for spec in specs.values() for name in spec.get("options", {})}
    assert set(annotations(options.Variables)) <= known


def test_role_options_adds_the_other_options():
    added = set(annotations(options.Options)) - {*annotations(options.Variables), *annotations(options.HostFacts)}
    assert added <= written_keys(["action/role_options.py"])


def test_steps_write_the_keys_of_their_results():
    paths = [
        path
        for folder in ("plugin_utils/_steps", "module_utils/_core/role")
        for path in (ROOT / "plugins" / folder).rglob("*.py")
    ]
    paths.append("module_utils/_functions/certificate_plan.py")
    records = [one for one in vars(steps).values() if t.is_typeddict(one) and one.__module__ == steps.__name__]
    inherited = {*annotations(cluster.PlanData), *annotations(cluster.StatusData), "results"}
    assert {key for record in records for key in annotations(record)} - inherited <= written_keys(paths)


def test_every_record_is_checked():
    files = (certificates, clients, cluster, discovery, hosts, keys, options, snapshots)
    records = {one for file in files for one in vars(file).values() if t.is_typeddict(one)}
    checked = {record for record, _source in (*DOCUMENTED, *UNDOCUMENTED)} | {options.Options, options.Variables}
    assert {one for one in records if one.__module__ not in (desired.__name__, steps.__name__)} == checked | BUILT
