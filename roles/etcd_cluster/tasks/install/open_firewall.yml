---
# Before the plan, which queries the members through the firewall. Only the ports of URLs that others can reach.
- name: Find out which firewall is active
  ansible.builtin.command: "{{ item }}"
  loop: [firewall-cmd --state, ufw status]
  environment: {LC_ALL: C}
  register: etcd_cluster__firewalls
  changed_when: false
  failed_when: false
  check_mode: false

- name: Open the ports
  vars:
    etcd_cluster__has_firewalld: "{{ etcd_cluster__firewalls.results[0].rc == 0 }}"
    etcd_cluster__has_ufw: "{{ etcd_cluster__firewalls.results[1].stdout | default('') is search('Status: active') }}"
    etcd_cluster__ports: >-
      {{ (etcd_cluster__options.listen_peer_urls + etcd_cluster__options.listen_client_urls
         + etcd_cluster__options.metrics_urls)
         | reject('match', '^https?://(127[.]|\[::1\])') | map('regex_replace', '^.*:([0-9]+)/?$', '\1') | unique
         | list }}
  block:
    # In check mode only asked for.
    - name: Open the ports in firewalld
      ansible.builtin.command: >-
        firewall-cmd {{ item.1 }} {{ ansible_check_mode | ternary('--query-port', '--add-port') }}={{ item.0 }}/tcp
      loop: "{{ etcd_cluster__ports | product(['--permanent', '']) | list }}"
      environment: {LC_ALL: C}
      register: etcd_cluster__opened
      changed_when: >-
        etcd_cluster__opened.rc == 1 if ansible_check_mode else 'ALREADY_ENABLED' not in etcd_cluster__opened.stderr
      failed_when: etcd_cluster__opened.rc > (1 if ansible_check_mode else 0)
      check_mode: false
      when: etcd_cluster__has_firewalld

    - name: Open the ports in ufw
      ansible.builtin.command: ufw {{ ansible_check_mode | ternary('--dry-run', '') }} allow {{ item }}/tcp
      loop: "{{ etcd_cluster__ports }}"
      environment: {LC_ALL: C}
      register: etcd_cluster__opened
      changed_when: "'Skipping adding existing rule' not in etcd_cluster__opened.stdout"
      check_mode: false
      when: etcd_cluster__has_ufw

    - name: Show that there is no firewall to open
      quorum.etcd.show:
        text: >-
          etcd_cluster_manage_firewall is set, and neither firewalld nor ufw is active on {{ inventory_hostname }}. If
          another firewall is in the way, open the ports {{ etcd_cluster__ports | join(' and ') }} in it.
      when: not etcd_cluster__has_firewalld and not etcd_cluster__has_ufw
