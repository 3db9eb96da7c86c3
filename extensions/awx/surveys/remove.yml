---
name: Remove an etcd member
description: Removes a member from the cluster and stops its etcd service
spec:
  - question_name: Member
    question_description: Name of the member to remove
    variable: etcd_cluster_member
    type: text
    required: true
  - question_name: Delete its data
    question_description: Whether to also delete the member's data directory
    variable: etcd_cluster_wipe_stale_data
    type: multiplechoice
    choices: ["false", "true"]
    default: "false"
    required: true
