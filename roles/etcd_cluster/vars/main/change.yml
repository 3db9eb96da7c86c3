---
# A change to a member's files. `etcd_cluster__parts` says which of them a playbook manages: certificates, settings,
# unit (with the directories), binaries.
etcd_cluster__record: "{{ etcd_cluster__options.config_dir }}/change.json"
etcd_cluster__changing_hosts: >-
  {{ ansible_play_hosts_all | map('extract', hostvars) | selectattr('etcd_cluster__change.pending', 'defined')
     | selectattr('etcd_cluster__change.pending') | map(attribute='inventory_hostname') | list }}

etcd_cluster__unit: "{{ lookup('ansible.builtin.template', 'etcd.service.j2') }}"
# Where needrestart is installed, it restarts services after an upgrade of a library: all members in one night.
etcd_cluster__needrestart_file:
  path: "{{ etcd_cluster__needrestart | dirname }}/conf.d/quorum-etcd-{{ etcd_cluster__options.service }}.conf"
  content: "{{ lookup('ansible.builtin.template', 'needrestart.conf.j2') }}"
etcd_cluster__unit_files: >-
  {{ [{'path': etcd_cluster__unit_file, 'content': etcd_cluster__unit}]
     + ([etcd_cluster__needrestart_file]
        if etcd_cluster__options.hold_packages and etcd_cluster__found.files[etcd_cluster__needrestart] else []) }}

# Check mode issues no certificates.
etcd_cluster__new_certificates: >-
  {{ etcd_cluster__host_certificates if 'certificates' in etcd_cluster__parts and not ansible_check_mode
     else {'installs_ca': false, 'renews': false, 'due': false} }}
# The path of each certificate file by its name: the staged file, or else the live one.
etcd_cluster__candidates: >-
  {{ dict(etcd_cluster__certificate_files | map('basename') | zip(etcd_cluster__certificate_files))
     | combine(dict(etcd_cluster__change.staged | map('basename') | zip(etcd_cluster__change.staged.values()))) }}
