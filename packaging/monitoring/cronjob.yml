# Audits the volume of the running pod nats-0 every night. Make one copy for each pod, and adjust
# the names of the image, the claim, the ConfigMap and the Secret. The image is that of
# packaging/portable/Containerfile.
#
# The node exporter needs --collector.textfile.directory for the host's directory below. If the pod
# moves to another host, remove its file from the old one. Add --one-node for a node of a
# cluster, because this audit never sees the other nodes.
apiVersion: batch/v1
kind: CronJob
metadata:
  name: atrest-audit-nats-0
spec:
  schedule: "0 3 * * *"
  concurrencyPolicy: Forbid
  jobTemplate:
    spec:
      # The exit codes 1 and 2 are answers, so the job is not repeated.
      backoffLimit: 0
      activeDeadlineSeconds: 21600
      template:
        spec:
          restartPolicy: Never
          automountServiceAccountToken: false
          # A ReadWriteOnce volume can be shared only with a pod on the same host.
          affinity:
            podAffinity:
              requiredDuringSchedulingIgnoredDuringExecution:
                - topologyKey: kubernetes.io/hostname
                  labelSelector:
                    matchLabels:
                      statefulset.kubernetes.io/pod-name: nats-0
          containers:
            - name: audit
              image: atrest:latest
              args:
                - audit
                - /data
                - --config
                - /etc/nats-config/nats.conf
                - --prometheus
                - /metrics/nats-0.prom
              # Give the audit the same variable as the server, for `key: $JS_KEY`.
              env:
                - name: JS_KEY
                  valueFrom:
                    secretKeyRef: {name: nats-jetstream-key, key: key}
              resources:
                requests: {cpu: 100m, memory: 128Mi}
              # Do not set fsGroup, which can change the owner of the server's files.
              securityContext:
                runAsUser: 0
                allowPrivilegeEscalation: false
                readOnlyRootFilesystem: true
                capabilities: {drop: [ALL], add: [DAC_OVERRIDE]}
              volumeMounts:
                - {name: store, mountPath: /data, readOnly: true}
                - {name: config, mountPath: /etc/nats-config, readOnly: true}
                - {name: metrics, mountPath: /metrics}
          volumes:
            - name: store
              persistentVolumeClaim: {claimName: nats-js-nats-0}
            - name: config
              configMap: {name: nats-config}
            - name: metrics
              hostPath: {path: /var/lib/prometheus/node-exporter, type: DirectoryOrCreate}
