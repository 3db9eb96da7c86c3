---
# Skips the stage in which the old CAs sign. The members get the new CAs together with their certificates.
- name: Create new CAs
  ansible.builtin.include_tasks: rotation/create_ca.yml
  when: lookup('quorum.etcd.role_value', 'lacks_ca_keys')

- name: Sign with the new CAs
  ansible.builtin.include_tasks: rotation/switch_ca.yml
