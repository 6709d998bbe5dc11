# One job for each part of .ci/run --full. A skipped test fails its job.
name: Build
on:
  push:
    branches: [main]
  pull_request:
  workflow_call:
    inputs:
      long:
        type: boolean
      timed:
        description: Also run the tests whose result depends on idle cores
        type: boolean
permissions:
  contents: read
env:
  TIER: ${{ inputs.long && '--long' || '--full' }}
jobs:
  list:
    runs-on: ubuntu-24.04
    outputs:
      parts: ${{ steps.list.outputs.parts }}
    steps:
      - uses: actions/checkout@v5
      - id: list
        shell: bash
        run: |
          {
            .ci/run --list "$TIER"
            [ "$TIMED" != true ] || .ci/run --list timed simulate
          } | jq -Rnr '"parts=\([inputs])"' >>"$GITHUB_OUTPUT"
        env:
          TIMED: ${{ inputs.timed }}

  test:
    name: ${{ matrix.part }}
    needs: list
    strategy:
      fail-fast: false
      matrix:
        part: ${{ fromJSON(needs.list.outputs.parts) }}
    runs-on: ubuntu-24.04
    timeout-minutes: ${{ inputs.long && 350 || 120 }}
    env:
      # The one exception: three scenarios of the long tier cannot run on GitHub's runners. Each prints a warning.
      CANVASS_MAY_SKIP: needs the one-node Kubernetes, and so cgroups v1
    steps:
      - uses: actions/checkout@v5
        with:
          # The upgrade tests build the last release from the history.
          fetch-depth: 0
      - uses: ./.github/actions/setup
      - if: matrix.part == 'kubernetes'
        name: Start a Kubernetes
        run: |
          micromamba create -q -y -p "$RUNNER_TEMP/helm4" -c conda-forge kubernetes-helm=4.2.0
          micromamba create -q -y -p "$RUNNER_TEMP/helm3" -c conda-forge kubernetes-helm=3.19.0
          echo "$RUNNER_TEMP/helm4/bin" >>"$GITHUB_PATH"
          kind create cluster --name test --kubeconfig "$RUNNER_TEMP/kubeconfig" --wait 5m
          {
            echo "KUBECONFIG=$RUNNER_TEMP/kubeconfig"
            echo "CANVASS_HELM3=$RUNNER_TEMP/helm3/bin/helm"
            echo CANVASS_KUBE_CONTEXT=kind-test
          } >>"$GITHUB_ENV"
      - run: .github/as-root .ci/run --strict "$TIER" ${{ matrix.part }}
      - if: failure()
        uses: actions/upload-artifact@v6
        with:
          name: reports-${{ matrix.part }}
          path: |
            **/target/surefire-reports
            **/target/failsafe-reports
            target/console
            target/kubernetes/log
            target/etcd-apps/log
