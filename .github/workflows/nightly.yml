name: Nightly
on:
  schedule:
    - cron: '17 2 * * *'
  workflow_dispatch:
permissions:
  contents: read
jobs:
  tests:
    uses: ./.github/workflows/build.yml
    with:
      long: true
      timed: true

  model-checker:
    runs-on: ubuntu-24.04
    timeout-minutes: 180
    steps:
      - uses: actions/checkout@v5
      - uses: ./.github/actions/setup
      - run: gh release download v1.8.0 --repo tlaplus/tlaplus --pattern tla2tools.jar --dir "$RUNNER_TEMP"
        env:
          GH_TOKEN: ${{ github.token }}
      - run: TLA2TOOLS=$RUNNER_TEMP/tla2tools.jar bin/tlc

  injected-faults:
    runs-on: ubuntu-24.04
    timeout-minutes: 350
    steps:
      - uses: actions/checkout@v5
      - uses: ./.github/actions/setup
      - run: bin/planted-faults

  trial-release:
    strategy:
      fail-fast: false
      matrix:
        runner: [ubuntu-24.04, ubuntu-24.04-arm]
    runs-on: ${{ matrix.runner }}
    timeout-minutes: 60
    steps:
      - uses: actions/checkout@v5
      - uses: ./.github/actions/setup
        with:
          programs: syft grype
      - run: bin/test-release
      - uses: actions/upload-artifact@v6
        with:
          name: jar-${{ runner.arch }}
          path: target/release/trial/*.jar
          compression-level: 0
          retention-days: 3
          if-no-files-found: error
      - name: Look for advisories
        run: |
          status=0
          for sbom in target/release/trial/*.cdx.json; do
            grype "sbom:$sbom" --config .github/grype.yaml || status=1
          done
          exit "$status"

  # Publishing requires this. An advisory that fails the trial must not hide a difference.
  same-jars:
    needs: trial-release
    if: ${{ !cancelled() }}
    runs-on: ubuntu-24.04
    timeout-minutes: 10
    steps:
      - uses: actions/download-artifact@v8
        with:
          pattern: jar-*
      - run: cmp jar-X64/*.jar jar-ARM64/*.jar
