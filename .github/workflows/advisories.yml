# Searches the SBOMs in the calling workflow's artifacts build-* for advisories. ../grype.yaml says which ones count.
name: Advisories
on:
  workflow_call:
permissions:
  contents: read
jobs:
  search:
    runs-on: ubuntu-24.04
    timeout-minutes: 30
    steps:
      - uses: actions/checkout@v5
      - uses: ./.github/actions/setup
        with:
          programs: grype=0.110.0
      - uses: actions/download-artifact@v8
        with:
          pattern: build-*
          path: ${{ runner.temp }}/builds
      - name: Look for advisories
        run: |
          status=0
          for sbom in "$RUNNER_TEMP"/builds/build-{X64,ARM64}/*.cdx.json; do
            echo "$sbom"
            grype "sbom:$sbom" --config .github/grype.yaml || status=1
          done
          exit "$status"
