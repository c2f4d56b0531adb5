# Fails a pull request that makes the encryption at rest of a fork of nats-server worse. Copy it to
# .github/workflows/atrest-gate.yml and change what is marked. The baseline is the branch into which
# the request is merged, so the job needs no list of known defects, whatever your version is.
# atrest is built once for each revision. The job shares the cache of github.yml.
name: encryption at rest, gate
on: pull_request

jobs:
  atrest:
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
      - uses: actions/checkout@v6
        with:
          ref: ${{ github.event.pull_request.base.sha }}
          path: .baseline
      - name: Build the baseline
        run: cd .baseline && go build -buildvcs=false -o nats-server . # yours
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
      - name: Test the server
        run: |
          .atrest/bin/atrest run --gate --server ./nats-server --baseline .baseline/nats-server \
            --junit atrest.xml --html atrest.html --markdown "$GITHUB_STEP_SUMMARY"
      - uses: actions/upload-artifact@v7
        if: always()
        with:
          name: atrest
          path: |
            atrest.html
            atrest.xml
