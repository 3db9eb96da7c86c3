---
# Each file is changed by one rename or not at all, so a run that was killed is finished by the next one.
# From the group as well: who shares the CAs with a group on purpose does not leave them open to everybody.
- name: Take permissions on the CAs away from other users
  ansible.builtin.file:
    path: "{{ etcd_cluster__one }}"
    mode: go=
  loop: "{{ etcd_cluster__ca.exposed }}"
  loop_control:
    loop_var: etcd_cluster__one
  run_once: true
  delegate_to: "{{ etcd_cluster__options.ca_host }}"
  become: "{{ not etcd_cluster__ca_is_local }}"
  vars:
    ansible_python_interpreter: "{{ etcd_cluster__ca_python }}"

# In a file of its own, since it needs a collection, which the rest does not.
- name: Encrypt the keys of the CAs
  ansible.builtin.include_tasks: tls/encrypt_keys.yml
  when: etcd_cluster__keys_to_encrypt | length > 0

- name: Read the CAs again
  ansible.builtin.include_tasks: tls/read_ca.yml
