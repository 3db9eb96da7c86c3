---
- name: Build the release archives
  ansible.builtin.import_playbook: ../shared/pack_releases.yml
  vars:
    # The last is the default for runs that do not set `archived`.
    packed: [3.7.3, 3.6.16, 3.5.34]
