---
# Brings the members to the addresses of this stage, as `deploy` would, but only by restarts and changes of peer URLs.
- name: Go to the next stage
  vars:
    etcd_cluster__serves_both: "{{ etcd_cluster__client_scheme == 'http' }}"
    etcd_cluster__peer: "{{ etcd_cluster__peer_scheme }}:"
    etcd_cluster__client: "{{ etcd_cluster__client_scheme }}:"
  block:
    - name: Set the URLs of this stage
      ansible.builtin.import_tasks: common/check_options.yml
      vars:
        etcd_cluster__entry_point: migrate_tls
        etcd_cluster__overrides:
          allow_plaintext: true
          address: "{{ etcd_cluster__secure.address }}"
          peer_urls: >-
            {{ etcd_cluster__secure.peer_urls | map('regex_replace', '(?i)^https:', etcd_cluster__peer) }}
          listen_peer_urls: >-
            {{ etcd_cluster__secure.listen_peer_urls | map('regex_replace', '(?i)^https:', etcd_cluster__peer) }}
          client_urls: >-
            {{ etcd_cluster__secure.client_urls | map('regex_replace', '(?i)^https:', etcd_cluster__client) }}
          listen_client_urls: >-
            {{ (etcd_cluster__secure.listen_client_urls
                + etcd_cluster__secure.listen_client_urls | map('regex_replace', '(?i)^https:', etcd_cluster__client))
               | unique }}

    - name: Take the lease, and gather the state of the hosts
      ansible.builtin.import_tasks: common/check_and_gather.yml

    - name: Open the ports in the firewall
      ansible.builtin.include_tasks: install/open_firewall.yml
      when: etcd_cluster__options.manage_firewall

    - name: Plan
      ansible.builtin.import_tasks: common/plan_cluster.yml

    - name: Stop if the plan has moves that are not about TLS
      ansible.builtin.fail:
        msg: >-
          The cluster differs from the inventory, not only in TLS. First run quorum.etcd.deploy with
          -e etcd_cluster_tls=false -e etcd_cluster_allow_plaintext=true.
      when: etcd_cluster__plan.plan | rejectattr('action', 'in', ['restart', 'update_peer_urls']) | length > 0
      run_once: true

    - name: Plan authentication
      ansible.builtin.import_tasks: common/plan_authentication.yml

    - name: Carry out the plan
      ansible.builtin.import_tasks: common/carry_out_plan.yml
