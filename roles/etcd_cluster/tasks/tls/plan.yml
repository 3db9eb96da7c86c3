---
- name: Plan the certificates
  quorum.etcd.etcd_certificate_plan:
    ca_certificates: "{{ etcd_cluster__ca.certificates }}"
    hosts: "{{ lookup('quorum.etcd.role_value', 'host_results') }}"
    private: "{{ etcd_cluster__desired.private_ca }}"
    renew: "{{ etcd_cluster__desired.renew }}"
    keep_old_ca: "{{ etcd_cluster__options.keep_old_ca }}"
    pause: "{{ etcd_cluster__options.pause_rotation }}"
    elsewhere: "{{ etcd_cluster__ca.elsewhere }}"
  register: etcd_cluster__certificate_plan
  run_once: true
  delegate_to: "{{ etcd_cluster__query_host }}"
  when: etcd_cluster__desired.manages_tls
