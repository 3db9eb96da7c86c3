---
- name: Start the units that stopped with etcd
  quorum.etcd.member_service:
    state: dependents_started
    service: "{{ etcd_cluster__options.service }}"
    wait_timeout: "{{ etcd_cluster__options.wait_timeout }}"
  when: lookup('quorum.etcd.role_value', 'has_dependents')
