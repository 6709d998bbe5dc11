# shellcheck shell=bash
# Output, waits and expectations for the scenarios.

# Prints a result to the terminal and to the log.
say() {
    printf '%s\n' "$*" >&3
    printf '### %s\n' "$*"
}

# await SECONDS WHAT COMMAND...
await() {
    local limit=$1 what=$2 deadline=$((SECONDS + $1))
    shift 2
    until "$@"; do
        [ "$SECONDS" -lt "$deadline" ] || fail "waited $limit s in vain for $what"
        sleep 2
    done
}

# same WHAT EXPECTED ACTUAL
same() {
    [ "$2" = "$3" ] || fail "$1: expected '$2', but found '$3'"
}

# Shows the last line of a file that has the phrase.
quote() {
    local phrase=$1 file=$2 line
    line=$(grep -F -- "$phrase" "$file" | tail -n 1) || fail "the output does not say '$phrase'"
    say "  > $(tr -s ' ' <<<"$line" | cut -c1-400)"
}

# refused PHRASE COMMAND...: the command fails, and its output or the preflight's log has the phrase.
refused() {
    local phrase=$1 status=0
    shift
    k delete job kv-canvass-preflight --ignore-not-found --timeout=2m
    "$@" >"$WORK/refusal" 2>&1 || status=$?
    k logs job/kv-canvass-preflight >>"$WORK/refusal" 2>/dev/null || true
    cat "$WORK/refusal"
    [ "$status" -ne 0 ] || fail "this was not refused: $*"
    say "Refused: $*"
    quote "$phrase" "$WORK/refusal"
}
