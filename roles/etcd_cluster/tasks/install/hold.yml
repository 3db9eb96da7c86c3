---
# Unattended upgrades would restart all members at once. A package manager may lack the plugin for holds.
- name: Hold the packages
  ansible.builtin.command:
    argv: "{{ lookup('quorum.etcd.role_value', 'hold_command') }}"
  register: etcd_cluster__hold
  changed_when: etcd_cluster__hold.rc == 0
  failed_when: false
  when: etcd_cluster__desired.hold_command | length > 0

- name: Report the packages that are not on hold
  quorum.etcd.show:
    text: >-
      {{ lookup('quorum.etcd.role_value', 'hold_command') | join(' ') }} failed on {{ inventory_hostname }}:
      {{ etcd_cluster__hold.stderr or etcd_cluster__hold.msg }} Exclude the packages from unattended upgrades yourself.
  when: etcd_cluster__hold.rc | default(0) != 0
