---
# Defaults that deliberately differ from snapshot.json, which keeps the one that was released first.
role etcd_cluster variable etcd_cluster_address:
  default: "{{ etcd_cluster__default_address }}"
  reason: One release used the default route, the next ansible_host. Existing members of both keep their address.
role etcd_cluster variable etcd_cluster_ca_dir:
  default: "{{ etcd_cluster__default_ca_dir if etcd_cluster__inventory_dirs | length == 1 else '' }}"
  reason: The releases agree for an inventory in one directory. Otherwise the first could keep the CA keys inside the
    installed collection, which an upgrade deletes. The role now stops, and names the directories that hold earlier CAs.
    With an inventory that is a directory, new CAs are stored beside it, and existing ones inside it stay in use.
role etcd_cluster variable etcd_cluster_listen_client_urls:
  default: "{{ ([etcd_cluster_client_urls] | flatten
    + [etcd_cluster__scheme ~ '://' ~ etcd_cluster__loopback ~ ':' ~ etcd_cluster_client_port]) | unique }}"
  reason: The releases agree for IPv4. The later one gives an IPv6 member the IPv6 loopback address, since its host may
    have no IPv4.
role etcd_cluster variable etcd_cluster_rotate_ca:
  default: "{{ etcd_cluster_rotate_authorities | default(false) | string | trim | lower in etcd_cluster__true }}"
  reason: Still false, unless the deprecated name is set.
role etcd_cluster variable etcd_cluster_keep_old_ca:
  default: "{{ etcd_cluster_keep_old_authorities | default(false) | string | trim | lower in etcd_cluster__true }}"
  reason: Still false, unless the deprecated name is set.
role etcd_cluster variable etcd_cluster_rotate_authorities:
  default: null
  reason: Undefined means false, and lets the role warn only when the deprecated name is used.
role etcd_cluster variable etcd_cluster_keep_old_authorities:
  default: null
  reason: Undefined means false, and lets the role warn only when the deprecated name is used.
role etcd_cluster variable etcd_cluster_install_from:
  default: "{{ 'archive' if etcd_cluster_version else 'package' }}"
  reason: Still `package`, unless the new variable is set.
role etcd_cluster variable etcd_cluster_upgrade_to: &target_version
  default: "{{ etcd_cluster_version }}"
  reason: Still required, unless the new variable is set.
role etcd_cluster variable etcd_cluster_downgrade_to: *target_version
role etcd_cluster variable etcd_cluster_check_hashes:
  default: auto
  reason: Hashing a large database stopped writes for seconds. A small one is still hashed, and `true` hashes any.
role etcd_cluster variable etcd_cluster_backup_recipients:
  default: "{{ [] }}"
  reason: Still the empty list. As a template, it differs from the literal `[]` with which a user turns encryption off.
role etcd_cluster variable ansible_pipelining:
  default: null
  reason: A role default also applied to the user's own tasks, and overrode ansible.cfg. The role now enables pipelining
    only for its own tasks. The variable is Ansible's, so setting it still works.
testbed_program main command up argument --size:
  default: null
  reason: Still 3. The default moved from the parser to State.
testbed_program main command up argument --timing:
  default: null
  reason: Still `default`. It is applied after parsing.
testbed Cluster attribute wait_healthy parameter timeout: &longer_wait
  default: 60.0
  reason: Raised for slow machines. The wait still ends as soon as its condition holds.
testbed Member attribute crash_while_joining parameter timeout: *longer_wait
testbed Member attribute restart parameter timeout: *longer_wait
testbed Member attribute start parameter timeout: *longer_wait
testbed Member attribute stop parameter timeout: *longer_wait
testbed Member attribute wait_end parameter timeout: *longer_wait
testbed Member attribute wait_peer parameter timeout: *longer_wait
testbed Member attribute wait_ready parameter timeout: *longer_wait
role etcd_cluster variable etcd_cluster_backup_keep:
  default: null
  reason: The default deleted good backups on the controller. A host still keeps at least 7.
