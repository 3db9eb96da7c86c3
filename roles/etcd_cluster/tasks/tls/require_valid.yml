---
# Connections that are open go on with certificates that have expired. A member that is restarted does not get in again.
- name: Stop if a running member depends on an expired CA
  ansible.builtin.fail:
    msg: "{{ etcd_cluster__certificate_plan.ca_problem }}"
  when: etcd_cluster__options.tls and etcd_cluster__certificate_plan.ca_problem | length > 0
  run_once: true

- name: Stop if a certificate has to be replaced before a restart
  ansible.builtin.fail:
    msg: >-
      {{ etcd_cluster__not_valid | join(', ') }} on {{ inventory_hostname }} cannot be used: it has expired, or does not
      belong to its key. A member that is restarted with it does not get back into the cluster. Run quorum.etcd.deploy
      first, which replaces it; with etcd_cluster_certificates=given provide another one before.
  when: etcd_cluster__options.tls and etcd_cluster__found.host.running and etcd_cluster__not_valid | length > 0
  vars:
    etcd_cluster__not_valid: >-
      {{ etcd_cluster__found.certificates | rejectattr('usable') | map(attribute='path')
         | select('in', etcd_cluster__files_there) | reject('search', '/client[.]crt$') | list }}
    # A member that was made by others may serve certificates from elsewhere.
    etcd_cluster__files_there: >-
      {{ etcd_cluster__found.files | dict2items | selectattr('value') | map(attribute='key') | list }}
