# Copyright (c) 2026, the quorum.etcd founders
# GNU General Public License v3.0 or later (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
#
# The system that the template tests: three members, the checker that says when they are ready, and two clients in which
# the commands are run. `python -m tests.robustness.composer.image` makes the image.

x-image: &image
  image: ${COMPOSER_IMAGE:-quorum-etcd-test:composer}
  init: true

x-member: &member
  ETCD_DATA_DIR: /var/lib/etcd
  ETCD_INITIAL_CLUSTER: etcd1=http://etcd1:2380,etcd2=http://etcd2:2380,etcd3=http://etcd3:2380
  ETCD_INITIAL_CLUSTER_TOKEN: composer
  ETCD_LISTEN_CLIENT_URLS: http://0.0.0.0:2379
  ETCD_LISTEN_PEER_URLS: http://0.0.0.0:2380

x-client: &client
  <<: *image
  command: [sleep, infinity]
  environment: &connection
    ETCDCTL_ENDPOINTS: http://etcd1:2379,http://etcd2:2379,http://etcd3:2379
    TRAFFIC_HISTORY: /shared/traffic.jsonl
    # Antithesis collects the SDK output itself. Elsewhere, it goes to this file.
    ANTITHESIS_SDK_LOCAL_OUTPUT: /shared/assertions.jsonl
  volumes: ["shared:/shared"]

services:
  etcd1:
    <<: *image
    hostname: etcd1
    command: [etcd]
    environment:
      <<: *member
      ETCD_NAME: etcd1
      ETCD_ADVERTISE_CLIENT_URLS: http://etcd1:2379
      ETCD_INITIAL_ADVERTISE_PEER_URLS: http://etcd1:2380
  etcd2:
    <<: *image
    hostname: etcd2
    command: [etcd]
    environment:
      <<: *member
      ETCD_NAME: etcd2
      ETCD_ADVERTISE_CLIENT_URLS: http://etcd2:2379
      ETCD_INITIAL_ADVERTISE_PEER_URLS: http://etcd2:2380
  etcd3:
    <<: *image
    hostname: etcd3
    command: [etcd]
    environment:
      <<: *member
      ETCD_NAME: etcd3
      ETCD_ADVERTISE_CLIENT_URLS: http://etcd3:2379
      ETCD_INITIAL_ADVERTISE_PEER_URLS: http://etcd3:2380
  checker:
    <<: *client
    hostname: checker
    command: [sh, -c, "python3 -m tests.robustness.template.checker && exec sleep infinity"]
    # On a busy machine the members need longer than the checker waits.
    restart: on-failure
  client1:
    <<: *client
    hostname: client1
  client2:
    <<: *client
    hostname: client2

volumes:
  shared:
