---
- name: Build the release archives
  ansible.builtin.import_playbook: ../shared/pack_releases.yml
  vars:
    # The last is the default for runs that do not set `archived`.
    packed: ["{{ tested['3.7'] }}", "{{ tested['3.6'] }}", "{{ tested['3.5'] }}"]
