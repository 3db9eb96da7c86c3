---
# Uses etcdctl, so that the check is independent of the collection.
- name: Verify the member list and the test data on every member
  ansible.builtin.shell:
    executable: /bin/bash
    cmd: |
      set -o pipefail
      for endpoint in {{ move.to | map('extract', hostvars, 'etcd_client_url') | join(' ') }}; do
        export ETCDCTL_ENDPOINTS="$endpoint"
        etcdctl member list | cut -d, -f2,3,6 | sort
        etcdctl get --prefix before/ --print-value-only | sort
      done
      echo {{ move.what | quote }} >> /root/moves-verified
  vars:
    members: "{{ move.to | sort | map('regex_replace', '^(.+)$', ' started, \\1, false') | list }}"
  register: told
  changed_when: true
  failed_when: told.stdout_lines != (members + etcd_data.values() | sort) * (move.to | length)
