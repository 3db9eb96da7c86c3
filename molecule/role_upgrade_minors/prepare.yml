---
- name: Build the release archives
  ansible.builtin.import_playbook: ../shared/pack_releases.yml
  vars:
    packed: ["{{ tested['3.5'] }}", "{{ tested['3.6'] }}", "{{ tested['3.7'] }}"]
