---
# `molecule test` begins with a destroy step, which usually has nothing to remove and would still take several seconds.
- name: Look for the scenario's containers
  hosts: localhost
  connection: local
  gather_facts: false
  tasks:
    - name: List the containers
      ansible.builtin.command: docker ps --all
      register: containers
      changed_when: false
      failed_when: false

- name: Destroy the platforms with the playbook of molecule-plugins
  ansible.builtin.import_playbook: "{{ lookup('docker_driver_playbook', 'destroy.yml') }}"
  when: >-
    containers.rc != 0
    or molecule_yml.platforms | selectattr('name', 'in', containers.stdout.split()) | list != []
    or molecule_yml.platforms | molecule_get_docker_networks != []
