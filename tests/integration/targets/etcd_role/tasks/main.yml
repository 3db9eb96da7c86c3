---
- name: Roles
  module_defaults:
    group/quorum.etcd.etcd: "{{ setup_etcd_cluster.connection }}"
  block:
    - name: Create a role in check mode
      quorum.etcd.etcd_role: &role
        name: app
        permissions: &permissions
          - {prefix: "", access: read}
          - {prefix: /app/, access: readwrite}
          - {key: /t, range_end: "\0", access: write}
      check_mode: true
      register: planned

    - name: Create it
      quorum.etcd.etcd_role: *role
      register: created

    - name: Create it again
      quorum.etcd.etcd_role: *role
      register: again

    - name: Delete it
      quorum.etcd.etcd_role:
        name: app
        state: absent
      register: deleted

    - name: Verify the results
      ansible.builtin.assert:
        that:
          - planned is changed and planned.done == []
          - created is changed and created.diff == planned.diff
          - again is not changed and again.permissions == expected
          - deleted is changed and deleted.permissions == []
      vars:
        expected: *permissions
