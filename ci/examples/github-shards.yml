# Divides the whole job of github.yml among four machines. Copy it to .github/workflows/atrest.yml
# and change what is marked. The server is built once, because the shards must test the same
# program. Only the job "join" decides, so make that one a required check. An undecided shard also
# fails its own job, so that "Re-run failed jobs" repeats that shard and then the join.
name: encryption at rest, in shards
on: [push, pull_request]
env:
  ATREST_ARCHIVE: https://example.org/atrest-VERSION-amd64.tar.gz # yours
  ATREST_SHA256: CHECKSUM # yours

jobs:
  build:
    runs-on: ubuntu-latest
    steps:
      - uses: actions/checkout@v6
      - uses: actions/setup-go@v6
        with: {go-version-file: go.mod}
      - run: go build -buildvcs=false -o nats-server . # yours
      - uses: actions/upload-artifact@v7
        with:
          name: server
          path: nats-server
          overwrite: true

  shard:
    needs: build
    runs-on: ubuntu-latest
    strategy:
      fail-fast: false
      matrix:
        shard: [0, 1, 2, 3] # yours: the numbers from 0 on
    steps:
      - uses: actions/download-artifact@v7
        with:
          name: server
      - run: chmod +x nats-server # An artifact loses the permissions of its files.
      - uses: OWNER/atrest/ci/action@COMMIT # yours
        with:
          archive: ${{ env.ATREST_ARCHIVE }}
          sha256: ${{ env.ATREST_SHA256 }}
          mode: ci
          server: ./nats-server
          arguments: --shard ${{ matrix.shard }}/${{ strategy.job-total }}
          artifact: shard-${{ matrix.shard }}

  join:
    needs: shard
    if: always() # GitHub takes a required check that was skipped for a success.
    runs-on: ubuntu-latest
    steps:
      - uses: actions/download-artifact@v7
        with:
          pattern: shard-*
      - uses: OWNER/atrest/ci/action@COMMIT # yours
        with:
          archive: ${{ env.ATREST_ARCHIVE }}
          sha256: ${{ env.ATREST_SHA256 }}
          mode: install
      - name: Join the shards
        run: |
          atrest judge shard-*/results.json \
            --junit atrest.xml --html atrest.html --markdown "$GITHUB_STEP_SUMMARY"
      - uses: actions/upload-artifact@v7
        if: always()
        with:
          name: atrest
          overwrite: true
          path: |
            atrest.html
            atrest.xml
