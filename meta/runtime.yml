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
