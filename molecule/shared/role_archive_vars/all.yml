---
ansible_become: false
etcd_cluster_address: "{{ etcd_address }}"
etcd_cluster_tls: false
etcd_cluster_allow_plaintext: true
etcd_cluster_settings:
  # The members share one disk, where fsync would cause contention. Killing a process does not lose unsynced writes.
  unsafe-no-fsync: true
  # Renamed in etcd 3.5.
  experimental-backend-bbolt-freelist-type: array
  # Prevents the automatic snapshots that the writer would eventually trigger.
  snapshot-count: 100000
# The archives are built from the test bed's binaries, so no network is needed. Runs override `archived` to install
# another version.
etcd_cluster_install_from: archive
etcd_cluster_archive: "{{ lookup('ansible.builtin.env', 'MOLECULE_EPHEMERAL_DIRECTORY') }}/etcd-{{ archived }}.tar.gz"
etcd_cluster_archive_checksum: "{{ lookup('ansible.builtin.file', etcd_cluster_archive ~ '.checksum') }}"
archived: "{{ tested['3.5'] }}"
# The role has to create this directory.
etcd_cluster_program_dir: /opt/etcd/bin

# `tested` maps a minor version to its last release in the test bed's list.
releases_file: >-
  {{ lookup('ansible.builtin.env', 'MOLECULE_PROJECT_DIRECTORY') }}/tests/testbed/etcd_testbed/releases.toml
tested: >-
  {{ dict(lookup('ansible.builtin.file', releases_file) | regex_findall('(?m)^"(([0-9]+[.][0-9]+)[.][0-9]+)"')
          | map('reverse') | map('list')) }}
# The releases of role_killed. QUORUM_ETCD_HOPS may name minor versions or exact ones.
named_hops: "{{ lookup('ansible.builtin.env', 'QUORUM_ETCD_HOPS') | split('-') }}"
hops: "{{ named_hops | map('extract', dict(named_hops | zip(named_hops)) | combine(tested)) }}"
