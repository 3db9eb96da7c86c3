---
- name: Promote the learner once it has caught up
  quorum.etcd.etcd_member:
    name: "{{ step.member.name }}"
    peer_urls: "{{ [hostvars[step.member.name].etcd_peer_url] }}"
    state: promoted
