---
- name: Start with a known leader
  ansible.builtin.include_tasks: ../../shared/lead.yml
  vars:
    leader: "{{ move.leads }}"
    etcdctl_environment:
      ETCDCTL_ENDPOINTS: "{{ groups.all | map('extract', hostvars, 'etcd_client_url') | join(',') }}"
  when: move.leads is defined

- name: Remove and re-add each member
  ansible.builtin.include_tasks: again.yml
  loop: "{{ move.to if move.again | default(false) else [] }}"
  loop_control:
    loop_var: member

- name: Plan
  quorum.etcd.etcd_cluster_info:
    desired_members: "{{ wanted }}"
  vars:
    wanted: "{{ move.to | map('extract', hostvars, 'etcd_wanted') | list }}"
  register: way
  failed_when: way.refusal | default('no answer') is not none

- name: Apply the plan
  ansible.builtin.include_tasks: "{{ step.action }}.yml"
  loop: "{{ way.plan }}"
  loop_control:
    loop_var: step
    label: "{{ step.action }} {{ step.member.name }}"

- name: Move leadership to a known member
  ansible.builtin.include_tasks: ../../shared/lead.yml
  vars:
    leader: "{{ move.then_leads }}"
    etcdctl_environment:
      ETCDCTL_ENDPOINTS: "{{ groups.all | map('extract', hostvars, 'etcd_client_url') | join(',') }}"
  when: move.then_leads is defined

- name: Verify the cluster with etcdctl
  ansible.builtin.include_tasks: verify.yml

- name: Verify that the plan is now empty
  quorum.etcd.etcd_cluster_info:
    desired_members: "{{ wanted }}"
  vars:
    wanted: "{{ move.to | map('extract', hostvars, 'etcd_wanted') | list }}"
  register: way
  failed_when: way.plan | default([1]) | length > 0
