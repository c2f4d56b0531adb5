# Tests the encryption at rest of a fork of nats-server on every push. Copy it to
# .github/workflows/atrest.yml and change what is marked. The scorecard is in the job's summary,
# failures are annotated, and the artifacts hold the full report and the files of new failures.
# `atrest judge --update` can make a list of known defects from the artifact results.json.
# atrest is built once for each revision. Later runs take its portable archive from the cache.
name: encryption at rest
on: [push, pull_request]

jobs:
  atrest:
    runs-on: ubuntu-latest
    container: debian:13
    env:
      ATREST_REPOSITORY: https://example.org/atrest.git # yours
      ATREST_REVISION: COMMIT # yours: a commit or a tag of release 0.10 or later, but not a branch
      ATREST_DOCS_URL: https://example.org/atrest/docs # yours; without it, defects have no links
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
      - name: Test the server
        id: test
        run: |
          .atrest/bin/atrest run --server ./nats-server --ci --keep atrest-run --json-file atrest.json \
            --junit atrest.xml --html atrest.html --markdown "$GITHUB_STEP_SUMMARY"
      # The saved run has every scenario, and takes hundreds of megabytes.
      - name: Collect the files of new failures
        if: failure() && steps.test.outcome == 'failure'
        run: |
          python3 - <<'END'
          import json, os, shutil
          report = json.load(open("atrest.json"))
          names = {name for failure in report["scorecard"]["failures"] if failure["fails_run"]
                   for name in failure["scenarios"]}
          names |= {one["id"] for one in report["scenarios"] if not one["known"]
                    and one["verdict"] in ("timeout", "undecided", "harness-error")}
          for name in names:
              if os.path.isdir(f"atrest-run/{name}"):
                  shutil.copytree(f"atrest-run/{name}", f"atrest-failures/{name}", dirs_exist_ok=True)
          END
      - uses: actions/upload-artifact@v7
        if: always()
        with:
          name: atrest
          path: |
            atrest.html
            atrest.xml
            atrest-failures
            atrest-run/results.json
