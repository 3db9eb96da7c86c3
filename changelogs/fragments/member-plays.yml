---
minor_changes:
  - etcd_member - if ``state=absent`` matches no member, warn about each member that is down.
  - etcd_member - the next step of a refusal names ``serial``, ``peer_urls``, ``accept`` or a condition for check mode
    where the task lacks them, and etcd's source address check where TLS peer connections fail.
  - etcd_gate - for a member that is down, the next step says to remove it first if its host has lost its data.
bugfixes:
  - The plays in the README, the guides, ``examples/`` and the examples of ``etcd_member`` end by verifying their goal.
    ``join.yml`` started etcd on a re-imaged host and succeeded while the member was down, and ``remove.yml`` succeeded
    for a member that has never started.
