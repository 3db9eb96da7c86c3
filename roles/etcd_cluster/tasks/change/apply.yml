---
# Staged files become live in their member's turn. What is left needs no restart, such as the section [Unit].
- name: Activate the certificates that need no restart
  ansible.builtin.include_tasks: tls/activate_certificates.yml
  when:
    - "'certificates' in etcd_cluster__parts"
    - etcd_cluster__certificates_are_due
    - etcd_cluster__found_hosts | selectattr('running') | length > 0

- name: Make the moves of the plan
  ansible.builtin.include_tasks: common/make_moves.yml
  when: etcd_cluster__plan.plan | length > 0

- name: Commit the change
  ansible.builtin.include_tasks: change/commit.yml
  when: etcd_cluster__change.pending | default(false)
