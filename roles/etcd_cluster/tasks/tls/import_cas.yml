---
- name: Read the CA keys on the members, if needed
  quorum.etcd.role_step: {name: ca.read_key}
  register: etcd_cluster__imported_keys
  loop: "{{ lookup('quorum.etcd.role_value', 'ca_imports') }}"
  loop_control:
    loop_var: etcd_cluster__ca_import
  no_log: true
  run_once: true

- name: Store the CAs
  quorum.etcd.role_step: {name: ca.store}
  register: etcd_cluster__ca
  diff: false
  run_once: true

- name: Inspect the host again
  quorum.etcd.role_step: {name: hosts.inspect}
  register: etcd_cluster__observed

- name: Check the prerequisites with these CAs
  quorum.etcd.role_step: {name: hosts.check, options: {is_prepared: true}}
  register: etcd_cluster__checked

- name: Decide what to install with these CAs
  quorum.etcd.role_step: {name: plan.update_conditions}
  register: etcd_cluster__plan
  run_once: true
