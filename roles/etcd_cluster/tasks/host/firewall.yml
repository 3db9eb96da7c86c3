---
- name: Query firewalld
  ansible.builtin.command: firewall-cmd --state
  register: etcd_cluster__firewalld
  changed_when: false
  failed_when: false
  check_mode: false

- name: Query ufw
  ansible.builtin.command: ufw status
  environment: {LC_ALL: C}
  register: etcd_cluster__ufw
  changed_when: false
  failed_when: false
  check_mode: false

- name: Open the ports in firewalld
  ansible.builtin.command: >-
    firewall-cmd {{ etcd_cluster__item.1 }}
    {{ ansible_check_mode | ternary('--query-port', '--add-port') }}={{ etcd_cluster__item.0 }}/tcp
  loop: "{{ etcd_cluster__desired.firewall_ports | product(['--permanent', '']) | list }}"
  loop_control:
    loop_var: etcd_cluster__item
  environment: {LC_ALL: C}
  register: etcd_cluster__result
  changed_when: >-
    etcd_cluster__result.rc == 1 if ansible_check_mode else 'ALREADY_ENABLED' not in etcd_cluster__result.stderr
  failed_when: etcd_cluster__result.rc > (1 if ansible_check_mode else 0)
  check_mode: false
  when: etcd_cluster__firewalld.rc == 0

- name: Open the ports in ufw
  ansible.builtin.command: ufw {{ ansible_check_mode | ternary('--dry-run', '') }} allow {{ etcd_cluster__item }}/tcp
  loop: "{{ etcd_cluster__desired.firewall_ports }}"
  loop_control:
    loop_var: etcd_cluster__item
  environment: {LC_ALL: C}
  register: etcd_cluster__result
  changed_when: "'Skipping adding existing rule' not in etcd_cluster__result.stdout"
  check_mode: false
  when: "'Status: active' in etcd_cluster__ufw.stdout | default('')"

- name: Report that no supported firewall is active
  quorum.etcd.show:
    text: >-
      etcd_cluster_manage_firewall is set, but neither firewalld nor ufw is active on {{ inventory_hostname }}. If you
      use another firewall, open ports {{ etcd_cluster__desired.firewall_ports | join(' and ') }} in it.
  when: "etcd_cluster__firewalld.rc != 0 and 'Status: active' not in etcd_cluster__ufw.stdout | default('')"
