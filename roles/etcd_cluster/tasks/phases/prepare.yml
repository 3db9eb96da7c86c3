---
- name: Finish or roll back an interrupted change, if any
  quorum.etcd.role_step: {name: hosts.resume}

- name: Select the address, if the host has none
  quorum.etcd.role_step: {name: hosts.select_address}
  register: etcd_cluster__options

- name: Inspect the host again
  quorum.etcd.role_step: {name: hosts.inspect_again}
  register: etcd_cluster__observed

- name: Check the prerequisites
  quorum.etcd.role_step: {name: hosts.check, options: {is_prepared: true}}
  register: etcd_cluster__checked

# The plan queries the members through the firewall.
- name: Open the firewall ports, if requested
  quorum.etcd.role_step: {name: firewall.open_ports}
  register: etcd_cluster__firewall
