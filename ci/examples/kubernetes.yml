# Divides the whole job among the four pods of an indexed Job, on Kubernetes 1.29 or later. Change
# what is marked. The image needs curl, tar, gzip and sha256sum, and your nats-server in PATH. An
# undecided shard is repeated twice. Only the second Job decides, and it leaves the reports on the
# volume. A Job cannot be changed or run again, so each run begins by deleting the previous ones.
# A Job gets its first condition when it ends, and the last command fails unless the run has passed.
#
#   kubectl delete job atrest-shards atrest-join --ignore-not-found --cascade=foreground --timeout=5m
#   kubectl apply -f kubernetes.yml -l stage=shards
#   kubectl wait --for=jsonpath='{.status.conditions[0].status}'=True --timeout=65m job/atrest-shards
#   kubectl apply -f kubernetes.yml -l stage=join
#   kubectl wait --for=jsonpath='{.status.conditions[0].status}'=True --timeout=15m job/atrest-join
#   kubectl logs job/atrest-join
#   kubectl wait --for=condition=complete --timeout=30s job/atrest-join
apiVersion: v1
kind: ConfigMap
metadata:
  name: atrest
  labels:
    stage: shards
data:
  ATREST_ARCHIVE: https://example.org/atrest-VERSION-amd64.tar.gz # yours
  ATREST_SHA256: CHECKSUM # yours
  # Each pod runs this first. A failed download counts as undecided, so it is repeated too.
  ATREST_INSTALL: |
    folder=$(mktemp -d)
    curl -fsSL --max-time 300 --retry 3 -o "$folder/archive" "$ATREST_ARCHIVE" || exit 2
    echo "$ATREST_SHA256  $folder/archive" | sha256sum -c || exit 64
    tar -xzf "$folder/archive" -C "$folder" --strip-components=1
    PATH="$folder/bin:$PATH"
---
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
  activeDeadlineSeconds: 3600
  backoffLimitPerIndex: 2
  podFailurePolicy:
    rules:
      - action: FailIndex # Another attempt must not hide a failure.
        onExitCodes: {operator: In, values: [1, 64]}
  template:
    spec:
      restartPolicy: Never
      containers:
        - name: atrest
          image: IMAGE:BUILD # yours
          workingDir: /results
          envFrom:
            - configMapRef: {name: atrest}
          command: [sh, -ec]
          args:
            - |
              rm -f "shard-$JOB_COMPLETION_INDEX.json"
              eval "$ATREST_INSTALL"
              exec atrest run --server nats-server --ci --jobs 6 --shard "$JOB_COMPLETION_INDEX/4" \
                --results "shard-$JOB_COMPLETION_INDEX.json"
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
  activeDeadlineSeconds: 600
  backoffLimit: 0
  template:
    spec:
      restartPolicy: Never
      containers:
        - name: atrest
          image: IMAGE:BUILD # yours
          workingDir: /results
          envFrom:
            - configMapRef: {name: atrest}
          command: [sh, -ec]
          args:
            # The results are moved, so that a later run cannot take them for its own.
            - |
              rm -rf joined atrest.xml atrest.html
              mkdir joined
              mv shard-*.json joined || exit 2
              eval "$ATREST_INSTALL"
              exec atrest judge joined/*.json --junit atrest.xml --html atrest.html
          volumeMounts:
            - name: results
              mountPath: /results
              subPath: BUILD # yours: a new folder for each run
      volumes:
        - name: results
          persistentVolumeClaim:
            claimName: atrest-results # yours: all pods must be able to write to it
