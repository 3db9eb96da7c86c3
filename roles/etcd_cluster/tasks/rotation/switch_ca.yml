---
- name: Check that no client would be locked out
  quorum.etcd.role_check:
    name: reachable_clients
  run_once: true

- name: Renew the lease
  ansible.builtin.import_tasks: "{{ role_path }}/tasks/lease/renew.yml"

- name: Move the new CAs to new-signing
  ansible.builtin.command:
    argv: [mv, new-trusted, new-signing]
    chdir: "{{ etcd_cluster__options.ca_dir }}"
    creates: new-signing
  run_once: true
  delegate_to: "{{ etcd_cluster__desired.ca_host }}"
  become: "{{ etcd_cluster__desired.ca_is_remote }}"
  vars:
    ansible_connection: "{{ etcd_cluster__ca_connection }}"
    ansible_python_interpreter: "{{ etcd_cluster__ca_python }}"

- name: Read the CAs again
  ansible.builtin.import_tasks: "{{ role_path }}/tasks/ca/read.yml"

- name: Inspect the hosts again
  ansible.builtin.import_tasks: "{{ role_path }}/tasks/host/inspect.yml"

- name: Plan the certificates again
  ansible.builtin.import_tasks: "{{ role_path }}/tasks/tls/plan.yml"
