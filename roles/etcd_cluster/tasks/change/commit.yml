---
# Include this file: an imported task that is skipped would overwrite the registered change.
- name: Commit the change
  quorum.etcd.member_change:
    state: committed
    record: "{{ etcd_cluster__record }}"
    service: "{{ etcd_cluster__options.service }}"
    run_id: "{{ etcd_cluster__lease.holder.run_id }}"
    wait_timeout: "{{ etcd_cluster__options.wait_timeout }}"
  register: etcd_cluster__change
