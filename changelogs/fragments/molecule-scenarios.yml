---
minor_changes:
  - test bed - add the Molecule driver ``molecule-etcd``, which starts a cluster in a given state for the scenarios of
    another project. See the guide "Testing your playbooks".
  - test bed - a scenario can combine ``cluster`` with systemd hosts. Idle hosts then have the unit ``etcd`` too, and
    hosts that are reached over SSH do not require ``community.docker``.
