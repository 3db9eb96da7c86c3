---
# Verifies the result, then enables the features that need a working cluster.
- name: Verify and complete the deployment
  ansible.builtin.include_tasks: "{{ etcd_cluster__final_step }}.yml"
  loop: "{{ lookup('quorum.etcd.role_value', 'final_steps') }}"
  loop_control:
    loop_var: etcd_cluster__final_step

# Last, so that the test backup runs in the final configuration and its failure leaves nothing else undone.
- name: Update the backup schedule
  ansible.builtin.include_tasks: backup/{{ etcd_cluster__backup_schedule }}.yml
  when: etcd_cluster__backup_schedule | length > 0
