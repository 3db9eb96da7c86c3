---
- name: Plan again
  ansible.builtin.include_tasks: plan/cluster.yml
  when: etcd_cluster__pending.moves

- name: Verify that all members run the new version
  ansible.builtin.fail:
    msg: "{{ etcd_cluster__plan.text }}"
  run_once: true
  when: etcd_cluster__pending.moves

# Even if no member changed: an earlier run may have been interrupted here.
- name: Wait until etcd has finished the downgrade
  quorum.etcd.etcd_downgrade:
    state: finished
    release: "{{ etcd_cluster__desired.version }}"
    wait_timeout: "{{ etcd_cluster__options.wait_timeout }}"
  run_once: true
  delegate_to: "{{ etcd_cluster__query_host }}"
  when: etcd_cluster__desired.entry_point == 'downgrade' and not ansible_check_mode

- name: Verify TLS connections
  ansible.builtin.import_tasks: "{{ role_path }}/tasks/tls/verify.yml"
  when: not ansible_check_mode

# A plan with changes is shown as a diff.
- name: Show the member versions
  quorum.etcd.show:
    text: "{{ etcd_cluster__plan.text }}"
  run_once: true
  when: etcd_cluster__plan is not changed
