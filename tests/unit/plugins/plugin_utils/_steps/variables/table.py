# Copyright (c) 2026, the quorum.etcd founders
# GNU General Public License v3.0 or later (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Where each role variable must arrive: its value in an inventory, and what each call or file then receives."""

from tests.unit.plugins.plugin_utils._steps.variables import receivers as to

RECIPIENT = "age1ql3z7hjy54pw3hyww5ayyfg7zqgvc7w3j2elw8zmrj2kg5sfn9aqmcac8p"
CHECKSUM = f"sha256:{'a' * 64}"
URL = "https://10.9.9.9:4000"
CLIENT = {"name": "db", "type": "patroni", "hosts": ["pg"], "dest": "/etc/db", "password": "pw", "prefixes": ["/db/"]}

# The variables that no step passes on.
REASONS = {
    "allow_plaintext": "Only the validation of the URLs reads it.",
    "downgrade_cancel": "It selects the tasks of downgrade.yml.",
    "after_reboot_tasks": "moves/reboot.yml includes the file.",
}

ROWS = {
    # Hosts and addresses
    "group": ("kv", to.ADOPTED.gets("groups", {"kv": {}})),
    "name": (
        "orders",
        to.PLAN.gets("cluster_name", "orders"),
        to.NEW_CAS.gets("organization", "orders"),
        to.SIGNING.gets("organization", "orders"),
        to.RESTORE.gets("initial_cluster_token", "orders"),
        to.BACKUP.gets("controller.dest", "/inventory/etcd-backups/orders"),
        to.METRICS_JOB.gets("cluster", "orders"),
    ),
    "member_name": (
        "alpha",
        to.SETTINGS.gets("ETCD_NAME", "alpha"),
        to.INSPECTION.gets("name", "alpha"),
        to.MAINTAIN_JOB.gets("member", "alpha"),
    ),
    "network": ("10.1.0.0/24", to.ADDRESS.gets("selected_address", "10.1.0.1")),
    "address": (
        "fd00::7",
        to.SETTINGS.gets("ETCD_INITIAL_ADVERTISE_PEER_URLS", "https://[fd00::7]:2380"),
        to.SETTINGS.gets("ETCD_LISTEN_CLIENT_URLS", "https://[fd00::7]:2379,https://[::1]:2379"),
        to.SIGNING.gets("certificates.0.names.0", "fd00::7"),
    ),
    "peer_port": ("4000", to.SETTINGS.gets("ETCD_LISTEN_PEER_URLS", "https://10.0.0.1:4000")),
    "client_port": (
        "4000",
        to.SETTINGS.gets("ETCD_LISTEN_CLIENT_URLS", "https://10.0.0.1:4000,https://127.0.0.1:4000"),
    ),
    "peer_urls": (
        [URL],
        to.SETTINGS.gets("ETCD_INITIAL_ADVERTISE_PEER_URLS", URL),
        to.INSPECTION.gets("peer_urls", [URL]),
    ),
    "client_urls": (
        [URL],
        to.SETTINGS.gets("ETCD_ADVERTISE_CLIENT_URLS", URL),
        to.INSPECTION.gets("client_urls", [URL]),
    ),
    "listen_peer_urls": (["https://0.0.0.0:2380"], to.SETTINGS.gets("ETCD_LISTEN_PEER_URLS", "https://0.0.0.0:2380")),
    "listen_client_urls": (
        ["https://0.0.0.0:2379"],
        to.SETTINGS.gets("ETCD_LISTEN_CLIENT_URLS", "https://0.0.0.0:2379"),
    ),
    "metrics_urls": (
        [URL],
        to.SETTINGS.gets("ETCD_LISTEN_METRICS_URLS", URL),
        to.FIREWALL.given(manage_firewall=True).gets("ports", ["2380", "2379", "4000"]),
    ),
    "endpoints": (
        [URL],
        to.QUERY.gets("connection.endpoints.0", URL),
        to.BACKUP_JOB.gets("connection.endpoints.0", URL),
    ),
    # Confirmations and selections
    "remove_unlisted": ("yes", to.PLAN.gets("remove_unlisted", True)),
    "wipe_stale_data": (
        "yes",
        to.PLAN.gets("wipe_stale_data", True),
        to.WIPE.gets("paths.1", "/var/lib/etcd/data/member"),
    ),
    "forget": ("etcd", to.PLAN.gets("forget", "etcd")),
    "accept": (
        "version_bug,v2_keys",
        to.PLAN.gets("accept", ["version_bug", "v2_keys"]),
        to.RESTART.gets("accept", ["version_bug", "v2_keys", "ambiguous_name"]),
        to.RECOVERY_PLAN.gets("accept", ["version_bug", "v2_keys"]),
        to.BACKUP_JOB.gets("accepts_v2_keys", True),
        to.MAINTAIN_JOB.gets("accept", ["version_bug"]),
    ),
    "member": ("n3", to.REMOVAL.gets("name", "n3"), to.REPLACE_PLAN.gets("rebuild", "n3")),
    "members": ("n3", to.RESTART_PLAN.gets("hosts.0.name", "n3"), to.RESTART_PLAN.gets("hosts.1.outdated", [])),
    "before_reboot_tasks": ("/tasks.yml", to.REBOOT_GATE.gets("state", "stoppable")),
    "reboot_options": ({"reboot_timeout": 1000}, to.LEASE.gets("ttl", 2420)),
    # Maintenance and monitoring
    "check_hashes": ("yes", to.CHECK.gets("hash", True)),
    "maintain_schedule": ("monthly", to.MAINTAIN_TIMER.gets("OnCalendar", "monthly")),
    "defrag_threshold": ("20", to.DEFRAG.gets("threshold", 20), to.MAINTAIN_JOB.gets("defrag_threshold", 20)),
    "defrag_min_size": ("2MiB", to.DEFRAG.gets("min_size", 2**21), to.MAINTAIN_JOB.gets("defrag_min_size", 2**21)),
    "compact": ("no", to.ALARMS.gets("compact", False), to.MAINTAIN_JOB.gets("compact", False)),
    "textfile_dir": ("/srv/prom", to.METRICS_JOB.gets("file", "/srv/prom/quorum-etcd-etcd.prom")),
    "monitoring_dir": ("/srv/prom", to.MONITORING.gets("dest", "/srv/prom/targets-etcd.json")),
    # Installation and versions
    "version": (
        "3.6.9",
        to.DOWNLOAD.gets("version", "3.6.9"),
        to.ARCHIVE.gets("version", "3.6.9"),
        to.UPGRADE_PLAN.gets("upgrade_to", "3.6.9"),
        to.DOWNGRADE_PLAN.gets("downgrade_to", "3.6.9"),
    ),
    "upgrade_to": ("3.7.3", to.UPGRADE_PLAN.gets("upgrade_to", "3.7.3")),
    "upgrade_take_snapshots": ("no", to.UPGRADE_PLAN.gets("take_snapshots", False)),
    "downgrade_to": ("3.5.30", to.DOWNGRADE_PLAN.gets("downgrade_to", "3.5.30")),
    "mirror": ("https://mirror.example", to.DOWNLOAD.gets("mirror", "https://mirror.example")),
    "download_dir": ("/srv/cache", to.DOWNLOAD.gets("dest", "/srv/cache")),
    "install_from": ("archive", to.BINARIES.gets("dest", "/usr/local/bin")),
    "packages": (["kv=3.6"], to.APT.gets("name", ["kv=3.6"]), to.HOLD.gets("packages", ["kv=3.6"])),
    "hold_packages": ("no", to.APT.gets("allow_change_held_packages", False), to.HOLD.gets("packages", None)),
    "archive": (__file__, to.ARCHIVE.gets("upload", __file__)),
    "archive_checksum": (CHECKSUM, to.ARCHIVE.gets("checksum", CHECKSUM), to.DOWNLOAD.gets("checksum", CHECKSUM)),
    "program_dir": (
        "/opt/kv",
        to.ARCHIVE.gets("dest", "/opt/kv"),
        to.UNIT.gets("ExecStart", "/opt/kv/etcd"),
        to.RESTORE.gets("rehearse_with", "/opt/kv/etcd"),
    ),
    # Service
    "service": (
        "kv",
        to.UNIT.gets("path", "/etc/systemd/system/kv.service"),
        to.RESTART.gets("service", "kv"),
        to.LEASE.gets("name", "kv"),
        to.BACKUP_JOB.gets("directory", "/var/backups/kv"),
        to.MAINTAIN_JOB.gets("service", "kv"),
    ),
    "system_user": (
        "kv",
        to.UNIT.gets("User", "kv"),
        to.BACKUP_UNIT.gets("User", "kv"),
        to.ACCOUNT.gets("account.user", "kv"),
    ),
    "system_group": (
        "kv",
        to.UNIT.gets("Group", "kv"),
        to.SETTINGS.gets("group", "kv"),
        to.BACKUP_UNIT.gets("Group", "kv"),
        to.ACCOUNT.gets("account.group", "kv"),
    ),
    "config_dir": (
        "/etc/kv",
        to.SETTINGS.gets("path", "/etc/kv/etcd.env"),
        to.SETTINGS.gets("ETCD_KEY_FILE", "/etc/kv/pki/server.key"),
        to.BACKUP_JOB.gets("path", "/etc/kv/backup.conf"),
    ),
    "data_dir": (
        "/srv/kv",
        to.SETTINGS.gets("ETCD_DATA_DIR", "/srv/kv"),
        to.UNIT.gets("ReadWritePaths", "/srv/kv"),
        to.RESTORE.gets("data_dir", "/srv/kv"),
        to.BACKUP_JOB.gets("member_paths", ["/srv/kv"]),
        to.MAINTAIN_JOB.gets("data_dir", "/srv/kv"),
    ),
    "wal_dir": (
        "/srv/log",
        to.SETTINGS.gets("ETCD_WAL_DIR", "/srv/log/wal"),
        to.UNIT.gets("AssertPathExistsGlob", "|/srv/log/wal/*.wal"),
        to.RESTORE.gets("wal_dir", "/srv/log/wal"),
        to.WAL_SEARCH.gets("wal_dir", "/srv/log/wal"),
    ),
    "preset": ("wan", to.SETTINGS.gets("ETCD_ELECTION_TIMEOUT", "3000")),
    "settings": ({"max-wals": 9}, to.SETTINGS.gets("ETCD_MAX_WALS", "9"), to.INSPECTION.gets("settings.max-wals", 9)),
    "unit_settings": ({"MemoryMax": "2G"}, to.UNIT.gets("MemoryMax", "2G")),
    "sandbox": ("no", to.UNIT.gets("ProtectSystem", None)),
    "manage_firewall": ("yes", to.FIREWALL.gets("ports", ["2380", "2379"])),
    # TLS
    "tls": (
        "no",
        to.SETTINGS.given(allow_plaintext=True).gets("ETCD_ADVERTISE_CLIENT_URLS", "http://10.0.0.1:2379"),
        to.SETTINGS.given(allow_plaintext=True).gets("ETCD_CLIENT_CERT_AUTH", None),
    ),
    "certificates": ("host", to.SETTINGS_WITH_FILES.gets("ETCD_CERT_FILE", "/pem/server_cert")),
    "ca_host": ("vault", to.CA_INFO.gets("ran_on", "vault"), to.SIGNING.gets("ran_on", "vault")),
    "ca_dir": (
        "/srv/ca",
        to.CA_INFO.gets("path", "/srv/ca"),
        to.NEW_CAS.gets("directory", "/srv/ca"),
        to.SIGNING.gets("certificates.0.ca_key", "/srv/ca/ca.key"),
    ),
    "ca_passphrase": (
        "s3cret",
        to.CA_INFO.gets("passphrase", "s3cret"),
        to.NEW_CAS.gets("passphrase", "s3cret"),
        to.SIGNING.gets("passphrase", "s3cret"),
    ),
    "ca_days": ("900", to.NEW_CAS.gets("days", 900)),
    "certificate_days": ("80", to.SIGNING.gets("days", 80)),
    "renew_before_days": (
        "21",
        to.INSPECTION.gets("expires_within_days", 21),
        to.INSPECTION.gets("certificates.0.renew_before_days", 21),
        to.METRICS_JOB.gets("renew_before_days", 21),
    ),
    "certificate_names": (["lb.example"], to.SIGNING.gets("certificates.0.names.-1", "lb.example")),
    "ca_cert": (
        "/a",
        to.GIVEN_CAS.gets("bundles.ca", "content of /a"),
        to.HOST_SETTINGS.gets("ETCD_TRUSTED_CA_FILE", "/a"),
    ),
    "peer_ca_cert": (
        "/a",
        to.GIVEN_CAS.gets("bundles.peer_ca", "content of /a"),
        to.HOST_SETTINGS.gets("ETCD_PEER_TRUSTED_CA_FILE", "/a"),
    ),
    "server_cert": (
        "/a",
        to.given_file("server.crt").gets("content", "content of /a"),
        to.HOST_SETTINGS.gets("ETCD_CERT_FILE", "/a"),
    ),
    "server_key": (
        "/a",
        to.given_file("server.key").gets("content", "content of /a"),
        to.HOST_SETTINGS.gets("ETCD_KEY_FILE", "/a"),
    ),
    "peer_cert": (
        "/a",
        to.given_file("peer.crt").gets("content", "content of /a"),
        to.HOST_SETTINGS.gets("ETCD_PEER_CERT_FILE", "/a"),
    ),
    "peer_key": (
        "/a",
        to.given_file("peer.key").gets("content", "content of /a"),
        to.HOST_SETTINGS.gets("ETCD_PEER_KEY_FILE", "/a"),
    ),
    "client_cert": ("/a", to.given_file("client.crt").gets("content", "content of /a")),
    "client_key": ("/a", to.given_file("client.key").gets("content", "content of /a")),
    "host_ca_cert": (
        "/a",
        to.QUERY.gets("connection.ca_cert", "/a"),
        to.BACKUP_JOB.gets("connection.ca_cert", "/a"),
        to.MAINTAIN_JOB.gets("connection.ca_cert", "/a"),
    ),
    "host_client_cert": ("/a", to.QUERY_WITH_FILES.gets("connection.client_cert", "/a")),
    "host_client_key": ("/a", to.QUERY_WITH_FILES.gets("connection.client_key", "/a")),
    "validate_certs": (
        "no",
        to.QUERY.gets("connection.validate_certs", False),
        to.BACKUP_JOB.gets("connection.validate_certs", False),
    ),
    "rotate_ca": ("yes", to.ROTATION.gets("switch_ca", True)),
    "keep_old_ca": ("yes", to.CA_ROTATION.gets("replace_ca", False)),
    "pause_rotation": ("yes", to.CA_ROTATION.gets("switch_ca", False)),
    # Authentication and clients
    "root_password": (
        "s3cret",
        to.AUTHENTICATION.gets("root_password", "s3cret"),
        to.QUERY.gets("connection.password", "s3cret"),
        to.RESTORE.gets("root_password", "s3cret"),
        to.BACKUP_JOB.gets("connection.password", "s3cret"),
        to.MAINTAIN_JOB.gets("connection.password", "s3cret"),
        to.METRICS_JOB.gets("connection.password", "s3cret"),
    ),
    "previous_root_password": (
        "0ld",
        to.QUERY.given(root_password="s3cret").gets("connection.previous_password", "0ld"),
        to.RESTORE.gets("previous_root_password", "0ld"),
    ),
    "clients": ([CLIENT], to.CLIENT_USER.gets("name", "db"), to.CLIENT_USER.gets("user_password", "pw")),
    # Backups
    "backup_dir": ("/srv/backups", to.BACKUP.gets("controller.dest", "/srv/backups")),
    "backup_before_change": ("no", to.CA_ROTATION.gets("back_up", False)),
    "backup_schedule": ("hourly", to.BACKUP_TIMER.gets("OnCalendar", "hourly")),
    "backup_wal_interval": ("45", to.ARCHIVE_JOB.gets("interval", 45), to.ARCHIVE_TIMER.gets("OnUnitActiveSec", "45")),
    "backup_host_dir": (
        "/srv/backups",
        to.BACKUP_JOB.gets("directory", "/srv/backups"),
        to.BACKUP_UNIT.gets("ReadWritePaths", "/srv/backups"),
        to.INSPECTION.gets("backup_dir", "/srv/backups"),
    ),
    "backup_keep": ("3", to.BACKUP.gets("controller.retention.0", 3), to.BACKUP_JOB.gets("keep", 3)),
    "backup_keep_days": ("14", to.BACKUP.gets("controller.retention.1", 14), to.BACKUP_JOB.gets("keep_days", 14)),
    "backup_rehearse": (
        "yes",
        to.BACKUP.gets("rehearse_with", "/usr/bin/etcd"),
        to.BACKUP_JOB.gets("rehearse_with", "/usr/bin/etcd"),
    ),
    "backup_offsite_command": (
        ["upload", "{path}"],
        to.BACKUP.given(backup_recipients=RECIPIENT).gets("controller.offsite_command", ["upload", "{path}"]),
        to.BACKUP_JOB.gets("offsite_command", ["upload", "{path}"]),
    ),
    "backup_host_offsite_command": (["upload", "{path}"], to.BACKUP_JOB.gets("offsite_command", ["upload", "{path}"])),
    "backup_offsite_timeout": (
        "55",
        to.BACKUP.gets("controller.offsite_timeout", 55),
        to.BACKUP_JOB.gets("offsite_timeout", 55),
    ),
    "backup_recipients": (
        RECIPIENT,
        to.BACKUP.gets("controller.recipients", [RECIPIENT]),
        to.BACKUP_JOB.gets("recipients", [RECIPIENT]),
    ),
    "backup_identity": ("/keys.txt", to.BACKUP.gets("controller.identity", "/keys.txt")),
    "rehearse_from": (
        "/a.db",
        to.REHEARSAL.gets("controller.src", "/a.db"),
        to.REHEARSAL.gets("rehearse_with", "/usr/bin/etcd"),
    ),
    # Restores and recoveries
    "restore_from": ("/missing/a.db", to.BACKUP_SEARCH.gets("path", "/missing/a.db")),
    "restore_until": ("14", to.WAL_SEARCH.gets("with_earlier", True), to.KEY_REPLAY.gets("last_index", 14)),
    "restore_revision": ("03", to.KEY_PLAN.gets("revision", 3)),
    "restore_keys": ("/a, b*", to.KEY_SEARCH.gets("patterns", ["/a, b*"]), to.KEY_PLAN.gets("patterns", ["/a, b*"])),
    "restore_again": (
        "second",
        to.RESTORE_PLAN.gets("restore_token", "etcdsecond"),
        to.RESTORE.gets("initial_cluster_token", "etcdsecond"),
    ),
    "restore_max_size": (
        "1GiB",
        to.RESTORE.gets("max_size", 2**30),
        to.REHEARSAL.given(rehearse_from="/a.db").gets("controller.max_size", 2**30),
    ),
    "restore_skip_hash_check": (
        "yes",
        to.RESTORE.gets("skip_hash_check", True),
        to.REHEARSAL.given(rehearse_from="/a.db").gets("controller.skip_hash_check", True),
    ),
    "recover_from": ("n3", to.RECOVERY_PLAN.gets("survivor", "n3")),
    "recover_database_only": ("yes", to.RECOVERY_PLAN.gets("database_only", True)),
    # Timeouts
    "request_timeout": (
        "40",
        to.QUERY.gets("connection.request_timeout", 40),
        to.BACKUP_JOB.gets("connection.request_timeout", 40),
        to.MAINTAIN_JOB.gets("connection.request_timeout", 40),
    ),
    "wait_timeout": (
        "91",
        to.PLAN.gets("wait_timeout", 91),
        to.STAGING.gets("change.wait_timeout", 91),
        to.RESTART.gets("wait_timeout", 91),
        to.LEASE.gets("ttl", 1533),
        to.MAINTAIN_JOB.gets("wait_timeout", 91),
    ),
    "stall_timeout": (
        "33",
        to.PROMOTION.gets("stall_timeout", 33),
        to.BACKUP.gets("stall_timeout", 33),
        to.BACKUP_JOB.gets("stall_timeout", 33),
    ),
    "wait_for_run": ("45", to.LEASE_WAIT.gets("seconds", 45)),
}
