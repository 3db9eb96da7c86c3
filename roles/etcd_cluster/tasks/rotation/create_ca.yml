---
# Both new CAs must exist before the members trust them.
- name: Remove the leftovers of an earlier rotation
  ansible.builtin.file:
    path: "{{ etcd_cluster__options.ca_dir }}/{{ etcd_cluster__item }}"
    state: absent
  loop: [new-prepared, new-trusted, new-signing]
  loop_control:
    loop_var: etcd_cluster__item
  run_once: true
  delegate_to: "{{ etcd_cluster__desired.ca_host }}"
  become: "{{ etcd_cluster__desired.ca_is_remote }}"
  vars:
    ansible_connection: "{{ etcd_cluster__ca_connection }}"
    ansible_python_interpreter: "{{ etcd_cluster__ca_python }}"

- name: Create the new CAs
  ansible.builtin.import_tasks: "{{ role_path }}/tasks/ca/create.yml"
  vars:
    etcd_cluster__new_ca_dir: "{{ etcd_cluster__options.ca_dir }}/new-prepared"

- name: Renew the lease
  ansible.builtin.import_tasks: "{{ role_path }}/tasks/lease/renew.yml"

- name: Move the new CAs to new-trusted
  ansible.builtin.command:
    argv: [mv, new-prepared, new-trusted]
    chdir: "{{ etcd_cluster__options.ca_dir }}"
    creates: new-trusted
  run_once: true
  delegate_to: "{{ etcd_cluster__desired.ca_host }}"
  become: "{{ etcd_cluster__desired.ca_is_remote }}"
  vars:
    ansible_connection: "{{ etcd_cluster__ca_connection }}"
    ansible_python_interpreter: "{{ etcd_cluster__ca_python }}"

- name: Read the CAs again
  ansible.builtin.import_tasks: "{{ role_path }}/tasks/ca/read.yml"
