# Builds the portable archive for a published release of atrest, and attaches it with its checksum.
# Copy it to .github/workflows/release.yml in the repository that publishes atrest. The tag of the
# release must be the version, with or without a leading "v".
name: portable archive
on:
  release:
    types: [published]
permissions:
  contents: read

jobs:
  build:
    runs-on: ubuntu-latest
    container: gcc:16 # This is Debian with that compiler.
    timeout-minutes: 180
    steps:
      - name: Install packages
        run: |
          apt-get update
          apt-get install -y --no-install-recommends ca-certificates git python3 python3-pip
          pip install --break-system-packages 'cmake==4.4.*'
          git config --global --add safe.directory "$GITHUB_WORKSPACE"
      - uses: actions/checkout@v6
        with:
          persist-credentials: false
      - name: Build and test the archive
        run: ci/run.py portable
      - name: Write the checksum
        env:
          TAG: ${{ github.event.release.tag_name }}
        run: |
          cd build/portable
          archive="atrest-${TAG#v}-amd64.tar.gz"
          if [ ! -f "$archive" ]; then
            echo "The tag $TAG is not the version of" atrest-*.tar.gz >&2
            exit 1
          fi
          sha256sum "$archive" > "$archive.sha256"
      - uses: actions/upload-artifact@v7
        with:
          name: archive
          path: build/portable/atrest-*.tar.gz*
          overwrite: true

  # Only this job may write to the release, and it runs nothing from the checkout.
  attach:
    needs: build
    runs-on: ubuntu-latest
    timeout-minutes: 15
    permissions:
      contents: write
    steps:
      - uses: actions/download-artifact@v7
        with:
          name: archive
      # Users pin the checksum, so this fails rather than replace a file of the release.
      - name: Attach the files
        env:
          GH_TOKEN: ${{ github.token }}
          GH_REPO: ${{ github.repository }}
          TAG: ${{ github.event.release.tag_name }}
        run: |
          sha256sum --check atrest-*.tar.gz.sha256
          gh release upload "$TAG" atrest-*.tar.gz atrest-*.tar.gz.sha256
