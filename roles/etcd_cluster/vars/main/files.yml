---
# The contents of the files on a host.

etcd_cluster__environment: "{{ lookup('quorum.etcd.role_value', 'environment') }}"
etcd_cluster__settings_text: "{{ lookup('ansible.builtin.template', 'etcd.env.j2') }}"
etcd_cluster__needrestart_text: "{{ lookup('ansible.builtin.template', 'needrestart.conf.j2') }}"

etcd_cluster__unit_text: >-
  {{ lookup('ansible.builtin.template', 'etcd.service.j2', template_vars={
       'mark': etcd_cluster__options.evaluated.etcd_cluster__unit_mark,
       'sandboxing': etcd_cluster__observed.service.sandboxing}) }}
etcd_cluster__unmarked_unit: >-
  {{ lookup('ansible.builtin.template', 'etcd.service.j2', template_vars={'mark': '', 'sandboxing': true}) }}
# Identifies the unit that a process was started with. Only a change in [Service] needs a restart.
etcd_cluster__unit_mark: >-
  {{ etcd_cluster__unmarked_unit
     | regex_search('(?s)\n\[Service\].*(?=\n\[Install\])') | hash('sha256') | truncate(16, true, '') }}

etcd_cluster__job_program: "{{ lookup('quorum.etcd.role_value', 'job_program') }}"
etcd_cluster__job_units:
  - name: backup
    texts: >-
      {{ query('ansible.builtin.template', 'job.service.j2', 'job.timer.j2',
               template_vars={'job': etcd_cluster__desired.jobs.backup}) }}
  - name: archive
    texts: >-
      {{ query('ansible.builtin.template', 'job.service.j2', 'job.timer.j2',
               template_vars={'job': etcd_cluster__desired.jobs.archive}) }}
  - name: maintain
    texts: >-
      {{ query('ansible.builtin.template', 'job.service.j2', 'job.timer.j2',
               template_vars={'job': etcd_cluster__desired.jobs.maintain}) }}
  - name: metrics
    texts: >-
      {{ query('ansible.builtin.template', 'job.service.j2', 'job.timer.j2',
               template_vars={'job': etcd_cluster__desired.jobs.metrics}) }}

# Certificates are world-readable on the hosts, so the lookup removes everything else in their files, such as a key.
etcd_cluster__given_certificates: >-
  {{ lookup('quorum.etcd.role_value', 'given_certificates') if etcd_cluster__desired.given_certificates else [] }}
etcd_cluster__given_keys: >-
  {{ lookup('quorum.etcd.role_value', 'given_keys') if etcd_cluster__desired.given_certificates else [] }}
