---
# The inventory of the rulebook `replace_after_approval`. The cluster's inventory is set in settings.yml.
all:
  hosts:
    localhost:
      ansible_connection: local
      ansible_python_interpreter: "{{ ansible_playbook_python }}"
