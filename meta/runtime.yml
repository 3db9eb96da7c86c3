---
requires_ansible: '>=2.18.0'
action_groups:
  etcd:
    - etcd_alarm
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
  modules:
    # Inside the role, this action selects the playbooks' advice, shows progress and shortens failures.
    etcd_alarm: {action_plugin: quorum.etcd.etcd_member}
    etcd_authentication: {action_plugin: quorum.etcd.etcd_member}
    etcd_certificate_check: {action_plugin: quorum.etcd.etcd_member}
    etcd_certificate_plan: {action_plugin: quorum.etcd.etcd_member}
    etcd_cluster_info: {action_plugin: quorum.etcd.etcd_member}
    etcd_data_dir_info: {action_plugin: quorum.etcd.etcd_member}
    etcd_defrag: {action_plugin: quorum.etcd.etcd_member}
    etcd_downgrade: {action_plugin: quorum.etcd.etcd_member}
    etcd_gate: {action_plugin: quorum.etcd.etcd_member}
    etcd_restart: {action_plugin: quorum.etcd.etcd_member}
    etcd_role: {action_plugin: quorum.etcd.etcd_member}
    etcd_served_certificate: {action_plugin: quorum.etcd.etcd_member}
    etcd_snapshot: {action_plugin: quorum.etcd.etcd_member}
    etcd_snapshot_restore: {action_plugin: quorum.etcd.etcd_member}
    etcd_user: {action_plugin: quorum.etcd.etcd_member}
    member_change: {action_plugin: quorum.etcd.etcd_member}
    member_preflight: {action_plugin: quorum.etcd.etcd_member}
    member_service: {action_plugin: quorum.etcd.etcd_member}
