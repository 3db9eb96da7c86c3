---
- name: Verify the behavior without Python packages
  hosts: etcd
  gather_facts: false
  tasks:
    - name: Verify that etcd3 is not installed
      ansible.builtin.command: python3 -c "import etcd3"
      register: imported
      changed_when: false
      failed_when: "'ModuleNotFoundError' not in imported.stderr"

    - name: Verify that the grpc transport reports the missing package
      quorum.etcd.etcd_cluster_info:
        endpoints: "{{ etcd_connection.endpoints }}"
        transport: grpc
      register: attempt
      failed_when: attempt.error.code | default('none') != 'transport_unavailable' or 'etcd3' not in attempt.msg

- name: Grow the cluster over the gateway
  hosts: etcd
  gather_facts: false
  serial: 1
  module_defaults:
    group/quorum.etcd.etcd: "{{ etcd_connection | combine({'transport': 'gateway'}) }}"
  tasks:
    - name: Join
      ansible.builtin.import_tasks: ../shared/join.yml
