---
- name: Create the private CAs
  when: etcd_cluster__is_private_ca and not etcd_cluster__ca.exists
  block:
    - name: Create the private CAs
      ansible.builtin.include_tasks: tls/create_ca.yml
      vars:
        etcd_cluster__new_ca_dir: "{{ etcd_cluster__options.ca_dir }}"

    - name: Read the CAs
      ansible.builtin.include_tasks: tls/read_ca.yml

- name: Issue the certificates
  ansible.builtin.include_tasks: tls/issue_certificates.yml
  when: etcd_cluster__is_private_ca and etcd_cluster__host_certificates.renews
