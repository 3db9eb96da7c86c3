---
# The hosts must be prepared before a plan can be made, or another run has changed them since the first plan.
- name: Examine the hosts
  ansible.builtin.import_tasks: >-
    {{ role_path }}/tasks/{{ 'limit' if ansible_limit is defined else 'phases' }}/examine.yml

- name: Prepare the hosts
  ansible.builtin.include_tasks: phases/prepare.yml
  when: etcd_cluster__checked.preparations | length > 0

- name: Replace unusable certificates
  ansible.builtin.include_tasks: tls/replace_unusable.yml
  when: etcd_cluster__checked.certificates.unusable | length > 0 and not etcd_cluster__desired.check_mode

- name: Plan the cluster changes
  quorum.etcd.role_step: {name: plan.cluster, options: {may_reset: true}}
  register: etcd_cluster__plan
  diff: true
  run_once: true

- name: Replace a lost root password
  ansible.builtin.include_tasks: deploy/reset_password.yml
  when: etcd_cluster__plan.resets_password is defined and not etcd_cluster__desired.check_mode
