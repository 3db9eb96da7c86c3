---
minor_changes:
  - etcd_member - in check mode, ``state=promoted`` predicts the promotion of a member that earlier tasks would register
    or start, so that a join can be previewed.
  - etcd_member - ``state=present`` returns the ``environment`` of an unstarted voting member that costs the quorum, as
    after ``etcdctl member add`` on a single member. For other tasks, the next step of ``no_quorum`` names that member.
  - etcd_member - the wait for another member's join ends after 15 seconds without progress if that learner has stopped,
    or if the task removes a voting member that is down.
  - etcd_member - refuse without waiting if a later check would refuse after the wait.
bugfixes:
  - etcd_member - a removal by a ``member_id`` that was rounded to a floating-point number fails with
    ``ambiguous_identity`` and names the member, instead of reporting ``ok``. Other states, ``etcd_leader`` and
    ``etcd_defrag`` also name the member.
  - etcd_member, etcd_gate - wait up to ``wait_timeout`` for the first start of a voting member that the quorum needs,
    instead of failing with ``no_quorum`` after 5 seconds.
