---
- name: Gather the package manager of the host
  ansible.builtin.setup:
    gather_subset: ['!all', '!min', pkg_mgr]
  when: etcd_cluster__options.install_from == 'package' and 'pkg_mgr' not in ansible_facts
