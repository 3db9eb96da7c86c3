---
# Transfers leadership to `leader`, if it is still a member, so that the scenario knows each member's role. Uses etcdctl
# to stay independent of the collection.
- name: List the members
  ansible.builtin.command: etcdctl member list
  environment: "{{ etcdctl_environment }}"
  register: listed
  changed_when: false

# Use only the endpoints of current members: etcdctl fails at the first unreachable endpoint.
- name: Transfer leadership
  ansible.builtin.command: >-
    etcdctl move-leader
    {{ (listed.stdout_lines | select('search', ', ' ~ leader ~ ', ') | first).split(',') | first }}
  environment: "{{ etcdctl_environment | combine({'ETCDCTL_ENDPOINTS': client_urls | join(',')}) }}"
  vars:
    client_urls: "{{ listed.stdout_lines | map('split', ', ') | map(attribute=4) }}"
  register: moved
  until: moved is succeeded
  retries: 5
  delay: 1
  changed_when: false
  when: "listed.stdout is search(', ' ~ leader ~ ', ')"
