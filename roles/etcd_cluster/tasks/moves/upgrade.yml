---
- name: Renew the lease before the move
  ansible.builtin.import_tasks: common/renew_lease.yml

- name: Install the new release and its settings for {{ etcd_cluster__move.member.name }}
  ansible.builtin.include_tasks: install/place_release.yml
  when: etcd_cluster__options.member_name == etcd_cluster__move.member.name

# It renews the lease first: the packages of a distribution take their time.
- name: Restart it
  ansible.builtin.import_tasks: moves/restart.yml

# The module has asked the new process.
- name: Stop if another release runs on {{ etcd_cluster__move.member.name }}
  ansible.builtin.fail:
    msg: >-
      {{ etcd_cluster__move.member.name }} was restarted and runs etcd {{ etcd_cluster__restart.version }}, although
      {{ etcd_cluster__program }} is etcd {{ etcd_cluster__upgrade_to }}. Check which program its unit starts: systemctl
      cat {{ etcd_cluster__options.service }}.
  when:
    - etcd_cluster__options.member_name == etcd_cluster__move.member.name
    - etcd_cluster__restart.version is not quorum.etcd.same_release(etcd_cluster__upgrade_to)
