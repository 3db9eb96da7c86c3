---
- name: Simulate a disk failure
  hosts: etcd2
  gather_facts: false
  tasks:
    - name: Record its member ID
      ansible.builtin.shell:
        cmd: >-
          set -o pipefail; etcdctl member list | grep ', etcd2, ' | cut -d, -f1 > /root/member-id-before
        executable: /bin/bash
      environment: "{{ etcdctl_environment }}"
      changed_when: true

    - name: Crash etcd
      ansible.builtin.command: etcd-stop KILL
      changed_when: true

    - name: Wipe its data
      ansible.builtin.shell:
        cmd: . /etc/default/etcd-test; rm -rf "${ETCD_DATA_DIR:?}"
      changed_when: true

- name: Join the host again, with its old name and address
  hosts: etcd2
  gather_facts: false
  module_defaults:
    group/quorum.etcd.etcd: "{{ etcd_connection }}"
  tasks:
    - name: Remove the old member
      quorum.etcd.etcd_member:
        name: etcd2
        state: absent

    - name: Join
      ansible.builtin.import_tasks: ../shared/join.yml
