---
# Imported in place of a file that a run does not need. A condition would add a skipped task to every run.
- name: Nothing to check
  ansible.builtin.meta: noop
  tags: [never]
