---
# Installs the CA bundles with a rolling restart, and renews the certificates that are due.
- name: Inspect the host again
  quorum.etcd.role_step: {name: hosts.inspect}
  register: etcd_cluster__observed

- name: Plan the certificates again
  quorum.etcd.role_step: {name: hosts.check, options: {is_prepared: true}}
  register: etcd_cluster__checked

- name: Plan the cluster changes
  quorum.etcd.role_step: {name: plan.cluster}
  register: etcd_cluster__plan
  diff: true
  run_once: true

- name: Roll out the CA bundles
  when: etcd_cluster__plan.has_due_certificates or etcd_cluster__plan.has_moves
  block:
    - name: Issue the certificates, if any are due
      quorum.etcd.role_step: {name: ca.issue}
      register: etcd_cluster__issued
      no_log: true

    - name: Stage and test the changed files, if any
      quorum.etcd.role_step: {name: change.stage}
      register: etcd_cluster__change

    - name: Make the planned moves
      ansible.builtin.include_tasks: moves/{{ etcd_cluster__move.file }}.yml
      loop: "{{ lookup('quorum.etcd.role_value', 'moves') }}"
      loop_control:
        loop_var: etcd_cluster__move
        label: "{{ etcd_cluster__move.label }}"

- name: Commit the change
  quorum.etcd.role_step: {name: change.commit}
  register: etcd_cluster__history

- name: Update the clients
  ansible.builtin.include_tasks: moves/update_clients.yml
  when: etcd_cluster__has_clients
