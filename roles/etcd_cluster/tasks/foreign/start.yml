---
- name: Start etcd as it is configured
  quorum.etcd.member_service:
    state: started
    service: "{{ etcd_cluster__options.service }}"
    manifest: "{{ etcd_cluster__desired.manifest or omit }}"
    data_dir: "{{ etcd_cluster__options.data_dir }}"
    wait_timeout: "{{ etcd_cluster__options.wait_timeout }}"
