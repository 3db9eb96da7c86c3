---
# One member grows to three, three tasks per join. A removal by an inexact name is then refused.
# Groups: `initial` has the members at the start, and `etcd` those at the end.
driver:
  name: docker
platforms:
  - name: ${MOLECULE_SCENARIO_NAME}-etcd1${ETCD_TEST_SUFFIX}
    image: ${ETCD_TEST_IMAGE:-quorum-etcd-test:plain}
    pre_build_image: true
    groups: [initial, etcd]
  - name: ${MOLECULE_SCENARIO_NAME}-etcd2${ETCD_TEST_SUFFIX}
    image: ${ETCD_TEST_IMAGE:-quorum-etcd-test:plain}
    pre_build_image: true
    groups: [etcd]
  - name: ${MOLECULE_SCENARIO_NAME}-etcd3${ETCD_TEST_SUFFIX}
    image: ${ETCD_TEST_IMAGE:-quorum-etcd-test:plain}
    pre_build_image: true
    groups: [etcd]
provisioner:
  name: ansible
  playbooks:
    # These import the Docker driver's own playbooks, after they have fetched what a fresh clone lacks.
    create: ../shared/docker/create.yml
    destroy: ../shared/docker/destroy.yml
  inventory:
    links:
      group_vars: ../shared/docker_vars
  config_options:
    defaults:
      # prepare.yml looks up the addresses of the hosts once.
      fact_caching: jsonfile
      fact_caching_connection: ${MOLECULE_EPHEMERAL_DIRECTORY}/facts
      fact_caching_timeout: 0
verifier:
  name: testinfra
