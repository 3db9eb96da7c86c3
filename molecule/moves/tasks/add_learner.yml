---
- name: Add the learner
  quorum.etcd.etcd_member:
    name: "{{ step.member.name }}"
    peer_urls: "{{ [hostvars[step.member.name].etcd_peer_url] }}"
  register: registered
