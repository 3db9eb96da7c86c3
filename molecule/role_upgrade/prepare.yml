---
- name: Build the release archives
  ansible.builtin.import_playbook: ../shared/pack_releases.yml
  vars:
    packed: [3.4.23, 3.5.34]
