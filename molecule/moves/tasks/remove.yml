---
- name: Remove
  quorum.etcd.etcd_member:
    name: "{{ step.member.name }}"
    peer_urls: "{{ [hostvars[step.member.name].etcd_peer_url] }}"
    state: absent

- name: Wait for etcd to exit, and delete its data
  ansible.builtin.shell:
    cmd: |
      polls=600
      while pgrep -x etcd > /dev/null && [ "$polls" -gt 0 ]; do polls=$((polls - 1)); sleep 0.1; done
      if pgrep -x etcd; then echo "etcd still runs a minute after it was removed"; exit 1; fi
      . /etc/default/etcd-test
      rm -rf "${ETCD_DATA_DIR:?}"
  delegate_to: "{{ step.member.name }}"
  changed_when: true
