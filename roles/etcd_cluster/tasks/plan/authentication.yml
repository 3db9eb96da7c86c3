---
# Detects a lockout before any change. A cluster that does not respond is new, or is checked once it has started.
- name: Plan to enable authentication
  quorum.etcd.etcd_authentication:
    root_password: "{{ etcd_cluster__root_password }}"
    accept: "{{ etcd_cluster__options.accept }}"
    wait_timeout: "{{ etcd_cluster__options.wait_timeout }}"
  register: etcd_cluster__authentication
  check_mode: true
  diff: "{{ etcd_cluster__show_plan | default(true) }}"
  run_once: true
  delegate_to: "{{ etcd_cluster__query_host }}"
  when:
    - etcd_cluster__root_password | length > 0
    - etcd_cluster__desired.manages_authentication and etcd_cluster__pending.has_quorum
