---
# Plans, installs and stages with a trial snapshot. Only then does moves/save_survivor.yml stop the members.
- name: Take and rehearse a trial snapshot of {{ etcd_cluster__recovery.survivor }}
  quorum.etcd.role_step: {name: recover.save_survivor, options: {is_trial: true}}
  register: etcd_cluster__snapshot
  run_once: true

- name: Open the firewall ports, if requested
  quorum.etcd.role_step: {name: firewall.open_ports, options: {after_rehearsal: true}}

- name: Plan the cluster changes
  quorum.etcd.role_step: {name: plan.cluster}
  register: etcd_cluster__plan
  diff: true
  run_once: true

- name: Check the plan against the clients and the hosts' certificates
  ansible.builtin.include_tasks: phases/review.yml
  when: etcd_cluster__plan.needs_review

- name: Install the prerequisites and stage the files
  ansible.builtin.import_tasks: "{{ role_path }}/tasks/phases/stage.yml"

- name: Make the planned moves
  ansible.builtin.include_tasks: moves/{{ etcd_cluster__move.file }}.yml
  loop: "{{ lookup('quorum.etcd.role_value', 'moves') }}"
  loop_control:
    loop_var: etcd_cluster__move
    label: "{{ etcd_cluster__move.label }}"
