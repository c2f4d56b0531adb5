# Divides the job of gitlab.yml among four runners. Copy the jobs to .gitlab-ci.yml and change what
# is marked. The server is built once, because the shards must test the same program. Only the job
# atrest-join decides, and it also fails if a shard is missing.
atrest-build:
  stage: build
  image: debian:13
  variables:
    ATREST_REPOSITORY: https://example.org/atrest.git # yours
    ATREST_REVISION: COMMIT # yours: a commit or a tag of release 0.10 or later, but not a branch
  cache:
    key: atrest-$ATREST_REVISION
    when: always
    paths:
      - .atrest
  script:
    - |
      if [ ! -x .atrest/bin/atrest ]; then
        apt-get update
        apt-get install -y --no-install-recommends ca-certificates git python3
        source=$(mktemp -d)
        git clone --no-checkout "$ATREST_REPOSITORY" "$source"
        git -C "$source" checkout "$ATREST_REVISION"
        "$source/ci/run.py" portable
        mkdir -p .atrest
        tar -xzf "$source"/build/portable/atrest-*.tar.gz -C .atrest --strip-components=1
      fi
    - ./build.sh # yours: it leaves ./nats-streaming-server
  artifacts:
    expire_in: 1 day
    paths:
      - .atrest
      - nats-streaming-server

atrest-shard:
  stage: test
  image: debian:13
  needs: [atrest-build]
  parallel: 4 # yours
  script:
    # GitLab counts from 1, and atrest from 0.
    - >-
      .atrest/bin/atrest run --server ./nats-streaming-server --ci
      --shard "$((CI_NODE_INDEX - 1))/$CI_NODE_TOTAL" --results "shard-$CI_NODE_INDEX.json"
      || [ $? -le 3 ]
  artifacts:
    paths:
      - shard-*.json

atrest-join:
  stage: test
  image: debian:13
  needs: [atrest-build, atrest-shard]
  when: always
  script:
    - .atrest/bin/atrest judge shard-*.json --junit atrest.xml --html atrest.html
  artifacts:
    when: always
    expose_as: encryption at rest
    paths:
      - atrest.html
    reports:
      junit: atrest.xml
