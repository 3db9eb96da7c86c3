---
etcd_cluster__program: "{{ etcd_cluster__options.program_dir }}/etcd"
etcd_cluster__archive_dir: "{{ etcd_cluster__options.program_dir }}/.quorum-etcd"
etcd_cluster__archive_file: "{{ etcd_cluster__archive_dir }}/archive.tar.gz"
etcd_cluster__unpacked_dir: "{{ etcd_cluster__archive_dir }}/unpacked"
etcd_cluster__packages_dir: "{{ etcd_cluster__archive_dir }}/packages"
etcd_cluster__apt_config: "{{ etcd_cluster__archive_dir }}/apt.conf"
# By these it is seen that a killed run has left what it staged.
etcd_cluster__staged_release_files: ["{{ etcd_cluster__archive_file }}", "{{ etcd_cluster__apt_config }}"]
etcd_cluster__needrestart: /etc/needrestart/needrestart.conf
etcd_cluster__held_packages: >-
  {{ etcd_cluster__options.packages if etcd_cluster__options.install_from == 'package' else [] }}
etcd_cluster__pki: "{{ etcd_cluster__options.config_dir }}/pki"
etcd_cluster__unit_file: /etc/systemd/system/{{ etcd_cluster__options.service }}.service
etcd_cluster__owned:
  owner: "{{ etcd_cluster__options.system_user }}"
  group: "{{ etcd_cluster__options.system_group }}"
  mode: "0700"
# Debian's package takes /var/lib/etcd from everybody but its owner (postinst: chmod 700), whoever that is by then.
etcd_cluster__directories: >-
  {{ ([{'path': '/var/lib/etcd'} | combine(etcd_cluster__owned)]
      if etcd_cluster__options.install_from == 'package' and etcd_cluster__disks | select('match', '/var/lib/etcd/')
      else [])
     + [{'path': etcd_cluster__options.config_dir, 'group': etcd_cluster__options.system_group},
      {'path': etcd_cluster__options.data_dir} | combine(etcd_cluster__owned)]
     + ([{'path': etcd_cluster__options.wal_dir} | combine(etcd_cluster__owned)] if etcd_cluster__options.wal_dir
     else [])
     + ([{'path': etcd_cluster__pki, 'group': etcd_cluster__options.system_group}] if etcd_cluster__options.tls
     else []) }}
# etcd creates a log beside its place and renames it to there, which is why it cannot be the mount point of a disk.
etcd_cluster__log_dir: "{{ etcd_cluster__options.wal_dir or etcd_cluster__options.data_dir ~ '/member' }}/wal"
etcd_cluster__disks: "{{ [etcd_cluster__options.data_dir, etcd_cluster__options.wal_dir] | select | unique | list }}"
etcd_cluster__read_by_etcd_alone: >-
  {{ [etcd_cluster__options.data_dir ~ '/member'] + ([etcd_cluster__log_dir] if etcd_cluster__options.wal_dir else [])
     + ([etcd_cluster__pki ~ '/server.key', etcd_cluster__pki ~ '/peer.key'] if etcd_cluster__options.tls else []) }}

# Two files of settings: those that a member always runs with, and those of its first start. The unit deletes the second
# file when the member is ready for the first time, so no later change of the membership touches a file that it needs.
etcd_cluster__settings_file: "{{ etcd_cluster__options.config_dir }}/etcd.env"
etcd_cluster__first_start_file: "{{ etcd_cluster__options.config_dir }}/first_start.env"
etcd_cluster__unfinished_file: "{{ etcd_cluster__options.config_dir }}/unfinished"
etcd_cluster__unfinished:
  path: "{{ etcd_cluster__unfinished_file }}"
  content: "The etcd of this host has yet to become a member of {{ etcd_cluster__options.name }}.\n"
# A host that is configured, has no data and not this file, has lost its data. The unit deletes it when etcd is ready.
etcd_cluster__is_vacant: "{{ etcd_cluster__found.host.data_dir.state in ['absent', 'empty'] }}"

# docs/reference/configuration.md says when to use which.
etcd_cluster__presets:
  default: {}
  ssd: {quota-backend-bytes: 8589934592, auto-compaction-mode: periodic, auto-compaction-retention: 1h}
  wan: {heartbeat-interval: 300, election-timeout: 3000, snapshot-catchup-entries: 50000}
  small: {quota-backend-bytes: 1073741824, snapshot-count: 10000, max-wals: 2, auto-compaction-mode: periodic,
          auto-compaction-retention: 1h}

etcd_cluster__own_settings:
  name: "{{ etcd_cluster__options.member_name }}"
  data-dir: "{{ etcd_cluster__options.data_dir }}"
  listen-peer-urls: "{{ etcd_cluster__options.listen_peer_urls | join(',') }}"
  listen-client-urls: "{{ etcd_cluster__options.listen_client_urls | join(',') }}"
  advertise-client-urls: "{{ etcd_cluster__options.client_urls | join(',') }}"
  initial-advertise-peer-urls: "{{ etcd_cluster__options.peer_urls | join(',') }}"
  # Whatever starts a member that lost its data, it must not create a cluster of its own.
  initial-cluster-state: existing

etcd_cluster__tls_settings:
  cert-file: "{{ etcd_cluster__pki }}/server.crt"
  key-file: "{{ etcd_cluster__pki }}/server.key"
  trusted-ca-file: "{{ etcd_cluster__pki }}/ca.crt"
  client-cert-auth: true
  peer-cert-file: "{{ etcd_cluster__pki }}/peer.crt"
  peer-key-file: "{{ etcd_cluster__pki }}/peer.key"
  peer-trusted-ca-file: "{{ etcd_cluster__pki }}/peer-ca.crt"
  peer-client-cert-auth: true

etcd_cluster__all_settings: >-
  {{ etcd_cluster__own_settings
     | combine({'wal-dir': etcd_cluster__log_dir} if etcd_cluster__options.wal_dir else {},
               {'listen-metrics-urls': etcd_cluster__options.metrics_urls | join(',')}
               if etcd_cluster__options.metrics_urls else {},
               etcd_cluster__tls_settings if etcd_cluster__options.tls else {},
               etcd_cluster__presets[etcd_cluster__options.preset],
               etcd_cluster__options.settings) }}

# Only the section [Service] is about the process: systemd follows a change of the others without a restart.
etcd_cluster__unit_mark: >-
  {{ lookup('ansible.builtin.template', 'etcd.service.j2', template_vars={'etcd_cluster__sandboxing': true,
                                                                            'etcd_cluster__unit_mark': ''})
     | regex_search('(?s)\n\[Service\].*(?=\n\[Install\])') | hash('sha256') | truncate(16, true, '') }}

# The release that reads the settings: that of the program on the host. A move that changes the program names the other.
etcd_cluster__settings_release: >-
  {{ etcd_cluster__found.version | default('', true) or etcd_cluster__installed.version | default('', true) }}

# The environment of the process: the settings of etcd, and two marks that tell which unit and which CA bundles it was
# started with. The first stands in the unit itself, since systemd may start a process with a unit that it read before.
etcd_cluster__settings_environment: >-
  {{ etcd_cluster__all_settings | quorum.etcd.settings_as_environment(etcd_cluster__settings_release)
     | combine(etcd_cluster__trust_mark if etcd_cluster__options.tls else {}) }}
etcd_cluster__marks: >-
  {{ {'QUORUM_ETCD_UNIT': etcd_cluster__unit_mark}
     | combine(etcd_cluster__trust_mark if etcd_cluster__options.tls else {}) }}
etcd_cluster__trust_mark: {QUORUM_ETCD_TRUST: "{{ (etcd_cluster__ca | default({})).trust_mark | default('') }}"}
# A process keeps the CA bundles that it was started with, where nothing installs others.
etcd_cluster__kept_trust_mark: >-
  {{ etcd_cluster__found.service.marks | dict2items | selectattr('key', 'eq', 'QUORUM_ETCD_TRUST') | items2dict
     if etcd_cluster__found.host.running
     else {'QUORUM_ETCD_TRUST': (etcd_cluster__ca | default({})).trust_mark | default('')} }}

etcd_cluster__settings:
  path: "{{ etcd_cluster__settings_file }}"
  content: "{{ lookup('ansible.builtin.template', 'etcd.env.j2') }}"
  group: "{{ etcd_cluster__options.system_group }}"
  mode: "0640"
