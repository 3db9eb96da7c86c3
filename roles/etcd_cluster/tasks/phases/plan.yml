---
- name: Plan the cluster changes
  quorum.etcd.role_step: {name: plan.cluster, options: {may_reset: true}}
  register: etcd_cluster__plan
  diff: true
  run_once: true

- name: Check the plan against the clients and the hosts' certificates
  ansible.builtin.include_tasks: phases/review.yml
  when: etcd_cluster__plan.needs_review
