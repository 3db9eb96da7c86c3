---
# The playbook `uninstall`: stops the cluster, and removes what the role has installed on its hosts.
- name: Check the options
  ansible.builtin.import_tasks: phases/options.yml
  vars:
    etcd_cluster__entry_point: uninstall

- name: Uninstall the cluster
  any_errors_fatal: true
  block:
    - name: Take the lease on the first host
      quorum.etcd.role_step: {name: lease.take}
      run_once: true

    - name: Inspect the host
      quorum.etcd.role_step: {name: hosts.inspect_installation}
      register: etcd_cluster__observed

    - name: Identify the cluster
      quorum.etcd.role_step: {name: identity.verify}
      run_once: true

    - name: Check the confirmation and query the cluster, if it runs
      quorum.etcd.role_step: {name: uninstall.query}
      register: etcd_cluster__status
      run_once: true

    - name: Read the member list from the data, if needed
      quorum.etcd.role_step: {name: uninstall.read_data}
      register: etcd_cluster__data_dir

    - name: Check that the group has all members
      quorum.etcd.role_step: {name: uninstall.check}
      register: etcd_cluster__disposal
      run_once: true

    - name: Back up the cluster before the change
      ansible.builtin.include_tasks: phases/backup.yml
      when: etcd_cluster__disposal.takes_backup

    - name: Record that the removal has begun
      quorum.etcd.role_step: {name: uninstall.begin}

    - name: Remove the timers and stop the member
      quorum.etcd.role_step: {name: uninstall.stop}

    - name: Set aside any data that has no backup
      quorum.etcd.role_step: {name: uninstall.set_aside}

    - name: Delete the files
      quorum.etcd.role_step: {name: uninstall.delete}
      register: etcd_cluster__uninstalled
  always:
    - name: Release the lease
      ansible.builtin.include_tasks: phases/release.yml

- name: Show the summary
  ansible.builtin.import_tasks: phases/summary.yml
