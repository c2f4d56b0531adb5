# Fails a pull request that makes the encryption at rest of a fork of nats-server worse. Copy it to
# .github/workflows/atrest-gate.yml and change what is marked. GitHub checks out the merge of the
# request, and the baseline is its first parent, so the job needs no list of known defects.
name: encryption at rest, gate
on:
  pull_request:
    types: [opened, edited, reopened, synchronize]

jobs:
  atrest:
    runs-on: ubuntu-latest
    steps:
      - uses: actions/checkout@v6
        with: {fetch-depth: 2}
      - uses: actions/setup-go@v6
        with: {go-version-file: go.mod}
      - run: go build -buildvcs=false -o nats-server . # yours
      - run: git worktree add --detach .baseline HEAD^1
      - run: cd .baseline && go build -buildvcs=false -o nats-server . # yours
      - uses: OWNER/atrest/ci/action@COMMIT # yours
        with:
          archive: https://example.org/atrest-VERSION-amd64.tar.gz # yours
          sha256: CHECKSUM # yours
          server: ./nats-server
          baseline: .baseline/nats-server
          description: ${{ github.event.pull_request.body }}
