---
# Fails with `cause` and the end of the container's log, to which etcd writes.
- name: Fail with the container's log
  ansible.builtin.fail:
    msg: "{{ [cause ~ '. Last log lines:'] + lookup('ansible.builtin.pipe', logs).splitlines() }}"
  vars:
    logs: docker logs --tail 15 {{ inventory_hostname | quote }} 2>&1
