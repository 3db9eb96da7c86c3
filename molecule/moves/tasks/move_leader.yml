---
- name: Verify that the plan includes a removal, which transfers leadership
  ansible.builtin.assert:
    that: "'remove' in way.plan | map(attribute='action')"
