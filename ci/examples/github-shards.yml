# Divides the whole job of github.yml among four machines. Copy it to .github/workflows/atrest.yml
# and change what is marked. The server is built once, because the shards must test the same
# program. Only the job "join" decides, so make that one a required check.
name: encryption at rest, in shards
on: [push]

jobs:
  build:
    runs-on: ubuntu-latest
    container: debian:13
    env:
      ATREST_REPOSITORY: https://example.org/atrest.git # yours
      ATREST_REVISION: COMMIT # yours: a commit or a tag of release 0.10 or later, but not a branch
    steps:
      - uses: actions/checkout@v6
      # The cache is found only if zstd is installed both when it is restored and when it is saved.
      - name: Install packages
        run: |
          apt-get update
          apt-get install -y --no-install-recommends ca-certificates git python3 zstd
      - uses: actions/setup-go@v6
        with:
          go-version-file: go.mod
      - name: Build the server
        run: go build -buildvcs=false -o nats-server . # yours
      - uses: actions/cache/restore@v5
        id: cache
        with:
          path: .atrest
          key: atrest-${{ runner.arch }}-${{ env.ATREST_REVISION }}
      - name: Build atrest, unless it is cached
        run: |
          if [ ! -x .atrest/bin/atrest ]; then
            source=$(mktemp -d)
            git clone --no-checkout "$ATREST_REPOSITORY" "$source"
            git -C "$source" checkout "$ATREST_REVISION"
            "$source/ci/run.py" portable
            mkdir -p .atrest
            tar -xzf "$source"/build/portable/atrest-*.tar.gz -C .atrest --strip-components=1
          fi
      # Saving here keeps the build even if the server then fails its tests.
      - uses: actions/cache/save@v5
        if: steps.cache.outputs.cache-hit != 'true'
        with:
          path: .atrest
          key: ${{ steps.cache.outputs.cache-primary-key }}
      # An artifact would lose the permissions of the programs.
      - run: tar -czf programs.tar.gz .atrest nats-server
      - uses: actions/upload-artifact@v7
        with:
          name: programs
          path: programs.tar.gz

  shard:
    needs: build
    runs-on: ubuntu-latest
    container: debian:13
    strategy:
      fail-fast: false
      matrix:
        shard: [0, 1, 2, 3] # yours: the numbers from 0 on
    env:
      SHARD: ${{ matrix.shard }}
      SHARDS: ${{ strategy.job-total }}
    steps:
      - uses: actions/download-artifact@v7
        with:
          name: programs
      - name: Test the server
        run: |
          tar -xzf programs.tar.gz
          .atrest/bin/atrest run --server ./nats-server --ci --shard "$SHARD/$SHARDS" \
            --results "shard-$SHARD.json" || [ $? -le 3 ]
      - uses: actions/upload-artifact@v7
        with:
          name: shard-${{ matrix.shard }}
          path: shard-*.json

  join:
    needs: shard
    if: always() # GitHub takes a required check that was skipped for a success.
    runs-on: ubuntu-latest
    container: debian:13
    steps:
      - uses: actions/download-artifact@v7
        with:
          merge-multiple: true
      - name: Join the shards
        run: |
          tar -xzf programs.tar.gz
          .atrest/bin/atrest judge shard-*.json \
            --junit atrest.xml --html atrest.html --markdown "$GITHUB_STEP_SUMMARY"
      - uses: actions/upload-artifact@v7
        if: always()
        with:
          name: atrest
          path: |
            atrest.html
            atrest.xml
