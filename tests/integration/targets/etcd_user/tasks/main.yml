---
- name: Users
  module_defaults:
    group/quorum.etcd.etcd: "{{ setup_etcd_cluster.connection | combine({'username': 'root', 'password': 'first'}) }}"
  block:
    - name: Create a user in check mode
      quorum.etcd.etcd_user: &user
        name: app
        no_password: true
        roles: [root]
      check_mode: true
      register: planned

    - name: Create it
      quorum.etcd.etcd_user: *user
      register: created

    - name: Enable authentication
      quorum.etcd.etcd_authentication:
        root_password: first

    - name: Create it again
      quorum.etcd.etcd_user: *user
      register: again

    - name: Delete root
      quorum.etcd.etcd_user:
        name: root
        state: absent
      register: failure
      failed_when: failure.refusal.code != 'would_lock_out_clients'

    - name: Change the password of root twice
      quorum.etcd.etcd_user:
        name: root
        user_password: second
      loop: [1, 2]
      register: passwords

    - name: Verify the results
      ansible.builtin.assert:
        that:
          - planned is changed and planned.done == []
          - created is changed and created.diff == planned.diff
          - again is not changed and again.roles == ['root']
          - passwords.results | map(attribute='changed') == [true, false]
