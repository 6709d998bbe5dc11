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
      - run: TLA2TOOLS=$RUNNER_TEMP/tla2tools.jar scripts/tlc

  injected-faults:
    runs-on: ubuntu-24.04
    timeout-minutes: 350
    steps:
      - uses: actions/checkout@v5
      - uses: ./.github/actions/setup
      - run: scripts/planted-faults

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
          programs: syft=1.44.0
      - run: bin/test-release
      - uses: actions/upload-artifact@v6
        with:
          name: build-${{ runner.arch }}
          path: |
            target/release/trial/*.jar
            target/release/trial/*.cdx.json
          compression-level: 0
          retention-days: 3
          if-no-files-found: error

  advisories:
    needs: trial-release
    uses: ./.github/workflows/advisories.yml

  # Signing requires this.
  same-jars:
    needs: trial-release
    runs-on: ubuntu-24.04
    timeout-minutes: 10
    steps:
      - uses: actions/download-artifact@v8
        with:
          pattern: build-*
      - run: cmp build-X64/*.jar build-ARM64/*.jar
