# shellcheck shell=bash
# Finds the blocks of the manual, and runs them.

readonly PAGE=docs/api/etcd.md RUNBOOK=docs/runbooks/migrate-from-etcd.md

# block PAGE HEADING NUMBER: prints a fenced block.
block() {
    awk -v heading="$2" -v wanted="$3" '
        /^```/ { open = !open; number += open; next }
        !open && /^#+ / { sub(/^#+ /, ""); here = $0 == heading; number = 0 }
        open && here && number == wanted { found = 1; print }
        END { exit !found }
    ' "$ROOT/$1" || fail "$1 has no block $3 under '$2'"
}

# run_block PAGE HEADING NUMBER: runs a block of commands, each of which must succeed.
run_block() {
    local script
    script=$(block "$@")
    printf '%s\n' "--- $*" "$script" --- >&2
    PATH=$PATH:$ROOT/bin timeout 600 bash -e -o pipefail -c "$script"
}

recipe() { run_block "$PAGE" "$@"; }
runbook() { run_block "$RUNBOOK" "$@"; }

# prints EXPECTED COMMAND...
prints() {
    local actual
    actual=$("${@:2}") || true
    [ "$actual" = "$1" ] || { echo "${*:2}: '$actual' is not '$1'" && return 1; }
}
