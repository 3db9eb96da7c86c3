---
- name: Renew the certificates without a restart
  vars:
    etcd_cluster__certificates_only: true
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
