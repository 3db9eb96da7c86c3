---
- name: Fetch what the scenario needs
  ansible.builtin.import_playbook: dependencies.yml
  vars:
    created_by: testbed

- name: Create the hosts and the initial cluster
  ansible.builtin.import_playbook: ../../tests/testbed/etcd_testbed/molecule_driver/playbooks/create.yml
