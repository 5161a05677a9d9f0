apiVersion: batch/v1
kind: CronJob
metadata: {name: ordeal}
spec:
  schedule: "0 22 * * *"
  timeZone: Etc/UTC
  concurrencyPolicy: Forbid
  jobTemplate:
    spec:
      completionMode: Indexed
      completions: 16
      parallelism: 16
      backoffLimitPerIndex: 2
      template:
        spec:
          restartPolicy: Never
          containers:
            - name: ordeal
              image: registry.example.org/ordeal
              command: [sh, -c, 'sh /shared/shard.sh "$JOB_COMPLETION_INDEX"']
              securityContext: {privileged: true}  # for namespaces
              resources: {requests: {cpu: 4, memory: 8Gi}}
              volumeMounts: [{name: ordeal, mountPath: /shared}]
          volumes: [{name: ordeal, persistentVolumeClaim: {claimName: ordeal}}]  # ReadWriteMany
