# Tests the encryption at rest of a fork of nats-server on every push. Copy it to
# .github/workflows/atrest.yml and change what is marked. The scorecard is in the job's summary,
# failures are annotated, and the artifacts hold the full report and the files of each failure.
# atrest is built once for each revision. Later runs take its portable archive from the cache.
name: encryption at rest
on: [push, pull_request]

jobs:
  atrest:
    runs-on: ubuntu-latest
    container: debian:13
    env:
      ATREST_REPOSITORY: https://example.org/atrest.git # yours
      ATREST_REVISION: COMMIT # yours: a commit or a tag after release 0.4, but not a branch
      ATREST_DOCS_URL: https://example.org/atrest/docs # yours; without it, defects have no links
    steps:
      - uses: actions/checkout@v4
      # The cache is found only if zstd is installed both when it is restored and when it is saved.
      - name: Install packages
        run: |
          apt-get update
          apt-get install -y --no-install-recommends ca-certificates git python3 zstd
      - uses: actions/setup-go@v5
        with:
          go-version-file: go.mod
      - name: Build the server
        run: go build -buildvcs=false -o nats-server . # yours
      - uses: actions/cache/restore@v4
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
      - uses: actions/cache/save@v4
        if: steps.cache.outputs.cache-hit != 'true'
        with:
          path: .atrest
          key: ${{ steps.cache.outputs.cache-primary-key }}
      - name: Test the server
        run: |
          .atrest/bin/atrest run --server ./nats-server --ci --keep atrest-run \
            --junit atrest.xml --html atrest.html --markdown "$GITHUB_STEP_SUMMARY"
      - uses: actions/upload-artifact@v4
        if: always()
        with:
          name: atrest
          path: |
            atrest.html
            atrest.xml
            atrest-run
