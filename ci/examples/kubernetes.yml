# Divides the whole job among the four pods of an indexed Job. Change what is marked. The image
# needs the portable archive of atrest and your nats-server, both in PATH. Only the second Job
# decides, and it leaves the reports beside the results:
#
#   kubectl apply -f kubernetes.yml -l stage=shards
#   kubectl wait --for=condition=complete --timeout=30m job/atrest-shards
#   kubectl apply -f kubernetes.yml -l stage=join
#   kubectl wait --for=condition=complete --timeout=5m job/atrest-join
#   kubectl logs job/atrest-join
apiVersion: batch/v1
kind: Job
metadata:
  name: atrest-shards
  labels:
    stage: shards
spec:
  completionMode: Indexed
  completions: 4 # yours: also after the slash below
  parallelism: 4
  template:
    spec:
      restartPolicy: Never
      containers:
        - name: atrest
          image: registry.example.org/nats-server-test:BUILD # yours
          workingDir: /results
          command: [sh, -ec]
          args:
            - >-
              atrest run --server nats-server --ci --jobs 6 --shard "$JOB_COMPLETION_INDEX/4"
              --results "shard-$JOB_COMPLETION_INDEX.json" || [ $? -le 3 ]
          volumeMounts:
            - name: results
              mountPath: /results
              subPath: BUILD # yours: a new folder for each run
          resources:
            requests:
              cpu: "2" # yours: give --jobs about three for each
              memory: 2Gi
      volumes:
        - name: results
          persistentVolumeClaim:
            claimName: atrest-results # yours: all pods must be able to write to it
---
apiVersion: batch/v1
kind: Job
metadata:
  name: atrest-join
  labels:
    stage: join
spec:
  backoffLimit: 0
  template:
    spec:
      restartPolicy: Never
      containers:
        - name: atrest
          image: registry.example.org/nats-server-test:BUILD # yours
          workingDir: /results
          command: [sh, -ec]
          args:
            - atrest judge shard-*.json --junit atrest.xml --html atrest.html
          volumeMounts:
            - name: results
              mountPath: /results
              subPath: BUILD # yours: a new folder for each run
      volumes:
        - name: results
          persistentVolumeClaim:
            claimName: atrest-results # yours: all pods must be able to write to it
