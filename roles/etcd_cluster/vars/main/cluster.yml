---
# One run at a time. A move waits up to three times, and the lease has to outlast it; etcd_host_lease tells how it ends.
etcd_cluster__lease_ttl: "{{ 3 * etcd_cluster__options.wait_timeout + 60 }}"
etcd_cluster__only_shows: "{{ ansible_check_mode }}"
etcd_cluster__is_unreachable: "{{ (etcd_cluster__found | default({})).unreachable | default(false) }}"
etcd_cluster__leased_hosts: >-
  {{ groups[etcd_cluster__options.group] | default([]) | map('extract', hostvars)
     | selectattr('etcd_cluster__lease.holder', 'defined') | selectattr('etcd_cluster__lease.holder')
     | map(attribute='inventory_hostname') | difference(etcd_cluster__left_out | default([])) }}
etcd_cluster__lost_lease: >-
  {{ groups[etcd_cluster__options.group] | default([]) | map('extract', hostvars)
     | selectattr('etcd_cluster__lease.refusal', 'defined')
     | selectattr('etcd_cluster__lease.refusal.code', 'eq', 'lease_lost') | list | length > 0 }}
# Those on which a release lies that was staged and not installed.
etcd_cluster__staged_hosts: >-
  {{ groups[etcd_cluster__options.group] | default([]) | map('extract', hostvars)
     | selectattr('etcd_cluster__staged.stdout_lines', 'defined') | map(attribute='inventory_hostname') | list }}

# An upgrade reads the logs of the members; it takes up to some seconds. So does whoever adds a member of 3.6 to members
# of 3.5, or of 3.7 to 3.6, once its release is known: after the first look at its host, or after the installation.
etcd_cluster__reads_raft_files: >-
  {{ ('3.5' in etcd_cluster__found_minors and '3.6' in etcd_cluster__joining_minors)
     or ('3.6' in etcd_cluster__found_minors and '3.7' in etcd_cluster__joining_minors) }}
etcd_cluster__found_minors: >-
  {{ etcd_cluster__found_hosts | map(attribute='release') | select | map('regex_search', '^3[.][0-9]+') | list }}
etcd_cluster__joining_minors: >-
  {{ ((etcd_cluster__found_hosts | rejectattr('data_dir.state', 'eq', 'data') | map(attribute='release') | list)
      + (etcd_cluster__reached | selectattr('etcd_cluster__installed.version', 'defined')
         | map(attribute='etcd_cluster__installed.version') | list))
     | select | map('regex_search', '^3[.][0-9]+') | list }}

# What was found. Of other hosts only facts and results can be read, not the variables above.
etcd_cluster__reached: >-
  {{ groups[etcd_cluster__options.group] | map('extract', hostvars) | selectattr('etcd_cluster__found.host', 'defined')
     | list }}
etcd_cluster__found_hosts: "{{ etcd_cluster__reached | map(attribute='etcd_cluster__found.host') | list }}"
etcd_cluster__host_of: >-
  {{ dict(etcd_cluster__found_hosts | map(attribute='name')
          | zip(etcd_cluster__reached | map(attribute='inventory_hostname'))) }}
# The host from which the cluster is queried: one that has been a member, since it has certificates, else the first one.
# One whose certificates have expired is the last choice.
etcd_cluster__members_on_hosts: >-
  {{ etcd_cluster__found_hosts | selectattr('data_dir.state', 'eq', 'data') | sort(attribute='running', reverse=true)
     | map(attribute='name') | list }}
etcd_cluster__not_accepted: "{{ (etcd_cluster__certificate_plan | default({})).unusable | default([]) }}"
etcd_cluster__query_hosts: >-
  {{ etcd_cluster__members_on_hosts | reject('in', etcd_cluster__not_accepted) | list
     + etcd_cluster__members_on_hosts | select('in', etcd_cluster__not_accepted) | list }}
etcd_cluster__query_host: >-
  {{ (etcd_cluster__query_hosts | map('extract', etcd_cluster__host_of) | list + etcd_cluster__host_of.values() | list)
     | first }}
etcd_cluster__other_query_host: >-
  {{ etcd_cluster__query_hosts | reject('eq', etcd_cluster__options.member) | map('extract', etcd_cluster__host_of)
     | first
     | default(etcd_cluster__query_host) }}
# While members come and go, also those that answered when the moves were planned: the others may leave on the way.
etcd_cluster__answering: >-
  {{ etcd_cluster__plan.members | selectattr('healthy') | list if etcd_cluster__is_moving | default(false) else [] }}
etcd_cluster__connection:
  endpoints: >-
    {{ (etcd_cluster__options.endpoints
        + ((etcd_cluster__found_hosts + etcd_cluster__answering) | map(attribute='client_urls') | flatten)) | unique }}
  ca_cert: "{{ etcd_cluster__pki ~ '/ca.crt' if etcd_cluster__options.tls else omit }}"
  client_cert: "{{ etcd_cluster__pki ~ '/client.crt' if etcd_cluster__options.tls else omit }}"
  client_key: "{{ etcd_cluster__pki ~ '/client.key' if etcd_cluster__options.tls else omit }}"
  username: "{{ 'root' if etcd_cluster__root_password else omit }}"
  password: "{{ etcd_cluster__root_password or omit }}"
  request_timeout: "{{ etcd_cluster__options.request_timeout }}"
# Each program takes its place by one rename, so one that runs can be replaced. etcd is the last: a run that finds it in
# its place does not install again.
etcd_cluster__staged_names: >-
  {{ etcd_cluster__staged.stdout_lines | default([]) | select('search', '(^|/)etcd(ctl|utl)?$') | sort(reverse=true) }}
etcd_cluster__staged_root: >-
  {{ etcd_cluster__options.program_dir if etcd_cluster__options.install_from == 'archive' else '' }}/
etcd_cluster__staged_programs: >-
  {{ dict(etcd_cluster__staged_names | map('regex_replace', '^', etcd_cluster__staged_root)
          | zip(etcd_cluster__staged_names | map('regex_replace', '^', etcd_cluster__unpacked_dir ~ '/')))
     | dict2items(key_name='path', value_name='source') }}
etcd_cluster__is_configured: "{{ etcd_cluster__found.files[etcd_cluster__settings_file] is not none }}"
# What few runs have to do.
etcd_cluster__unit_is_due: >-
  {{ not etcd_cluster__found.service.enabled or etcd_cluster__found.service.need_daemon_reload }}
etcd_cluster__lacks_programs: >-
  {{ etcd_cluster__reached | rejectattr('etcd_cluster__found.version') | list | length > 0 }}
etcd_cluster__was_killed: >-
  {{ (etcd_cluster__options.hold_packages and etcd_cluster__found.system.not_held | length > 0)
     or etcd_cluster__staged_release_files | map('extract', etcd_cluster__found.files) | select | length > 0 }}
# In a container without privileges systemd cannot filter the system calls of a service that runs as another user.
etcd_cluster__sandboxing: "{{ etcd_cluster__found.service.sandboxing }}"

# The new cluster of a restore. The same snapshot makes the same one, unless it is to be restored again.
etcd_cluster__restore_token: >-
  {{ etcd_cluster__options.name
     | quorum.etcd.restore_token(etcd_cluster__options.restore_again, etcd_cluster__found_hosts,
                                 etcd_cluster__restored_snapshot)
     if etcd_cluster__restored_snapshot is defined else '' }}
etcd_cluster__restore_text: >-
  {{ 'The cluster ' ~ etcd_cluster__restored.cluster_id ~ ' has the data of ' ~ etcd_cluster__options.restore_from
     ~ ', up to its revision ' ~ etcd_cluster__restored.snapshot_revision ~ '.' if etcd_cluster__restored is defined
     else 'The cluster was made from this snapshot before, and stays as it is. To restore the snapshot once more, and '
     ~ 'lose what was written since, set etcd_cluster_restore_again to a text that was not used before.' }}
