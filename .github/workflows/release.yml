# Publishes the version of a tag. docs/design/releasing.md lists the variables and secrets that this needs.
# A job with a secret runs only GitHub's actions, the runner's tools and our two scripts (WorkflowsTest).
name: Release
on:
  push:
    tags: ['v*']
permissions:
  contents: read
env:
  IMAGE: ${{ vars.IMAGE }}
  KEY: ${{ vars.SIGNING_KEY_ID }}
jobs:
  # Reports a missing setting in seconds, and not after the tests.
  settings:
    runs-on: ubuntu-24.04
    steps:
      - run: ': "${IMAGE:?}" "${KEY:?}" "${MAINTAINERS:?}" "${MAVEN_UPLOAD_URL:?}" "${MAVEN_TOKEN:?}" "${SIGNING_KEY:?}"'
        env:
          MAINTAINERS: ${{ vars.MAINTAINERS }}
          MAVEN_UPLOAD_URL: ${{ vars.MAVEN_UPLOAD_URL }}
          MAVEN_TOKEN: ${{ secrets.MAVEN_TOKEN != '' || '' }}
          SIGNING_KEY: ${{ secrets.SIGNING_KEY != '' || '' }}

  # All parts but `timed`, which can fail on a busy runner, and the search `simulate`.
  tests:
    needs: settings
    uses: ./.github/workflows/build.yml
    with:
      long: true

  build:
    needs: settings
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
      - name: Build
        run: |
          options=()
          while IFS= read -r maintainer; do
            [ -z "$maintainer" ] || options+=(--maintainer "$maintainer")
          done <<<"${MAINTAINERS//$'\r'/}"
          scripts/release "${GITHUB_REF_NAME#v}" --without-tests --unsigned --image "$IMAGE" "${options[@]}" \
            --url "$GITHUB_SERVER_URL/$GITHUB_REPOSITORY" --out "$RUNNER_TEMP/release"
        env:
          MAINTAINERS: ${{ vars.MAINTAINERS }}
          CANVASS_JRE_BASE: ${{ vars.JRE_BASE }}
      - run: bin/test-release "$RUNNER_TEMP/release"
      - uses: actions/upload-artifact@v6
        with:
          name: build-${{ runner.arch }}
          path: ${{ runner.temp }}/release
          compression-level: 0
          if-no-files-found: error

  advisories:
    needs: build
    uses: ./.github/workflows/advisories.yml

  # Anyone can download a run's artifacts, so a build that has failed a check gets no signature.
  sign:
    needs: [tests, build, advisories]
    runs-on: ubuntu-24.04
    timeout-minutes: 20
    steps:
      - uses: actions/checkout@v5
      - uses: actions/download-artifact@v8
        with:
          pattern: build-*
          path: ${{ runner.temp }}/builds
      - run: .github/sign "${GITHUB_REF_NAME#v}" "$RUNNER_TEMP"/builds/build-{X64,ARM64} "$RUNNER_TEMP/release"
        env:
          SIGNING_KEY: ${{ secrets.SIGNING_KEY }}
          CANVASS_KEY_PASSPHRASE: ${{ secrets.SIGNING_PASSPHRASE }}
      - uses: actions/upload-artifact@v6
        with:
          name: release
          path: ${{ runner.temp }}/release
          compression-level: 0
          if-no-files-found: error

  publish:
    needs: sign
    runs-on: ubuntu-24.04
    timeout-minutes: 150
    permissions:
      contents: write
      packages: write
    steps:
      - uses: actions/checkout@v5
      - uses: actions/download-artifact@v8
        with:
          name: release
          path: ${{ runner.temp }}/release
      - run: .github/publish "${GITHUB_REF_NAME#v}" "$RUNNER_TEMP/release"
        env:
          GH_TOKEN: ${{ github.token }}
          REGISTRY_USER: ${{ secrets.REGISTRY_USER || github.actor }}
          REGISTRY_PASSWORD: ${{ secrets.REGISTRY_PASSWORD || github.token }}
          MAVEN_UPLOAD_URL: ${{ vars.MAVEN_UPLOAD_URL }}
          MAVEN_TOKEN: ${{ secrets.MAVEN_TOKEN }}
