---
- name: Write the settings and the unit
  quorum.etcd.etcd_host_files:
    directories: "{{ etcd_cluster__directories }}"
    files: "{{ etcd_cluster__unfinished_files + etcd_cluster__service_files + etcd_cluster__needrestart_files }}"
  register: etcd_cluster__configured
  vars:
    etcd_cluster__service_files:
      - "{{ etcd_cluster__settings }}"
      - path: "{{ etcd_cluster__unit_file }}"
        content: "{{ lookup('ansible.builtin.template', 'etcd.service.j2') }}"
    # Where needrestart is installed, it restarts services after an upgrade of a library: all members in one night.
    etcd_cluster__needs_no_restart:
      - path: "{{ etcd_cluster__needrestart | dirname }}/conf.d/quorum-etcd-{{ etcd_cluster__options.service }}.conf"
        content: "{{ lookup('ansible.builtin.template', 'needrestart.conf.j2') }}"
    etcd_cluster__needrestart_files: >-
      {{ etcd_cluster__needs_no_restart
         if etcd_cluster__options.hold_packages and etcd_cluster__found.files[etcd_cluster__needrestart] else [] }}
