---
- name: Build the release archives
  ansible.builtin.import_playbook: ../shared/pack_releases.yml
  vars:
    packed: [3.4.23, "{{ tested['3.5'] }}"]
