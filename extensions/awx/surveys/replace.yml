---
name: Replace an etcd member
description: Replaces a member with a new host of the group, or wipes and rebuilds it on the same host
spec:
  - question_name: Member
    question_description: Name of the member to replace
    variable: etcd_cluster_member
    type: text
    required: true
