# ci/examples/README.md describes how to use this.
name: atrest
description: Tests the encryption at rest of a NATS server, and uploads the reports.
inputs:
  archive:
    description: The URL of the portable archive of atrest for the runner's architecture.
    required: true
  sha256:
    description: The SHA-256 checksum of that archive.
    required: true
  mode:
    description: With "gate" or "ci", the action runs that job. With "install", it only puts atrest in PATH.
    default: gate
  server:
    description: The server program to test. Only the mode "install" needs none.
    default: ""
  baseline:
    description: The server program with which to compare it.
    default: ""
  description:
    description: The text of the pull request. Each of its lines that begins with "Accept-Regression:" accepts one.
    default: ""
  arguments:
    description: Further arguments of "atrest run". Quotes group words, and nothing is expanded.
    default: ""
  artifact:
    description: The name of the artifact, which must differ for each use of the action in a workflow.
    default: atrest
  download-timeout:
    description: The time limit of the download, in seconds.
    default: "300"
  timeout:
    description: The time limit of the run, in seconds.
    default: "7200"
outputs:
  exit-code:
    description: The exit code of atrest. It is empty if atrest has not run.
    value: ${{ steps.atrest.outputs.exit-code }}
  reports:
    description: The folder that has the contents of the artifact.
    value: ${{ steps.atrest.outputs.reports }}
runs:
  using: composite
  steps:
    - id: atrest
      shell: sh
      run: exec python3 "$GITHUB_ACTION_PATH/action.py"
      env:
        INPUT_ARCHIVE: ${{ inputs.archive }}
        INPUT_SHA256: ${{ inputs.sha256 }}
        INPUT_MODE: ${{ inputs.mode }}
        INPUT_SERVER: ${{ inputs.server }}
        INPUT_BASELINE: ${{ inputs.baseline }}
        INPUT_DESCRIPTION: ${{ inputs.description }}
        INPUT_ARGUMENTS: ${{ inputs.arguments }}
        INPUT_DOWNLOAD_TIMEOUT: ${{ inputs.download-timeout }}
        INPUT_TIMEOUT: ${{ inputs.timeout }}
    - if: always() && steps.atrest.outputs.reports
      uses: actions/upload-artifact@v7
      with:
        name: ${{ inputs.artifact }}
        path: ${{ steps.atrest.outputs.reports }}
        overwrite: true # A repeated job replaces what its earlier attempt has uploaded.
