---
# The playbook `migrate_tls`: brings TLS to a running cluster. Every member is restarted twice, since all of them need
# certificates before the first one can be reached over TLS alone. Clients may use both ways until `deploy` closes http.
- name: Check the options
  ansible.builtin.import_tasks: common/check_options.yml
  vars:
    etcd_cluster__entry_point: migrate_tls
    etcd_cluster__overrides: {allow_plaintext: true}

- name: Migrate a cluster to TLS
  any_errors_fatal: true
  module_defaults:
    group/quorum.etcd.etcd: "{{ etcd_cluster__connection }}"
  vars:
    # A member that uses https already stays there.
    etcd_cluster__member_now: >-
      {{ etcd_cluster__now.members | selectattr('name', 'eq', etcd_cluster__options.member_name) | first
         | default({}) }}
    etcd_cluster__client_scheme: >-
      {{ 'http' if etcd_cluster__member_now.client_urls | reject('match', '^https:') | length > 0 else 'https' }}
  block:
    - name: Stop if TLS is off
      ansible.builtin.fail:
        msg: etcd_cluster_tls is false. Set it to true in the inventory, leave it there, and run this again.
      when: not etcd_cluster__options.tls

    - name: Take the lease of the cluster
      ansible.builtin.import_tasks: common/take_lease.yml

    - name: Record the final addresses of the member
      ansible.builtin.set_fact:
        etcd_cluster__secure:
          address: "{{ etcd_cluster__options.address }}"
          peer_urls: "{{ etcd_cluster__options.peer_urls }}"
          listen_peer_urls: "{{ etcd_cluster__options.listen_peer_urls }}"
          client_urls: "{{ etcd_cluster__options.client_urls }}"
          listen_client_urls: "{{ etcd_cluster__options.listen_client_urls }}"

    - name: Gather the etcd state of the host
      ansible.builtin.import_tasks: common/gather.yml

    - name: Query the present addresses of the members
      quorum.etcd.etcd_cluster_info:
        endpoints: >-
          {{ etcd_cluster__connection.endpoints
             + etcd_cluster__connection.endpoints | map('regex_replace', '^https:', 'http:') | list }}
      register: etcd_cluster__now
      run_once: true
      delegate_to: "{{ etcd_cluster__query_host }}"

    - name: Stop if a host of the group has no running member
      ansible.builtin.fail:
        msg: >-
          {{ etcd_cluster__options.member_name }} is not a member that has started. First run quorum.etcd.deploy with
          -e etcd_cluster_tls=false -e etcd_cluster_allow_plaintext=true.
      when: etcd_cluster__member_now.client_urls | default([]) | length == 0

    - name: Install certificates, and open the client port to TLS as well
      ansible.builtin.include_tasks: tls/migrate_urls.yml
      vars:
        etcd_cluster__peer_scheme: >-
          {{ 'http' if etcd_cluster__member_now.peer_urls | reject('match', '^https:') | length > 0 else 'https' }}

    - name: Move the traffic between members to TLS
      ansible.builtin.include_tasks: tls/migrate_urls.yml
      vars:
        etcd_cluster__peer_scheme: https

    - name: Show what is left to do
      quorum.etcd.show:
        text: >-
          The members use TLS among each other. Clients can use https, and still http, at the same addresses. When all
          clients use https, run quorum.etcd.deploy, which closes http.
      run_once: true
      when: etcd_cluster__now.members | map(attribute='client_urls') | flatten | select('match', '^http:') | length > 0
  always:
    - name: Release the lease of the cluster
      ansible.builtin.import_tasks: common/release_lease.yml
