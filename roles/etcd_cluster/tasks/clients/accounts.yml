---
- name: Create the users and roles of the clients
  check_mode: "{{ etcd_cluster__desired.read_only }}"
  diff: true
  run_once: true
  delegate_to: "{{ etcd_cluster__query_host }}"
  block:
    - name: Grant each client's role its prefixes
      quorum.etcd.etcd_role:
        name: "{{ etcd_cluster__client.name }}"
        permissions: "{{ etcd_cluster__client.permissions }}"
      loop: &accounts "{{ lookup('quorum.etcd.role_value', 'client_accounts') }}"
      loop_control: &each_account
        loop_var: etcd_cluster__client
        label: "{{ etcd_cluster__client.name }}"
      register: etcd_cluster__roles

    # Roles that an administrator has granted stay.
    - name: Create each client's user
      quorum.etcd.etcd_user:
        name: "{{ etcd_cluster__client.name }}"
        user_password: "{{ lookup('quorum.etcd.role_value', 'client_password') or omit }}"
        no_password: "{{ not lookup('quorum.etcd.role_value', 'client_password') }}"
        roles: ["{{ etcd_cluster__client.name }}"]
        append: true
      loop: *accounts
      loop_control: *each_account
      register: etcd_cluster__users
