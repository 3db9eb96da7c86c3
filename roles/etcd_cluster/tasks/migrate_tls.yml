---
# The playbook `migrate_tls`: enables TLS on a running cluster. Clients can use both schemes until the next `deploy`.
- name: Check the options
  ansible.builtin.import_tasks: phases/options.yml
  vars:
    etcd_cluster__entry_point: migrate_tls
    etcd_cluster__overrides: {allow_plaintext: true}

- name: Migrate the cluster to TLS
  any_errors_fatal: true
  block:
    - name: Check the TLS options
      quorum.etcd.role_step: {name: hosts.require_tls}

    - name: Take the lease on the first host
      quorum.etcd.role_step: {name: lease.take}
      run_once: true

    - name: Inspect the host
      quorum.etcd.role_step: {name: hosts.inspect_briefly}
      register: etcd_cluster__observed

    # The members may not serve TLS yet. Each stage's plan verifies who responds.
    - name: Identify the cluster
      quorum.etcd.role_step: {name: identity.verify, options: {queries: false}}
      run_once: true

    - name: Query the current URLs
      quorum.etcd.role_step: {name: transition.query_urls}
      register: etcd_cluster__before_migration
      run_once: true

    # Two rolling restarts: all members need certificates before the first one accepts only TLS from its peers.
    - name: Enable TLS for clients, then between peers
      ansible.builtin.include_tasks: tls/migrate.yml
      loop: [clients, peers]
      loop_control:
        loop_var: etcd_cluster__migration_stage

    - name: Set up authentication, the clients and the timers
      ansible.builtin.include_tasks: phases/complete.yml
      when: etcd_cluster__plan.needs_completion
  always:
    - name: Release the lease
      ansible.builtin.include_tasks: phases/release.yml

- name: Show the summary
  ansible.builtin.import_tasks: phases/summary.yml
