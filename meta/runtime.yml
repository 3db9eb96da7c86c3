---
requires_ansible: '>=2.14.0'
action_groups:
  etcd:
    - etcd_alarm
    - etcd_alarm_info
    - etcd_authentication
    - etcd_backup
    - etcd_cluster_info
    - etcd_cluster_plan
    - etcd_defrag
    - etcd_downgrade
    - etcd_gate
    - etcd_leader
    - etcd_member
    - etcd_recovery_plan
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
  modules:
    etcd_certificate_plan:
      tombstone:
        removal_version: 1.0.0
        warning_text: Run quorum.etcd.plan, which lists the certificates that are due.
    evaluate:
      tombstone:
        removal_version: 1.0.0
        warning_text: Use ansible.builtin.set_fact and ansible.builtin.assert.
    role_check:
      tombstone:
        removal_version: 1.0.0
        warning_text: Run the role, which makes its checks itself.
  test:
    same_release:
      tombstone:
        removal_version: 1.0.0
        warning_text: Use ansible.builtin.version.
