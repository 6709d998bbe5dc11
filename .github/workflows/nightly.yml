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
      - name: Look for advisories
        run: |
          status=0
          for sbom in target/release/trial/*.cdx.json; do
            grype "sbom:$sbom" --only-fixed --fail-on high || status=1
          done
          exit "$status"
