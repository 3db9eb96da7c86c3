---
# What an operator creates for a Database.
apiVersion: v1
kind: List
items:
  - apiVersion: v1
    kind: Secret
    metadata:
      name: $name
      ownerReferences: &owner
        - {apiVersion: example.com/v1, kind: Database, name: $name, uid: $uid, blockOwnerDeletion: true}
    stringData: {password: a-secret-of-the-application}
  - apiVersion: apps/v1
    kind: StatefulSet
    metadata: {name: $name, ownerReferences: *owner}
    spec:
      persistentVolumeClaimRetentionPolicy: {whenDeleted: Delete}
      selector:
        matchLabels: {app: $name}
      template:
        metadata:
          labels: {app: $name}
        spec:
          containers: [{name: database, image: never-pulled}]
      volumeClaimTemplates:
        - metadata: {name: data}
          spec:
            accessModes: [ReadWriteOnce]
            resources:
              requests: {storage: 1Gi}
