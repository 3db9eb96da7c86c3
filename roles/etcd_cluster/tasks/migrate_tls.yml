---
# The playbook `migrate_tls`: enables TLS on a running cluster. Clients can use both schemes until the next `deploy`.
- name: Check the options
  ansible.builtin.import_tasks: phases/options.yml
  vars:
    etcd_cluster__entry_point: migrate_tls
    etcd_cluster__overrides: {allow_plaintext: true}

- name: Migrate the cluster to TLS
  any_errors_fatal: true
  module_defaults:
    group/quorum.etcd.etcd: "{{ etcd_cluster__connection }}"
  block:
    - name: Check the TLS options
      quorum.etcd.role_check:
        name: tls_options

    - name: Take the lease
      ansible.builtin.import_tasks: lease/take.yml

    - name: Record the final URLs
      ansible.builtin.set_fact:
        etcd_cluster__final_options: >-
          {{ etcd_cluster__options | dict2items | selectattr('key', 'search', '^address$|_urls$') | items2dict }}

    - name: Inspect the hosts
      ansible.builtin.import_tasks: host/inspect.yml

    - name: Query the current URLs
      quorum.etcd.etcd_cluster_info:
        endpoints: >-
          {{ etcd_cluster__connection.endpoints
             + etcd_cluster__connection.endpoints | map('regex_replace', '^https:', 'http:') | list }}
      register: etcd_cluster__before_migration
      run_once: true
      delegate_to: "{{ etcd_cluster__query_host }}"

    - name: Check that every host has a started member
      quorum.etcd.role_check:
        name: started_members
      run_once: true

    # Two rolling restarts: all members need certificates before the first one accepts only TLS from its peers.
    - name: Enable TLS for clients, then between peers
      ansible.builtin.include_tasks: tls/migrate.yml
      loop: [clients, peers]
      loop_control:
        loop_var: etcd_cluster__step
  always:
    - name: Release the lease
      ansible.builtin.import_tasks: lease/release.yml

- name: Show the summary
  ansible.builtin.import_tasks: summary/show.yml
