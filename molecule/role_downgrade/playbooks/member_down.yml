---
- name: Stop a member
  hosts: etcd3
  gather_facts: false
  tasks:
    - name: Stop etcd
      ansible.builtin.systemd_service:
        name: etcd
        state: stopped

- name: Try to downgrade
  hosts: localhost
  connection: local
  gather_facts: false
  tasks:
    - name: Try to downgrade
      ansible.builtin.import_tasks: ../../shared/refused.yml
      vars:
        refused_playbook: quorum.etcd.downgrade
        refused_runs:
          - variables:
              etcd_cluster_downgrade_to: "{{ tested['3.6'] }}"
              etcd_cluster_wait_timeout: 1
              archived: "{{ tested['3.6'] }}"
            says: Refused [(]cluster_unsettled[)].*etcd3.*etcd needs all 3

- name: Start the member again
  hosts: etcd3
  gather_facts: false
  tasks:
    - name: Verify that the downgrade was not enabled
      ansible.builtin.command: etcdctl endpoint status --write-out=json
      environment:
        ETCDCTL_API: "3"
        ETCDCTL_ENDPOINTS: "http://{{ hostvars.etcd1.etcd_address }}:2379"
      register: status
      changed_when: false
      failed_when: status.rc != 0 or status.stdout is search('"enabled":true')

    - name: Start etcd
      ansible.builtin.systemd_service:
        name: etcd
        state: started
