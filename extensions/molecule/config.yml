---
# Base configuration of the scenarios in molecule/, where `molecule test -s <name>` finds them. Molecule reads this
# location even if the checkout has no .git. The collection is loaded from the checkout through a symlink in .cache; an
# installed copy would shadow it.

prerun: false
dependency:
  # Before it runs any command, this step installs the driver's collections from Ansible Galaxy, or fails. The create
  # playbooks fetch them from the Python package index instead.
  enabled: false
driver:
  name: docker
  options:
    # For the test bed's scenarios, which use the driver `default`.
    login_cmd_template: sh "${MOLECULE_EPHEMERAL_DIRECTORY}/lab/login" {instance}
provisioner:
  name: ansible
  playbooks:
    # The test bed creates the hosts, unless a scenario selects the Docker driver's playbooks in ../shared/docker.
    create: ../shared/create.yml
    destroy: ../../tests/testbed/etcd_testbed/molecule_driver/playbooks/destroy.yml
  # The verifier and all programs that a playbook starts inherit these.
  env:
    ANSIBLE_COLLECTIONS_PATH: ${MOLECULE_PROJECT_DIRECTORY}/.cache/collections
    # The test bed, and the packages that the create playbooks provide. An empty entry would add the working directory.
    PYTHONPATH: "${MOLECULE_PROJECT_DIRECTORY}/tests/testbed:\
      ${MOLECULE_EPHEMERAL_DIRECTORY}/packages:\
      ${PYTHONPATH:-/dev/null}"
  config_options:
    defaults:
      # require_hosts.py explains a run with --workers. etcd_testbed_hosts.py keeps all connections in the containers.
      vars_plugins: "${MOLECULE_PROJECT_DIRECTORY}/molecule/shared/vars_plugins:\
        ${MOLECULE_PROJECT_DIRECTORY}/tests/testbed/etcd_testbed/molecule_driver/vars_plugins"
      vars_plugins_enabled: host_group_vars,etcd_testbed_hosts
      # Otherwise a converge that matches no host would pass.
      host_pattern_mismatch: error
      interpreter_python: /usr/bin/python3
      # By default Ansible polls for results every millisecond, which costs a twelfth of a role run's CPU time.
      internal_poll_interval: 0.01
    connection:
      pipelining: true
verifier:
  name: testinfra
  options:
    c: ${MOLECULE_PROJECT_DIRECTORY}/molecule/pytest.ini
    # Otherwise the common checks below would load tests/conftest.py, which needs the development dependencies.
    confcutdir: ${MOLECULE_PROJECT_DIRECTORY}/tests/testbed
    # The etcd group contains the hosts that must be members at the end.
    hosts: ansible://etcd
  env:
    # Lets a test reach any other host with testinfra.get_host("ansible://etcd3").
    ANSIBLE_INVENTORY: ${MOLECULE_EPHEMERAL_DIRECTORY}/inventory
  # Checks common to all scenarios. The path is relative to a scenario's tests directory.
  additional_files_or_dirs: [../../../tests/testbed/etcd_testbed/verification/test_cluster.py]
scenario:
  # Destroy first: after a crash, Molecule assumes that the hosts still exist.
  test_sequence: [destroy, create, prepare, converge, idempotence, side_effect, verify, cleanup, destroy]
