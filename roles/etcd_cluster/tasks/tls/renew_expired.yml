---
# The members cannot be queried yet, so their disks identify the cluster.
- name: Take the lease on the first host
  quorum.etcd.role_step: {name: lease.take}
  run_once: true

- name: Inspect the host
  quorum.etcd.role_step: {name: hosts.inspect_briefly}
  register: etcd_cluster__observed

- name: Identify the cluster
  quorum.etcd.role_step: {name: identity.verify, options: {queries: false}}
  run_once: true

- name: Check the disks, and update the CA directory, if needed
  quorum.etcd.role_step: {name: expired.prepare}
  run_once: true

- name: Install the renewed certificates, if any
  quorum.etcd.role_step: {name: expired.install}

- name: Start any members that are stopped or have an expired CA
  quorum.etcd.role_step: {name: expired.start}

- name: Discover the renewed certificates
  ansible.builtin.import_tasks: "{{ role_path }}/tasks/phases/options.yml"
  vars:
    etcd_cluster__entry_point: adopt

- name: Wait until the members are healthy
  quorum.etcd.role_step: {name: expired.await_members}
  when: etcd_cluster__expired.is_cut_off and not etcd_cluster__desired.check_mode
  run_once: true

- name: Read the CAs again, if any
  quorum.etcd.role_step: {name: ca.read}
  register: etcd_cluster__ca
  run_once: true
