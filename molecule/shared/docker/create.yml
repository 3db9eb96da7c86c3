---
- name: Fetch etcd and the image
  ansible.builtin.import_playbook: ../dependencies.yml
  vars:
    created_by: docker

- name: Create the platforms with the playbook of molecule-plugins
  ansible.builtin.import_playbook: "{{ lookup('docker_driver_playbook', 'create.yml') }}"
