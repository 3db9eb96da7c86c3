---
- name: Finish an installation that was killed
  ansible.builtin.import_tasks: install/resume.yml

- name: Apply the change
  ansible.builtin.import_tasks: change/apply.yml
  when: not ansible_check_mode

- name: Enable the unit
  ansible.builtin.import_tasks: install/enable_unit.yml
  when: etcd_cluster__is_configured or (etcd_cluster__found.host.running and not ansible_check_mode)

- name: Verify the cluster
  ansible.builtin.include_tasks: common/verify.yml
  when: etcd_cluster__plan.plan | length > 0 and not ansible_check_mode

- name: End the schedule of backups
  ansible.builtin.include_tasks: install/unschedule_backups.yml
  when: etcd_cluster__schedule_is_over
