---
- name: Renew the lease before the move
  ansible.builtin.import_tasks: common/renew_lease.yml

- name: Install packages that could not be staged on {{ etcd_cluster__move.member.name }}
  ansible.builtin.include_tasks: install/place_package.yml
  when: etcd_cluster__installs_packages and etcd_cluster__program not in etcd_cluster__change.staged
  vars: &packages
    etcd_cluster__installs_packages: >-
      {{ etcd_cluster__options.member_name == etcd_cluster__move.member.name
         and etcd_cluster__options.install_from == 'package'
         and etcd_cluster__found.version is not quorum.etcd.same_release(etcd_cluster__upgrade_to) }}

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

# The member runs their binaries already. In this order a rollback does not need the previous packages.
- name: Install the packages on {{ etcd_cluster__move.member.name }}
  ansible.builtin.include_tasks: install/place_package.yml
  when: etcd_cluster__installs_packages and etcd_cluster__program in etcd_cluster__change.staged
  vars: *packages
