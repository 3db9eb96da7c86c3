---
# Makes the planned moves in order. Staged files become live in their member's turn. A failure stops the play on all
# hosts, and the next run continues from the state that it finds.
- name: Activate the TLS files that are not in use
  quorum.etcd.member_change:
    state: committed
    record: "{{ etcd_cluster__desired.change_record }}"
    service: "{{ etcd_cluster__options.service }}"
    run_id: "{{ etcd_cluster__lease.holder.run_id }}"
    only: "{{ etcd_cluster__pending.unused_tls_files }}"
  when: etcd_cluster__pending.unused_tls_files | length > 0

- name: Apply the plan
  vars:
    etcd_cluster__applying: true
    etcd_cluster__moves: "{{ lookup('quorum.etcd.role_value', 'moves') }}"
  block:
    - name: Make the preparatory moves
      ansible.builtin.include_tasks: moves/{{ etcd_cluster__move.file }}.yml
      loop: "{{ etcd_cluster__moves.first_pass }}"
      loop_control: &each_move
        loop_var: etcd_cluster__move
        label: "{{ etcd_cluster__move.label }}"

    - name: Plan the remaining moves
      ansible.builtin.include_tasks: phases/plan_again.yml
      when: etcd_cluster__moves.plan_again

    - name: Make the planned moves
      ansible.builtin.include_tasks: moves/{{ etcd_cluster__move.file }}.yml
      loop: "{{ etcd_cluster__moves.final_pass }}"
      loop_control: *each_move

- name: Record the changes
  ansible.builtin.import_tasks: "{{ role_path }}/tasks/summary/record.yml"

# The remaining files need no restart, for example a unit whose [Unit] section has changed.
- name: Commit the change
  quorum.etcd.member_change:
    state: committed
    record: "{{ etcd_cluster__desired.change_record }}"
    service: "{{ etcd_cluster__options.service }}"
    run_id: "{{ etcd_cluster__lease.holder.run_id }}"
    wait_timeout: "{{ etcd_cluster__options.wait_timeout }}"
  register: etcd_cluster__change
  when: etcd_cluster__pending.commit

- name: Enable the service
  ansible.builtin.systemd_service:
    name: "{{ etcd_cluster__options.service }}"
    enabled: true
    daemon_reload: true
  register: etcd_cluster__result
  changed_when: etcd_cluster__result is changed or etcd_cluster__observed.service.need_daemon_reload
  when: etcd_cluster__pending.enable_unit
