---
minor_changes:
  - Molecule driver - create a container for each host of an ordinary inventory, if the scenario has no ``platforms``.
  - Molecule driver, main scenarios - work with a mounted socket, a TCP port or ``ssh://``, where the engine sees none of the client's files and the client has no route to the containers.
security_fixes:
  - Molecule driver, scenarios - the inventory's ``ansible_host``, its other connection variables and its ``etcd_connection`` no longer send a scenario to a real machine. A host without a container is unreachable.
bugfixes:
  - Molecule driver, main scenarios - show the log of a container or member that fails to start.
