---
# An etcd that cannot run, for example because of a wrong setting, is found here and not waited for any longer.
- name: Find out why etcd does not listen, if it does not
  block:
    - name: Wait until etcd listens for other members
      ansible.builtin.wait_for:
        host: "{{ etcd_cluster__peer_url | urlsplit('hostname') }}"
        port: "{{ etcd_cluster__peer_url | urlsplit('port') }}"
        timeout: 30
  rescue:
    - name: Read the log of etcd
      ansible.builtin.command: journalctl --unit {{ etcd_cluster__options.service }} --lines 40 --output cat --no-pager
      register: etcd_cluster__log
      changed_when: false
      failed_when: false

    - name: Stop if etcd does not listen
      ansible.builtin.fail:
        msg: >-
          etcd was started and does not listen at {{ etcd_cluster__peer_url }}.
          {{ 'Its member was removed from the cluster, which runs elsewhere. Set etcd_cluster_endpoints to client URLs'
             ~ ' at which that cluster answers.'
             if etcd_cluster__log.stdout | default('') is search('permanently removed')
             else 'Look at the whole log: journalctl --unit ' ~ etcd_cluster__options.service ~ '.' }}
          The last errors in it: {{ etcd_cluster__complaints | default(['none'], true) | join('; ') }}
      vars:
        etcd_cluster__complaints: "{{ etcd_cluster__log.stdout_lines | default([]) | quorum.etcd.log_complaints }}"

# Now that etcd listens, only what is in between can keep others from it.
- name: Find out whether others reach etcd
  when: etcd_cluster__other_hosts | length > 0
  vars:
    etcd_cluster__other_hosts: "{{ etcd_cluster__host_of.values() | reject('eq', inventory_hostname) | list }}"
    etcd_cluster__advertised: "{{ etcd_cluster__options.peer_urls | first }}"
  block:
    - name: Check that another host reaches etcd
      ansible.builtin.wait_for:
        host: "{{ etcd_cluster__advertised | urlsplit('hostname') }}"
        port: "{{ etcd_cluster__advertised | urlsplit('port') }}"
        timeout: 10
      # Read before the condition, also in a group of one host.
      delegate_to: "{{ etcd_cluster__other_hosts | first | default(inventory_hostname) }}"
  rescue:
    - name: Stop if another host does not reach etcd
      ansible.builtin.fail:
        msg: >-
          etcd of {{ inventory_hostname }} listens, but {{ etcd_cluster__other_hosts | first }} does not reach it at
          {{ etcd_cluster__advertised }}. Most likely a firewall is in the way. Let it accept TCP connections to port
          {{ etcd_cluster__advertised | urlsplit('port') }} from the other members, and to port
          {{ etcd_cluster__options.client_urls | first | urlsplit('port') }} from clients. For firewalld and ufw,
          etcd_cluster_manage_firewall does that. If etcd has ended since, its log says why: journalctl --unit
          {{ etcd_cluster__options.service }}.
