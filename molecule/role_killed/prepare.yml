---
- name: Build the release archives
  ansible.builtin.import_playbook: ../shared/pack_releases.yml
  vars:
    packed: "{{ lookup('ansible.builtin.env', 'QUORUM_ETCD_HOPS').split('-') | unique }}"
