---
# If another run has taken the lease, the staged binaries are its own.
- name: Renew the lease before cleaning up
  ansible.builtin.include_tasks:
    file: lease/renew.yml
    apply: {ignore_errors: true, ignore_unreachable: true}
  when: etcd_cluster__cleanup.downloads | length > 0 and etcd_cluster__lease.holder is defined

- name: Remove the staging directory
  ansible.builtin.file:
    path: "{{ etcd_cluster__desired.staging_dir }}"
    state: absent
  register: etcd_cluster__unpacked
  when: inventory_hostname in etcd_cluster__cleanup.downloads
  ignore_unreachable: true

# After a run_once task has failed, Ansible runs `always` on one host only.
- name: Remove the staging directory on failed hosts
  ansible.builtin.file:
    path: "{{ hostvars[etcd_cluster__item].etcd_cluster__options.desired.staging_dir }}"
    state: absent
  loop: "{{ etcd_cluster__cleanup.downloads }}"
  loop_control:
    loop_var: etcd_cluster__item
  run_once: true
  delegate_to: "{{ etcd_cluster__item }}"
  ignore_unreachable: true
