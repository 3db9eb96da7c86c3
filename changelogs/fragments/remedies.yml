bugfixes:
  - status, check - the first finding has a step that can be taken now. Before, all findings could wait for each other,
    for example when a voting member that never started had cost the quorum.
  - status, check - give working steps for members outside the group, lost hosts whose member has another name, damaged
    learners, and repairs that an unfinished join blocks.
  - status, check - a playbook that would refuse is dropped without the other remedies of its step. ``recover`` is not
    offered if no host has usable data.
  - status, check - a split cluster no longer also gets findings about its peer URLs and members.
  - status, check - a member that never started is ``member_unstarted`` instead of ``data_lost``.
  - status, check - the step for a stopped member of another tool restarts no other member, and a printed
    ``systemctl start`` does not wait for a quorum that is missing.
  - deploy, replace - a repeated join no longer fails if the earlier learner starts between the inspection and the plan.
  - status, check - no longer suggest a removal or a recovery for a member that still has its data, if the inventory has
    changed its name, address and directory. Two hosts with the same member name no longer share their findings.
  - status, check - a member that was added again while its host still has the old data no longer counts as outside the
    inventory.
