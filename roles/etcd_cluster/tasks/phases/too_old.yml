---
# This refusal is not in a plugin, because ansible-core 2.10 and older cannot load the collection's plugins.
- name: Check the version of ansible-core
  ansible.builtin.fail:
    msg: >-
      Refused (ansible_unsupported): quorum.etcd needs ansible-core 2.14 or newer, but this is
      {{ ansible_version.full }}. With Python 3.9 or newer, run python3 -m venv ~/ansible && ~/ansible/bin/pip install
      ansible-core, and use ~/ansible/bin/ansible-playbook. Debian 12, Ubuntu 24.04 and RHEL 9 have a suitable
      ansible-core package.
  run_once: true
  any_errors_fatal: true
