---
# A new member without an address in the inventory gets the one on the members' network.
- name: Resolve the names of the members
  ansible.builtin.command:
    argv: [getent, ahosts, "{{ etcd_cluster__item }}"]
  loop: "{{ lookup('quorum.etcd.role_value', 'member_host_names') }}"
  loop_control:
    loop_var: etcd_cluster__item
  register: etcd_cluster__resolved
  check_mode: false
  changed_when: false
  # A name that the host cannot resolve is reported when the members are queried.
  failed_when: false

- name: Select the address
  quorum.etcd.role_check:
    name: selectable_address
    value: selected_address
  register: etcd_cluster__selected

- name: Check the options with this address
  ansible.builtin.import_tasks: "{{ role_path }}/tasks/phases/options.yml"
  vars:
    etcd_cluster__entry_point: "{{ etcd_cluster__desired.entry_point }}"
    etcd_cluster__selected_address: "{{ etcd_cluster__selected.value }}"

- name: Inspect the host again
  ansible.builtin.import_tasks: "{{ role_path }}/tasks/host/inspect.yml"
