---
galaxy_info:
  author: The quorum.etcd founders
  description: Deploy and maintain an etcd cluster on a host group
  license: GPL-3.0-or-later
  min_ansible_version: "2.14"
  platforms:
    - name: Debian
      versions: [bullseye, bookworm, trixie]
  galaxy_tags: [etcd, cluster, database]
dependencies: []
