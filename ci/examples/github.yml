# Judges a server's encryption at rest on every push. Copy it to .github/workflows/atrest.yml and
# change what is marked. What fails is annotated on the run's page; the report is among its artifacts.
# atrest is built once for each revision. Later runs take its portable archive from the cache.
name: encryption at rest
on: [push, pull_request]

jobs:
  atrest:
    runs-on: ubuntu-latest
    container: debian:13
    env:
      ATREST_REPOSITORY: https://example.org/atrest.git # yours
      ATREST_REVISION: d8a27dd6 # yours: a commit or a tag, but not a branch
    steps:
      - uses: actions/checkout@v4
      - name: Build the server
        run: ./build.sh # yours: it leaves ./nats-streaming-server
      - uses: actions/cache/restore@v4
        id: cache
        with:
          path: .atrest
          key: atrest-${{ runner.arch }}-${{ env.ATREST_REVISION }}
      - name: Build atrest, unless it is cached
        run: |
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
      # Saving here keeps the build even if the server then fails its tests.
      - uses: actions/cache/save@v4
        if: steps.cache.outputs.cache-hit != 'true'
        with:
          path: .atrest
          key: ${{ steps.cache.outputs.cache-primary-key }}
      - name: Judge the server
        run: |
          .atrest/bin/atrest run --target nats-streaming-server --server ./nats-streaming-server \
            --jobs 2 --junit atrest.xml --html atrest.html
      - uses: actions/upload-artifact@v4
        if: always()
        with:
          name: atrest
          path: |
            atrest.html
            atrest.xml
