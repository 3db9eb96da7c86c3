---
# An API server would keep serving the replaced data from its cache.
- name: Ensure that the API servers are {{ etcd_cluster__api_server_state }}
  quorum.etcd.member_service:
    state: "{{ etcd_cluster__api_server_state }}"
    manifest: "{{ etcd_cluster__item }}"
    wait_timeout: "{{ etcd_cluster__options.wait_timeout }}"
  loop: "{{ etcd_cluster__options.instance.api_servers if etcd_cluster__desired.is_foreign else [] }}"
  loop_control:
    loop_var: etcd_cluster__item
