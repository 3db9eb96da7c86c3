---
- name: Build the release archives
  ansible.builtin.import_playbook: ../shared/pack_releases.yml
  vars:
    packed: [3.5.34, 3.6.16, 3.7.3]
