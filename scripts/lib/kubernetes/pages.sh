# shellcheck shell=bash
# Finds the command blocks of the manual by page, heading and number, and runs them.

readonly GUIDE=docs/operate/helm.md RUNBOOK=docs/runbooks/containers.md
readonly SIGN_IN=docs/operate/sign-in.md
# This block needs the Prometheus operator.
readonly NOT_RUN="$GUIDE: Monitoring: 1"
readonly SHORT_PAUSES="--set minReadySeconds=1 --set probes.startup.periodSeconds=1 --set probes.startup.failureThreshold=600"

# Prints each command line of a page after the name of its block and a tab. In a console block, "$ " starts a command and
# "> " continues it.
command_lines() {
    awk -v page="$1" '
        /^```/ { kind = kind == "" ? $0 : ""; if (kind != "") number++; next }
        kind == "" && /^#+ / { heading = $0; sub(/^#+ /, "", heading); number = 0 }
        kind == "```bash" || (kind == "```console" && sub(/^[$>] /, "")) { print page ": " heading ": " number "\t" $0 }
    ' "$ROOT/$1"
}

# block PAGE HEADING [NUMBER]
block() {
    local name="$1: $2: ${3:-1}"
    command_lines "$1" | awk -F '\t' -v name="$name" '$1 == name { found = 1; print $2 } END { exit !found }' ||
        fail "there is no block '$name'"
    echo "$name" >>"$WORK/blocks"
}

# The only changes to the manual's commands: the namespace is marked as the test's and is restricted, five pods fit on
# two cores, rollouts pause less, backups are frequent, and a drain leaves other pods alone.
adapt() {
    sed -e "s|^kubectl create namespace stores\$|&; kubectl label namespace stores $OWN_LABEL pod-security.kubernetes.io/enforce=restricted|" \
        -e "s|^helm install .*|& --set resources.requests.cpu=100m ${INSTALL_OPTIONS-$SHORT_PAUSES}|" \
        -e "s|^  schedule: 1h\$|  schedule: 1m|" \
        -e "s|^kubectl drain .*|& --pod-selector=$NODE_PODS|"
}

# guide HEADING [NUMBER]: every command must succeed.
guide() {
    local script
    script=$(block "$GUIDE" "$@" | adapt) || return
    printf '%s\n' "--- $GUIDE: $*" "$script" ---
    timeout 1200 bash -e -o pipefail -c "$script"
}

# Runs commands in a shell that has the runbook's functions. It has no -e, because a runbook must stop by itself.
runbook_shell() {
    local functions
    functions=$(block "$RUNBOOK" "Maintenance mode on Kubernetes" && { [ -z "${WITHOUT_HELM:-}" ] || block "$RUNBOOK" "Under Argo CD or Flux"; }) || return
    printf '%s\n' "--- $RUNBOOK" "$1" ---
    timeout 1200 bash -c "$functions"$'\n'"$1"
}

# runbook HEADING [NUMBER]
runbook() {
    local script
    script=$(block "$RUNBOOK" "$@") || return
    runbook_shell "$script"
}

require_every_block_was_run() {
    local missed page
    echo "$NOT_RUN" >>"$WORK/blocks"
    missed=$(for page in "$GUIDE" "$RUNBOOK" "$SIGN_IN"; do command_lines "$page"; done |
        awk -F '\t' '$2 ~ /kubectl|helm|_maintenance/ { print $1 }' | sort -u | grep -vxFf "$WORK/blocks") || true
    [ -z "$missed" ] || fail "no scenario runs these blocks: $missed"
}
