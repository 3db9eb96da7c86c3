# Copyright (c) 2026, the quorum.etcd founders
# GNU General Public License v3.0 or later (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""The functions, modules and files that receive the role's variables, each with a run in which it does."""

from ansible_collections.quorum.etcd.plugins.module_utils._core.role.run.sequence import moves

from tests.support.module_results import default_result, refused
from tests.unit.plugins.module_utils._core.role.runs import HOSTS, move
from tests.unit.plugins.plugin_utils._steps.states import renewing, restoring, with_backup, with_logs
from tests.unit.plugins.plugin_utils._steps.variables.receiver import Receiver, duration, file, module, result

_LARGE_MEMBERS = [{**member, "db_size_in_use": 2**30} for member in default_result("etcd_cluster_info", "")["members"]]
_HELD_BY_OTHER_RUN = {**refused("run_in_progress"), "holder": default_result("host_lease", "take")["holder"]}


def _new_host(run):
    run.make_new()


def _no_ca(run):
    renewing(run)
    run.ca["exists"] = False


def _healthy(run):
    run.plan["healthy"] = True
    run.certificates["text"] = "new CAs"
    run.shared["status"] = run.plan


def _turn_of_n1(run):
    run.moves(move("restart", 1))
    run.shared["move"] = moves(run.context())[0]


def _snapshot(run):
    planned = restoring()
    run.plan.update(planned.plan)
    run.shared["snapshot"] = planned.shared["snapshot"]
    with_logs(run)


def _backup_on_h1(run):
    with_logs(with_backup(run, "h1"))


def _data_read(run):
    for host in HOSTS:
        run.of[host]["data_dir"] = default_result("etcd_data_dir_info", "")
        run.of[host]["logs"] = default_result("member_logs", "")


def _two_networks(run):
    run.make_new()
    interfaces = {"addresses": [], "routes": [], "local": []}
    for number in (0, 1):
        name = f"eth{number}"
        interfaces["addresses"].append(
            {"address": f"10.{number}.0.1/24", "interface": name, "label": name, "secondary": False}
        )
        interfaces["routes"].append(
            {"destination": f"10.{number}.0.0/24", "interface": name, "gateway": "", "source": "", "metric": 0}
        )
    addressing = run.of["h1"]["options"]["addressing"]
    addressing.update(follows="peer_urls", must_be_local=True)
    addressing["host"]["interfaces"] = interfaces


def _job(suffix, **inventory):
    return Receiver("main", "jobs.install", file(suffix), inventory=inventory)


_CERTIFICATE_FILES = {
    name: f"/pem/{name}" for name in ("ca_cert", "server_cert", "server_key", "client_cert", "client_key")
}
_GIVEN = {"certificates": "given", **_CERTIFICATE_FILES}


def given_file(name):
    """Returns a certificate or key that the role copies from the controller."""
    return Receiver("main", "change.stage", file(f"/{name}"), renewing, _GIVEN)


# The member's files.
SETTINGS = Receiver("main", "change.stage", file("etcd.env"))
UNIT = Receiver("main", "change.stage", file(".service"))
STAGING = Receiver("main", "change.stage", module("member_change"))
SETTINGS_WITH_FILES = SETTINGS.given(**_CERTIFICATE_FILES)
HOST_SETTINGS = SETTINGS_WITH_FILES.given(certificates="host")

# The timers.
BACKUP_JOB = _job("backup.conf", backup_schedule="daily")
BACKUP_UNIT = _job("backup.service", backup_schedule="daily")
BACKUP_TIMER = _job("backup.timer")
ARCHIVE_JOB = _job("archive.conf", backup_schedule="daily")
ARCHIVE_TIMER = _job("archive.timer", backup_schedule="daily")
MAINTAIN_JOB = _job("maintain.conf", maintain_schedule="weekly")
MAINTAIN_TIMER = _job("maintain.timer")
METRICS_JOB = _job("metrics.conf", textfile_dir="/srv/textfiles")

# Hosts and installation.
INSPECTION = Receiver("main", "hosts.inspect", module("host_info"))
ADDRESS = Receiver("main", "hosts.select_address", module("role_options"), _two_networks)
LEASE = Receiver("reboot", "lease.take", module("host_lease"))
LEASE_WAIT = Receiver("main", "lease.take", duration, answers={"host_lease": _HELD_BY_OTHER_RUN})
FIREWALL = Receiver("main", "firewall.open_ports", result)
ACCOUNT = Receiver("main", "install.host", module("host_files"), _new_host)
APT = Receiver("main", "install.host", module("apt"), _new_host)
HOLD = Receiver("main", "install.host", module("host_packages"), _new_host)
DOWNLOAD = Receiver("main", "install.download", module("release_archive"), _new_host, {"version": "3.6.16"})
# The archive must exist on the controller, but nothing reads it.
BINARIES = Receiver(
    "main",
    "install.host",
    module("member_binaries"),
    _new_host,
    {"archive": __file__, "archive_checksum": f"sha256:{'0' * 64}"},
)
ARCHIVE = BINARIES.given(install_from="archive")
ADOPTED = Receiver("adopt", "transition.save_variables", module("inventory_variables"))

# Plans and members.
QUERY = Receiver("maintain", "reports.query", module("etcd_cluster_info"))
QUERY_WITH_FILES = QUERY.given(host_client_cert="/pem/certificate", host_client_key="/pem/key")
PLAN = Receiver("main", "plan.cluster", module("cluster_plan"))
RESTART_PLAN = Receiver("restart", "plan.cluster", module("cluster_plan"))
REPLACE_PLAN = Receiver("replace", "plan.cluster", module("cluster_plan"))
UPGRADE_PLAN = Receiver("upgrade", "plan.cluster", module("cluster_plan"), inventory={"version": "3.6.16"})
DOWNGRADE_PLAN = Receiver("downgrade", "plan.cluster", module("cluster_plan"), inventory={"version": "3.6.16"})
RESTART = Receiver("main", "members.restart", module("etcd_restart"), _turn_of_n1)
PROMOTION = Receiver("main", "members.promote", module("etcd_member"), _turn_of_n1)
REMOVAL = Receiver("remove", "removal.remove", module("etcd_member"), _healthy, {"member": "n2"})
WIPE = Receiver("remove", "removal.decommission", module("host_cleanup", -1), inventory={"member": "n1"})
REBOOT_GATE = Receiver("reboot", "reboot.before_hook", module("etcd_gate"), _turn_of_n1)

# Certificates and authentication.
CA_INFO = Receiver("main", "ca.read", module("ca_info"))
GIVEN_CAS = CA_INFO.given(**_GIVEN)
NEW_CAS = Receiver("main", "ca.create", module("ca_files"), _no_ca)
SIGNING = Receiver("main", "ca.issue", module("member_certificates"), renewing)
ROTATION = Receiver("rotate_certificates", "transition.plan_rotation", result, _healthy)
CA_ROTATION = ROTATION.given(rotate_ca=True)
AUTHENTICATION = Receiver("main", "clients.enable_authentication", module("etcd_authentication"))
CLIENT_USER = Receiver("main", "clients.create_accounts", module("etcd_user"), inventory={"root_password": "s3cret"})

# Data.
BACKUP = Receiver("backup", "backup.take", module("etcd_backup"))
REHEARSAL = Receiver("backup", "backup.take", module("etcd_backup rehearse_staged"))
BACKUP_SEARCH = Receiver("restore", "restore_source.verify", module("member_backups"))
WAL_SEARCH = Receiver("restore", "replay.read_logs", module("member_logs"))
_SELECTION = {"restore_from": "/a.db", "restore_keys": "*"}
KEY_SEARCH = Receiver("restore_keys", "restore_keys.plan", module("member_replay_search"), _backup_on_h1, _SELECTION)
KEY_REPLAY = Receiver("restore_keys", "restore_keys.plan", module("member_replay"), _backup_on_h1, _SELECTION)
KEY_PLAN = Receiver("restore_keys", "restore_keys.plan", module("member_keys plan"), _backup_on_h1, _SELECTION)
RESTORE_PLAN = Receiver("restore", "plan.cluster", module("cluster_plan"), _snapshot)
RESTORE = Receiver("restore", "restore.stage", module("etcd_snapshot_restore"), _snapshot)
RECOVERY_PLAN = Receiver("recover", "recover.plan_recovery", module("recovery_plan"), _data_read)
ALARMS = Receiver("maintain", "maintenance.disarm_alarms", module("etcd_alarm"))
DEFRAG = Receiver("maintain", "maintenance.defragment", module("etcd_defrag"))
CHECK = Receiver(
    "check",
    "reports.compare",
    module("etcd_cluster_info", -1),
    _new_host,
    answers={"etcd_cluster_info": {"members": _LARGE_MEMBERS}},
)
MONITORING = Receiver(
    "monitor",
    "reports.write_monitoring_files",
    module("copy", -1),
    inventory={"metrics_urls": ["http://10.0.0.1:2381"]},
)
