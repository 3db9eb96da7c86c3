---
# The playbook `recover`: creates a new cluster from the data of one that has permanently lost quorum.
- name: Find the reachable hosts
  ansible.builtin.ping:
  register: etcd_cluster__ping
  become: false
  ignore_unreachable: true

- name: Check that a host is reachable
  ansible.builtin.fail:
    msg: >-
      No host in the group is reachable. Check the network and Ansible's login
      (ansible {{ ansible_play_hosts_all | join(',') }} -m ping), and run the playbook again.
  when: etcd_cluster__unreachable | length == ansible_play_hosts_all | length
  run_once: true
  vars:
    etcd_cluster__unreachable: &unreachable >-
      {{ ansible_play_hosts_all | map('extract', hostvars) | selectattr('etcd_cluster__ping.unreachable', 'defined')
         | map(attribute='inventory_hostname') | list }}

# They cannot be fenced, and must not block the recovery.
- name: Continue without the unreachable hosts
  ansible.builtin.meta: end_host
  when: etcd_cluster__ping.unreachable | default(false)

- name: Check the options
  ansible.builtin.import_tasks: phases/options.yml
  vars:
    etcd_cluster__entry_point: recover
    etcd_cluster__unreachable: *unreachable

- name: Recover the cluster from the data of one host
  any_errors_fatal: true
  module_defaults:
    group/quorum.etcd.etcd: "{{ etcd_cluster__connection }}"
  vars:
    etcd_cluster__unreachable: *unreachable
  block:
    - name: Provide the binary of a static pod
      ansible.builtin.include_tasks: foreign/copy_binary.yml
      when: etcd_cluster__desired.image | length > 0 and not etcd_cluster__desired.read_only

    - name: Preflight
      ansible.builtin.import_tasks: phases/preflight.yml

    - name: Plan
      ansible.builtin.import_tasks: recovery/plan.yml

    - name: Rebuild the cluster
      ansible.builtin.include_tasks: recovery/rebuild.yml
      when: etcd_cluster__recovery.action == 'recover' and not ansible_check_mode

    - name: Start the members that an interrupted run stopped
      ansible.builtin.include_tasks: moves/start_all.yml
      when: etcd_cluster__recovery.action == 'start' and not ansible_check_mode

    - name: Finish the restore of another tool's cluster
      ansible.builtin.include_tasks: foreign/finish_restore.yml
      when: etcd_cluster__desired.is_foreign and not etcd_cluster__desired.read_only

    - name: Report that there is nothing to do
      quorum.etcd.show:
        text: The cluster has quorum and a healthy member on every reachable host. There is nothing to do.
      run_once: true
      when: etcd_cluster__recovery is not changed
  always:
    - name: Release the lease
      ansible.builtin.import_tasks: lease/release.yml

- name: Report the result
  ansible.builtin.import_tasks: phases/summary.yml
  vars:
    etcd_cluster__unreachable: *unreachable
