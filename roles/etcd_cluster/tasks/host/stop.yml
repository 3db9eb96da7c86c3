---
- name: Stop etcd
  quorum.etcd.member_service:
    state: "{{ 'disabled' if etcd_cluster__desired.entry_point == 'remove' else 'stopped' }}"
    service: "{{ etcd_cluster__options.service }}"
    manifest: "{{ etcd_cluster__desired.manifest or omit }}"
    data_dir: "{{ etcd_cluster__options.data_dir }}"
    wait_timeout: "{{ etcd_cluster__options.wait_timeout }}"
  when: etcd_cluster__observed.service.known
