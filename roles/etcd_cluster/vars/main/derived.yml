---
# Values that several task files use.

# Paths, directories and settings of this host, and the properties of the entry point.
etcd_cluster__desired: "{{ etcd_cluster__options.desired }}"
etcd_cluster__has_clients: "{{ lookup('quorum.etcd.role_value', 'has_clients') }}"
etcd_cluster__query_host: "{{ lookup('quorum.etcd.role_value', 'query_host') }}"

# Ansible may discover another interpreter than its own even for localhost. Tasks set ansible_python_interpreter to this
# value, so it must not refer to that variable directly: ansible-core 2.18 would recurse.
etcd_cluster__ca_python: >-
  {{ hostvars[etcd_cluster__desired.ca_host].ansible_python_interpreter | default('auto')
     if etcd_cluster__desired.ca_is_remote else ansible_playbook_python }}
# The controller's connection ignores ansible_become, which overrides the keyword `become`. Ansible evaluates this
# with the variables of the CA host, which has no registered results.
etcd_cluster__ca_connection: "{{ hostvars[inventory_hostname].etcd_cluster__options.ca_connection }}"
# The default CA directories of earlier versions of the collection, and for the same inventory given as a directory.
etcd_cluster__former_ca_dirs: >-
  {{ (etcd_cluster__inventory_dirs + etcd_cluster__inventory_dirs | map('dirname') | list
      + [playbook_dir, playbook_dir ~ '/None']) | unique
     | map('regex_replace', '$', '/etcd-ca/' ~ etcd_cluster__options.name) | list }}
