---
# Values that several task files use.

# Paths, directories and settings of this host, and the properties of the entry point.
etcd_cluster__desired: "{{ etcd_cluster__options.desired }}"
etcd_cluster__has_clients: "{{ lookup('quorum.etcd.role_value', 'has_clients') }}"

# The default CA directories of earlier versions of the collection, and for the same inventory given as a directory.
etcd_cluster__former_ca_dirs: >-
  {{ (etcd_cluster__inventory_dirs + etcd_cluster__inventory_dirs | map('dirname') | list
      + [playbook_dir, playbook_dir ~ '/None']) | unique
     | map('regex_replace', '$', '/etcd-ca/' ~ etcd_cluster__options.name) | list }}
