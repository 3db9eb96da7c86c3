---
requires_ansible: '>=2.14.0'
action_groups:
  etcd:
    - etcd_alarm
    - etcd_alarm_info
    - etcd_authentication
    - etcd_backup
    - etcd_cluster_info
    - etcd_defrag
    - etcd_downgrade
    - etcd_gate
    - etcd_leader
    - etcd_member
    - etcd_restart
    - etcd_role
    - etcd_snapshot
    - etcd_user
plugin_routing:
  filter:
    log_complaints:
      tombstone:
        removal_version: 1.0.0
        warning_text: Read the log with journalctl, or run quorum.etcd.status.
    option_problems:
      tombstone:
        removal_version: 1.0.0
        warning_text: Run quorum.etcd.plan, which validates the variables.
  lookup:
    pem:
      tombstone:
        removal_version: 1.0.0
        warning_text: Use ansible.builtin.file, and check certificates with quorum.etcd.given_certificate_check.
  modules:
    etcd_ca_info:
      tombstone:
        removal_version: 1.0.0
        warning_text: Run quorum.etcd.check for expiring CAs. The CA directory shows the stage of a rotation.
    etcd_certificate_plan:
      tombstone:
        removal_version: 1.0.0
        warning_text: Run quorum.etcd.plan, which lists the certificates that are due.
    etcd_host_info:
      tombstone:
        removal_version: 1.0.0
        warning_text: Run quorum.etcd.status or quorum.etcd.check, which inspect the hosts.
    etcd_served_certificate:
      tombstone:
        removal_version: 1.0.0
        warning_text: Run quorum.etcd.check, which tests the TLS handshakes.
    evaluate:
      tombstone:
        removal_version: 1.0.0
        warning_text: Use ansible.builtin.set_fact and ansible.builtin.assert.
    member_certificates:
      tombstone:
        removal_version: 1.0.0
        warning_text: Run quorum.etcd.deploy, which issues the certificates of members and managed clients.
    role_check:
      tombstone:
        removal_version: 1.0.0
        warning_text: Run the role, which makes its checks itself.
  test:
    same_release:
      tombstone:
        removal_version: 1.0.0
        warning_text: Use ansible.builtin.version.
