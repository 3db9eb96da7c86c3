---
# Both new CAs exist before members are to trust them.
- name: Remove the remains of an earlier run
  ansible.builtin.file:
    path: "{{ etcd_cluster__options.ca_dir }}/{{ etcd_cluster__one }}"
    state: absent
  loop: [new-prepared, new-trusted, new-signing]
  loop_control:
    loop_var: etcd_cluster__one
  run_once: true
  delegate_to: "{{ etcd_cluster__options.ca_host }}"
  become: "{{ not etcd_cluster__ca_is_local }}"
  vars:
    ansible_python_interpreter: "{{ etcd_cluster__ca_python }}"

- name: Create new CAs
  ansible.builtin.include_tasks: tls/create_ca.yml
  vars:
    etcd_cluster__new_ca_dir: "{{ etcd_cluster__options.ca_dir }}/new-prepared"

- name: Let the new CAs be trusted
  ansible.builtin.include_tasks: tls/enter_stage.yml
  vars:
    etcd_cluster__from: new-prepared
    etcd_cluster__to: new-trusted
