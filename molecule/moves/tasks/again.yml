---
- name: Remove the member and its data
  ansible.builtin.include_tasks: remove.yml
  vars:
    step: {member: {name: "{{ member }}"}}

- name: Add the member again
  ansible.builtin.include_tasks: "{{ action }}.yml"
  vars:
    step: {member: {name: "{{ member }}"}}
  loop: [add_learner, start, promote]
  loop_control:
    loop_var: action
