---
name: Upgrade the etcd members
description: Upgrades the members one at a time, the leader last
spec:
  - question_name: etcd version
    question_description: The full version, such as 3.6.18. The inventory must name its packages or archive.
    variable: etcd_cluster_upgrade_to
    type: text
    required: true
  - question_name: Restart members to take snapshots
    question_description: Whether members may be restarted first if the new version cannot read their WAL
    variable: etcd_cluster_upgrade_take_snapshots
    type: multiplechoice
    choices: ["true", "false"]
    default: "true"
    required: true
