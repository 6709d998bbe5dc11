name: Set up the tools
description: Installs the JDK and micromamba, and programs from conda-forge.
inputs:
  programs:
    description: Packages of conda-forge to put on the PATH, separated by spaces
    default: ''
runs:
  using: composite
  steps:
    - uses: actions/setup-java@v5
      with:
        distribution: temurin
        java-version: 25
    - uses: mamba-org/setup-micromamba@d7c9bd84e824b79d2af72a2d4196c7f4300d3476 # v3.0.0
      with:
        micromamba-version: 2.9.0-0
    - if: inputs.programs != ''
      shell: bash
      env:
        PROGRAMS: ${{ inputs.programs }}
      run: |
        read -r -a programs <<<"$PROGRAMS"
        micromamba create -q -y -p "$RUNNER_TEMP/programs" -c conda-forge "${programs[@]}"
        echo "$RUNNER_TEMP/programs/bin" >>"$GITHUB_PATH"
