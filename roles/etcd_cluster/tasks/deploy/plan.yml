---
# The hosts must be prepared before a plan can be made, or another run has changed them since the first plan.
- name: Examine the hosts
  ansible.builtin.import_tasks: "{{ role_path }}/tasks/phases/examine.yml"

- name: Replace unusable certificates
  ansible.builtin.include_tasks: tls/replace_unusable.yml
  when: etcd_cluster__certificate_plan.unusable | default([]) | length > 0 and not ansible_check_mode

- name: Report the certificates that prevent planning
  quorum.etcd.show:
    text: "{{ etcd_cluster__certificate_plan.cut_off }}"
  changed_when: true
  run_once: true
  when: etcd_cluster__certificate_plan.cut_off | default('') != ''

- name: Plan
  ansible.builtin.import_tasks: "{{ role_path }}/tasks/plan/cluster.yml"
  when: etcd_cluster__certificate_plan.cut_off | default('') == ''
