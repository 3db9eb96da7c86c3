---
# Records etcd's start count and service state, because the hosts may be reused from an earlier scenario.
- name: Record the initial state
  hosts: etcd
  gather_facts: false
  tasks:
    - name: Count the starts of etcd
      ansible.builtin.shell:
        executable: /bin/bash
        cmd: >-
          set -o pipefail; (journalctl --no-pager --unit etcd | grep --count 'Started etcd.service'; systemctl is-active
          etcd) > /root/starts-before || true
      changed_when: true
