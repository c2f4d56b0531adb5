# Tests a fork of nats-server with new random histories every night. Copy it to
# .github/workflows/atrest-nightly.yml and change what is marked. Known defects, and failures that
# the upstream release has too, are only reported. A regression fails the job, and the artifacts
# then hold a small scenario and a report for it.
#
# GitHub disables scheduled workflows in a new fork, and in a public repository after 60 days
# without activity. Enable this one in the Actions tab. It runs only from the default branch.
name: encryption at rest, nightly
on:
  schedule:
    - cron: "17 2 * * *"
  workflow_dispatch:

jobs:
  atrest:
    runs-on: ubuntu-latest
    timeout-minutes: 180
    env:
      BASELINE_REPOSITORY: https://example.org/upstream.git # yours: what you have forked
      BASELINE_REVISION: TAG # yours: the upstream release that you last merged
    steps:
      - uses: actions/checkout@v6
      - uses: actions/setup-go@v6
        with:
          go-version-file: go.mod
      - name: Build the server
        run: go build -buildvcs=false -o nats-server . # yours
      - name: Build the baseline
        run: |
          source=$(mktemp -d)
          git clone --no-checkout "$BASELINE_REPOSITORY" "$source"
          git -C "$source" checkout "$BASELINE_REVISION"
          (cd "$source" && go build -buildvcs=false -o nats-server .) # yours
          mv "$source/nats-server" nats-server-baseline
      - uses: OWNER/atrest/ci/action@COMMIT # yours
        with:
          archive: https://example.org/atrest-VERSION-amd64.tar.gz # yours
          sha256: CHECKSUM # yours
          mode: install
      # Each case adds 1 to the seed, so no two runs share a case.
      - name: Test the server
        run: |
          atrest fuzz --server ./nats-server --baseline ./nats-server-baseline \
            --seed "${GITHUB_RUN_NUMBER}00000" --cases 100000 --time 1h \
            --keep atrest-run --shrink-time 20m --json-file atrest.json
      - uses: actions/upload-artifact@v7
        if: always()
        with:
          name: atrest
          path: |
            atrest.json
            atrest-run/new
            atrest-run/flaky
            atrest-run/baseline
            atrest-run/accepted
