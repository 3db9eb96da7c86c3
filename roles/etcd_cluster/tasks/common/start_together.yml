---
- name: Bootstrap a new cluster
  ansible.builtin.include_tasks: moves/bootstrap.yml
  when: etcd_cluster__plan.bootstrap | length > 0

- name: Start the members that have their data
  ansible.builtin.include_tasks: moves/start_existing.yml
  when: etcd_cluster__plan.start | length > 0

- name: Stop the old cluster, and take the final snapshot of the survivor
  ansible.builtin.include_tasks: recover/stop_and_save.yml
  when: etcd_cluster__plan.restore | length > 0 and etcd_cluster__survivor is defined

- name: Restore the members from a snapshot
  ansible.builtin.include_tasks: restore/restore_members.yml
  when: etcd_cluster__plan.restore | length > 0
