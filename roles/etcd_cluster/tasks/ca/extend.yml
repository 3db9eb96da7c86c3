---
- name: Extend the expired CAs with the same keys
  quorum.etcd.etcd_ca_extend:
    path: "{{ etcd_cluster__options.ca_dir }}/{{ etcd_cluster__item }}.crt"
    days: "{{ etcd_cluster__options.ca_days }}"
    # The clock of the CA host may be behind.
    expires_within_days: 0.5
    passphrase: "{{ etcd_cluster__ca_passphrase or omit }}"
    key_content: >-
      {{ lookup('ansible.builtin.file', etcd_cluster__options.ca_dir ~ '/' ~ etcd_cluster__item ~ '.key', rstrip=false)
         if etcd_cluster__ca['keys'].get(etcd_cluster__item) == 'vault' else omit }}
  loop: "{{ etcd_cluster__certificate_plan.expired_cas }}"
  loop_control:
    loop_var: etcd_cluster__item
  run_once: true
  delegate_to: "{{ etcd_cluster__desired.ca_host }}"
  become: "{{ etcd_cluster__desired.ca_is_remote }}"
  vars:
    ansible_connection: "{{ etcd_cluster__ca_connection }}"
    ansible_python_interpreter: "{{ etcd_cluster__ca_python }}"

- name: Show the next step for clients
  quorum.etcd.show:
    text: >-
      After this run, give your clients {{ etcd_cluster__desired.pki }}/ca.crt from a member, and restart them.
      Certificates that the extended CA has signed stay valid until their own expiry date, unless you replace the CAs.
  run_once: true
  when: "'ca' in etcd_cluster__certificate_plan.expired_cas | map('basename')"

- name: Read the CAs again
  ansible.builtin.import_tasks: "{{ role_path }}/tasks/ca/read.yml"

- name: Inspect the hosts again
  ansible.builtin.import_tasks: "{{ role_path }}/tasks/host/inspect.yml"

- name: Plan the certificates again
  ansible.builtin.import_tasks: "{{ role_path }}/tasks/tls/plan.yml"
