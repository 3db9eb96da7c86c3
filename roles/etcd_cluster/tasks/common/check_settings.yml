---
# etcd starts without the settings that it does not know.
- name: Stop if etcd does not know the settings
  ansible.builtin.fail:
    msg: "{{ etcd_cluster__unknown_settings | join('\n') }}"
  when:
    - etcd_cluster__options.settings | length > 0
    - etcd_cluster__unknown_settings | length > 0
  vars:
    etcd_cluster__unknown_settings: >-
      {{ {'etcd_cluster_settings': etcd_cluster__options.settings}
         | quorum.etcd.option_problems(etcd_cluster__release) }}
