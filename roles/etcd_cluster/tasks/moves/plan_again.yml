---
- name: Record the changes
  quorum.etcd.role_step: {name: change.record}
  register: etcd_cluster__history

# Started members reveal the membership, and restarts may have changed the leader.
- name: Inspect the host again
  quorum.etcd.role_step: {name: hosts.inspect}
  register: etcd_cluster__observed

- name: Plan the cluster changes
  quorum.etcd.role_step: {name: plan.cluster, options: {may_defer_checks: false}}
  register: etcd_cluster__plan
  diff: true
  run_once: true
  vars:
    etcd_cluster__second_pass: true

- name: Check any certificates that stay on the host
  quorum.etcd.role_step: {name: plan.check_host_certificates}

- name: Make the remaining moves
  ansible.builtin.include_tasks: moves/{{ etcd_cluster__next_move.file }}.yml
  loop: "{{ lookup('quorum.etcd.role_value', 'remaining_moves') }}"
  loop_control:
    loop_var: etcd_cluster__next_move
    label: "{{ etcd_cluster__next_move.label }}"
  vars:
    etcd_cluster__move: "{{ etcd_cluster__next_move }}"
