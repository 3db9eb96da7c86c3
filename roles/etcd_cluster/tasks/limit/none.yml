---
# Imported if there is no --limit. A condition would add a skipped task to every run.
- name: No hosts are outside the limit
  ansible.builtin.meta: noop
  tags: [never]
