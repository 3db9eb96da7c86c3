---
- name: Check that no client would be locked out
  quorum.etcd.role_check:
    name: reachable_clients
  run_once: true

- name: Renew the lease
  ansible.builtin.import_tasks: "{{ role_path }}/tasks/lease/renew.yml"

- name: Replace the old CAs
  run_once: true
  delegate_to: "{{ etcd_cluster__desired.ca_host }}"
  become: "{{ etcd_cluster__desired.ca_is_remote }}"
  vars:
    ansible_connection: "{{ etcd_cluster__ca_connection }}"
    ansible_python_interpreter: "{{ etcd_cluster__ca_python }}"
  block:
    # Keys first: the CA in new-signing keeps signing until its certificate has been copied.
    - name: Copy the new CAs over the old ones
      ansible.builtin.copy:
        remote_src: true
        src: "{{ etcd_cluster__options.ca_dir }}/new-signing/{{ etcd_cluster__item }}"
        dest: "{{ etcd_cluster__options.ca_dir }}/{{ etcd_cluster__item }}"
        mode: preserve
      loop: [ca.key, peer-ca.key, ca.crt, peer-ca.crt]
      loop_control:
        loop_var: etcd_cluster__item
      diff: false

    - name: Remove the new-signing directory
      ansible.builtin.file:
        path: "{{ etcd_cluster__options.ca_dir }}/new-signing"
        state: absent

- name: Read the CAs again
  ansible.builtin.import_tasks: "{{ role_path }}/tasks/ca/read.yml"
