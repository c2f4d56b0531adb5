# Tests the encryption at rest of a fork of nats-server on every push. Copy it to
# .github/workflows/atrest.yml and change what is marked. The scorecard is in the job's summary,
# failures are annotated, and the artifact holds the full report and the files of new failures.
# `atrest judge --update` can make a list of known defects from the artifact's results.json.
name: encryption at rest
on: [push, pull_request]

jobs:
  atrest:
    runs-on: ubuntu-latest
    env:
      ATREST_DOCS_URL: https://example.org/atrest/docs # yours; without it, defects have no links
    steps:
      - uses: actions/checkout@v6
      - uses: actions/setup-go@v6
        with: {go-version-file: go.mod}
      - run: go build -buildvcs=false -o nats-server . # yours
      - uses: OWNER/atrest/ci/action@COMMIT # yours
        with:
          archive: https://example.org/atrest-VERSION-amd64.tar.gz # yours
          sha256: CHECKSUM # yours
          mode: ci
          server: ./nats-server
