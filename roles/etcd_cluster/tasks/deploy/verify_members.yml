---
- name: Query the cluster
  quorum.etcd.etcd_cluster_info:
    expires_within_days: 0
    desired_members: "{{ etcd_cluster__group.members }}"
  register: etcd_cluster__status
  # Right after a change, a busy member may miss one request.
  until: etcd_cluster__status is succeeded
  retries: 3
  delay: 1
  run_once: true
  delegate_to: "{{ etcd_cluster__query_host }}"

- name: Verify that every host has a healthy voting member
  quorum.etcd.role_check:
    name: healthy_voters
  run_once: true
