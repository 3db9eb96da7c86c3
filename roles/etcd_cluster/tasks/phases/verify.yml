---
# Verifies the result, then enables the features that need a working cluster.
- name: Query the cluster
  quorum.etcd.etcd_cluster_info:
    expires_within_days: 0
    desired_members: "{{ etcd_cluster__group.members }}"
  register: etcd_cluster__status
  # Right after a change, a busy member may miss one request.
  until: etcd_cluster__status is succeeded
  retries: 3
  delay: 1
  run_once: true
  delegate_to: "{{ etcd_cluster__query_host }}"
  when: etcd_cluster__pending.moves

- name: Verify that every host has a healthy voting member
  quorum.etcd.role_check:
    name: healthy_voters
  run_once: true
  when: etcd_cluster__pending.moves

- name: Verify TLS connections
  ansible.builtin.import_tasks: "{{ role_path }}/tasks/tls/verify.yml"
  when: not ansible_check_mode

- name: Create the users and roles of the clients
  ansible.builtin.include_tasks: clients/accounts.yml
  when: not ansible_check_mode and lookup('quorum.etcd.role_value', 'client_accounts') | length > 0

- name: Update the clients before they must log in
  ansible.builtin.include_tasks: clients/update.yml
  when: lookup('quorum.etcd.role_value', 'client_phase') == 'before'

# After the moves, so that no member joins while users and roles are incomplete.
- name: Enable authentication
  quorum.etcd.etcd_authentication:
    root_password: "{{ etcd_cluster__root_password }}"
    accept: "{{ etcd_cluster__options.accept }}"
    wait_timeout: "{{ etcd_cluster__options.wait_timeout }}"
  run_once: true
  delegate_to: "{{ etcd_cluster__query_host }}"
  when:
    - etcd_cluster__root_password | length > 0
    - etcd_cluster__desired.manages_authentication and not ansible_check_mode

- name: Update the clients
  ansible.builtin.include_tasks: clients/update.yml
  when: lookup('quorum.etcd.role_value', 'client_phase') == 'after'

- name: Show the new endpoints
  quorum.etcd.show:
    text: "{{ lookup('quorum.etcd.role_value', 'endpoints_note') }}"
  run_once: true
  when: lookup('quorum.etcd.role_value', 'endpoints_note') | length > 0

# Last, so that the test backup runs in the final configuration and its failure leaves nothing else undone.
- name: Update the backup schedule
  ansible.builtin.include_tasks: backup/{{ etcd_cluster__backup_schedule }}.yml
  when: etcd_cluster__backup_schedule | length > 0
