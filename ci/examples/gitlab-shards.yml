# Divides the job of gitlab.yml among four runners. Copy the jobs to .gitlab-ci.yml and change what
# is marked. The server is built once, because the shards must test the same program. Only the job
# atrest-join decides, and it also fails if a shard is missing. An undecided shard is repeated
# twice; without "exit", a default runner would report each failure as exit code 1.
# If it is still undecided, retry its job, and then atrest-join.
atrest-build:
  stage: build
  image: debian:13
  variables:
    ATREST_ARCHIVE: https://example.org/atrest-VERSION-amd64.tar.gz # yours
    ATREST_SHA256: CHECKSUM # yours
  script:
    - apt-get update
    - apt-get install -y --no-install-recommends ca-certificates curl
    - curl -fsSL --max-time 300 --retry 3 -o atrest.tar.gz "$ATREST_ARCHIVE"
    - echo "$ATREST_SHA256  atrest.tar.gz" | sha256sum --check
    - mkdir -p .atrest
    - tar -xzf atrest.tar.gz -C .atrest --strip-components=1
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
      || exit $?
  retry:
    max: 2
    exit_codes: 2
  artifacts:
    when: always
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
