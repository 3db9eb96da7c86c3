---
# Later plans replace the one that was applied.
- name: Record the changes for the summary
  ansible.builtin.set_fact:
    etcd_cluster__history: "{{ lookup('quorum.etcd.role_value', 'history') }}"
  run_once: true
