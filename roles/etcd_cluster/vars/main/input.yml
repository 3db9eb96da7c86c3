---
# Only this file and the defaults read public variables. Everything else reads etcd_cluster__options.

# The parser checks the secrets but does not return them, so that no task result contains them.
etcd_cluster__root_password: "{{ etcd_cluster_root_password | default('', true) | string }}"
etcd_cluster__previous_root_password: "{{ etcd_cluster_previous_root_password | default('', true) | string }}"
etcd_cluster__ca_passphrase: "{{ etcd_cluster_ca_passphrase | default('', true) | string }}"
etcd_cluster__raw_clients: "{{ etcd_cluster_clients }}"

# Parts of the defaults. The parser evaluates them with parsed values, Ansible's argument validation with raw ones.
etcd_cluster__true: ["true", "t", "yes", "y", "on", "1", "1.0"]
etcd_cluster__scheme: "{{ 'https' if etcd_cluster_tls | string | trim | lower in etcd_cluster__true else 'http' }}"
# The address for URLs, with brackets for IPv6.
etcd_cluster__address: "{{ etcd_cluster_address | regex_replace('^(.*:.*)$', '[\\1]') }}"
# The address that the role has selected. Until then: the one Ansible connects to, or else a default route's.
etcd_cluster__default_address: >-
  {{ ([etcd_cluster__options.default_address | default('', true), ansible_host | default(inventory_hostname)]
      | map('regex_replace', '^\[(.*)\]$', '\1') | list
      + [(ansible_facts.default_ipv4 | default({})).address, (ansible_facts.default_ipv6 | default({})).address]
      | select('defined') | list)
     | select('match', '^([0-9]+([.][0-9]+){3}|.*:.*)$') | reject('match', '(?i)^(127[.]|::1$|fe[89ab].:|.*%)')
     | first | default('') }}
etcd_cluster__loopback: >-
  {{ '[::1]' if ':' in etcd_cluster_address else 'localhost' if etcd_cluster_address == 'localhost' else '127.0.0.1' }}
# For a host that is not in a file, inventory_dir is None, which some ansible-core versions convert to a string.
etcd_cluster__inventory_dirs: >-
  {{ groups[etcd_cluster_group | string | trim] | default([]) | map('extract', hostvars, 'inventory_dir')
     | map('default', '', true) | select('match', '/') | unique | list }}
etcd_cluster__inventory_paths: >-
  {{ lookup('quorum.etcd.role_value', 'inventory_paths',
            etcd_cluster__inventory_dirs[0], ansible_inventory_sources, etcd_cluster_name) }}
etcd_cluster__beside_inventory: "{{ etcd_cluster__inventory_paths.files }}"
# A remote CA host has no inventory directory to avoid, and the controller cannot see which of its directories exist.
etcd_cluster__default_ca_dir: >-
  {{ etcd_cluster__inventory_paths.ca if etcd_cluster_ca_host in ['localhost', '127.0.0.1']
     else etcd_cluster__inventory_dirs[0] ~ '/etcd-ca/' ~ etcd_cluster_name }}
