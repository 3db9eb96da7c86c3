---
bugfixes:
  - etcd_member - promote a learner while voting members have the ``NOSPACE`` alarm, as ``etcd_alarm`` advises for a full cluster. Each module used to refer to the other.
  - etcd_alarm - disarm an accepted ``CORRUPT`` alarm in a full cluster, instead of refusing with ``member_unhealthy``.
  - etcd_alarm - the advised removal of a corrupt member is no longer refused if the alarm was raised for other members.
  - status - name the commands that replace a corrupt member that has raised the alarm for the others, instead of a ``maintain`` run that is refused.
  - The next step of a module omits a task of ``etcd_member``, ``etcd_alarm``, ``etcd_defrag`` or ``etcd_downgrade`` that would be refused, and says what resolves that refusal.
  - The next step for a running member that lags, has an alarm or is a learner is no longer to start it or to check its log.
