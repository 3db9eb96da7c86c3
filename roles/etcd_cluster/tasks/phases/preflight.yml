---
- name: Take the lease on the first host
  quorum.etcd.role_step: {name: lease.take}
  run_once: true

- name: Examine the hosts
  ansible.builtin.import_tasks: >-
    {{ role_path }}/tasks/{{ 'limit' if ansible_limit is defined else 'phases' }}/examine.yml

- name: Prepare the hosts
  ansible.builtin.include_tasks: phases/prepare.yml
  when: etcd_cluster__checked.preparations | length > 0
