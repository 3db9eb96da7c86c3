---
- name: Renew the lease before the change
  ansible.builtin.import_tasks: common/renew_lease.yml

# Keys first: until its certificate follows, the CA in new-signing signs, and after that the one in the other place,
# which is the same. The keys of the old CAs end here.
- name: Replace the old CAs
  run_once: true
  delegate_to: "{{ etcd_cluster__options.ca_host }}"
  become: "{{ not etcd_cluster__ca_is_local }}"
  vars:
    ansible_python_interpreter: "{{ etcd_cluster__ca_python }}"
  block:
    - name: Copy the new CAs over the old ones
      ansible.builtin.copy:
        remote_src: true
        src: "{{ etcd_cluster__options.ca_dir }}/new-signing/{{ etcd_cluster__one }}"
        dest: "{{ etcd_cluster__options.ca_dir }}/{{ etcd_cluster__one }}"
        mode: preserve
      loop: [ca.key, peer-ca.key, ca.crt, peer-ca.crt]
      loop_control:
        loop_var: etcd_cluster__one
      diff: false

    - name: Remove the directory of the new CAs
      ansible.builtin.file:
        path: "{{ etcd_cluster__options.ca_dir }}/new-signing"
        state: absent

- name: Read the CAs again
  ansible.builtin.include_tasks: tls/read_ca.yml

- name: Roll out the new CAs alone
  ansible.builtin.include_tasks: tls/roll_out_bundles.yml
