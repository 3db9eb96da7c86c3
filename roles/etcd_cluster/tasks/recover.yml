---
# The playbook `recover`: a new cluster from what is left of one that has lost its quorum for good.
- name: Find out which hosts can be reached
  ansible.builtin.ping:
  register: etcd_cluster__reply
  ignore_unreachable: true

- name: Stop if no host can be reached
  ansible.builtin.fail:
    msg: >-
      None of the hosts of the group can be reached. Check the network, and the login of
      Ansible (ansible {{ ansible_play_hosts_all | join(',') }} -m ping), then run this again.
  when: >-
    ansible_play_hosts_all | map('extract', hostvars) | rejectattr('etcd_cluster__reply.unreachable', 'defined') | list
    | length == 0
  run_once: true

# They cannot be fenced, and must not keep the others from being recovered.
- name: Go on without the hosts that cannot be reached
  ansible.builtin.meta: end_host
  when: etcd_cluster__reply.unreachable | default(false)

- name: Check the options
  ansible.builtin.import_tasks: common/check_options.yml
  vars:
    etcd_cluster__entry_point: recover
    etcd_cluster__left_out: &unreachable >-
      {{ ansible_play_hosts_all | map('extract', hostvars)
         | selectattr('etcd_cluster__reply.unreachable', 'defined') | map(attribute='inventory_hostname') | list }}

- name: Recover the cluster from the data of one host
  any_errors_fatal: true
  module_defaults:
    group/quorum.etcd.etcd: "{{ etcd_cluster__connection }}"
  vars:
    etcd_cluster__left_out: *unreachable
    etcd_cluster__due_certificates: "{{ (etcd_cluster__certificate_plan | default({})).due | default([]) }}"
    # Without the user's consent nothing is changed.
    etcd_cluster__only_shows: "{{ ansible_check_mode or not etcd_cluster__options.recover_from }}"
  block:
    - name: Take the lease, and gather the state of the hosts
      ansible.builtin.import_tasks: common/check_and_gather.yml

    - name: Plan the recovery
      ansible.builtin.import_tasks: recover/plan_recovery.yml

    - name: Make a new cluster
      ansible.builtin.include_tasks: recover/recover_members.yml
      when: etcd_cluster__recovery.action == 'recover' and not ansible_check_mode

    - name: Start the members that an interrupted run has left stopped
      ansible.builtin.include_tasks: common/start_all.yml
      when: etcd_cluster__recovery.action == 'start' and not ansible_check_mode

    - name: Show that there is nothing to do
      quorum.etcd.show:
        text: The cluster has a quorum, and a healthy member on every host that can be reached. There is nothing to do.
      run_once: true
      when: etcd_cluster__recovery is not changed
  always:
    - name: Release the lease of the cluster
      ansible.builtin.import_tasks: common/release_lease.yml
