# Judges a server's encryption at rest in every pipeline. Copy the job to .gitlab-ci.yml and change
# what is marked. What fails is in the pipeline's tab "Tests" and in the merge request, which also
# links the report.
atrest:
  stage: test
  image: debian:13
  variables:
    ATREST_ARCHIVE: https://example.org/atrest-VERSION-amd64.tar.gz # yours
    ATREST_SHA256: CHECKSUM # yours
  before_script:
    - apt-get update
    - apt-get install -y --no-install-recommends ca-certificates curl
    - curl -fsSL --max-time 300 --retry 3 -o atrest.tar.gz "$ATREST_ARCHIVE"
    - echo "$ATREST_SHA256  atrest.tar.gz" | sha256sum --check
    - mkdir -p .atrest
    - tar -xzf atrest.tar.gz -C .atrest --strip-components=1
    - ./build.sh # yours: it leaves ./nats-streaming-server
  script:
    - >-
      .atrest/bin/atrest run --server ./nats-streaming-server --ci
      --junit atrest.xml --html atrest.html
  artifacts:
    when: always
    expose_as: encryption at rest
    paths:
      - atrest.html
    reports:
      junit: atrest.xml
