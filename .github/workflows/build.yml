# The same command that any other build machine runs; it installs what is missing.
name: Build
on:
  push:
    branches: [main]
  pull_request:
  schedule:
    - cron: '17 2 * * *'
permissions:
  contents: read
jobs:
  build:
    runs-on: ubuntu-latest
    timeout-minutes: ${{ github.event_name == 'schedule' && 180 || 60 }}
    steps:
      - uses: actions/checkout@v5
        with:
          # The upgrade tests build earlier releases from the history.
          fetch-depth: 0
      - uses: actions/setup-java@v5
        with:
          distribution: temurin
          java-version: 25
          cache: maven
      # It installs Traefik, which Ubuntu lacks.
      - uses: mamba-org/setup-micromamba@v2
      # The nightly build also runs the long tier.
      - run: .ci/run ${{ github.event_name == 'schedule' && '--long' || '' }}
      - if: failure()
        uses: actions/upload-artifact@v6
        with:
          name: test-reports
          path: |
            **/target/surefire-reports
            **/target/failsafe-reports
            target/console
