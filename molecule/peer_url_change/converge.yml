---
- name: Open a TLS port on every member
  hosts: etcd
  gather_facts: false
  serial: 1
  module_defaults:
    group/quorum.etcd.etcd: "{{ etcd_connection }}"
  tasks:
    - name: Restart etcd with a second peer listener, if it is missing
      ansible.builtin.shell:
        cmd: |
          [ -z "$(ss -Hltn 'sport = :2381')" ] || exit 0
          etcd-stop
          echo "export ETCD_LISTEN_PEER_URLS='$first,https://$address:2381' ETCD_PEER_AUTO_TLS=true" \
            >> /run/etcd-test/environment
          etcd-start
      environment:
        first: "{{ etcd_peer_url }}"
        address: "{{ etcd_address }}"
      register: restart
      changed_when: "'started' in restart.stdout"

    - name: Wait until all members are healthy
      quorum.etcd.etcd_cluster_info:
      register: cluster
      until: cluster.healthy
      retries: 30
      delay: 1

- name: Move the peer URLs, one member at a time
  hosts: etcd
  gather_facts: false
  serial: 1
  module_defaults:
    group/quorum.etcd.etcd: "{{ etcd_connection }}"
  tasks:
    - name: Verify that an unreachable peer URL is refused
      quorum.etcd.etcd_member:
        name: "{{ inventory_hostname }}"
        peer_urls: "{{ ['https://' ~ etcd_address ~ ':2382'] }}"
      register: attempt
      failed_when: attempt.refusal.code | default('none') != 'peer_url_unreachable'

    - name: Update the peer URL
      quorum.etcd.etcd_member:
        name: "{{ inventory_hostname }}"
        peer_urls: "{{ ['https://' ~ etcd_address ~ ':2381'] }}"
