---
# Enables the features that need a working cluster.
- name: Create the users and roles of the clients, if any
  quorum.etcd.role_step: {name: clients.create_accounts}
  run_once: true

- name: Give running clients their credentials
  ansible.builtin.include_tasks: moves/update_clients.yml
  when: lookup('quorum.etcd.role_value', 'client_phase') == 'before'

- name: Enable authentication, or change the root password, if requested
  quorum.etcd.role_step: {name: clients.enable_authentication}
  register: etcd_cluster__enabled
  run_once: true

- name: Give the timers the root password, if it is new
  quorum.etcd.role_step: {name: root_password.store}

- name: Update the clients
  ansible.builtin.include_tasks: moves/update_clients.yml
  when: lookup('quorum.etcd.role_value', 'client_phase') == 'after'

# Last, so that the test backup runs in the final configuration and its failure leaves nothing else undone.
- name: Update the timers
  ansible.builtin.import_tasks: "{{ role_path }}/tasks/phases/schedule.yml"
