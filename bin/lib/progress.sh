# shellcheck shell=bash
# Shows on standard error how long a step has been running. A terminal gets one line that is redrawn. A pipe or a file
# gets a plain line every 30 seconds.

readonly PLAIN_LINE_SECONDS=30
TICKER="" STEP_BEGUN=0

is_terminal() { [ -t 2 ] && [ "${TERM:-dumb}" != dumb ]; }

step_time() {
    local seconds=$((SECONDS - STEP_BEGUN))
    printf '%d:%02d' $((seconds / 60)) $((seconds % 60))
}

# Ends with the script, because a background process ignores Ctrl-C.
tick() {
    local detail=$1 next=$((STEP_BEGUN + PLAIN_LINE_SECONDS))
    while sleep 1 2>/dev/null && kill -0 $$ 2>/dev/null; do
        if is_terminal; then
            # The cursor returns to the start of the line, so that a message overwrites it.
            printf '      %s %s\033[K\r' "$(step_time)" "$("$detail")" >&2
        elif [ "$SECONDS" -ge "$next" ]; then
            printf '      %s %s\n' "$(step_time)" "$("$detail")" >&2
            next=$((next + PLAIN_LINE_SECONDS))
        fi
    done
}

# begin_step TITLE [FUNCTION]: the function prints a few words about the current work.
begin_step() {
    printf '%s\n' "$1" >&2
    STEP_BEGUN=$SECONDS
    tick "${2:-true}" >/dev/null &
    TICKER=$!
    trap stop_ticker EXIT
}

stop_ticker() {
    [ -n "$TICKER" ] || return 0
    # A subshell that has only just started would run the script's EXIT trap on SIGTERM.
    { kill -KILL "$TICKER" && wait "$TICKER"; } 2>/dev/null || true
    TICKER=""
    ! is_terminal || printf '\033[K' >&2
}

end_step() {
    stop_ticker
    [ $((SECONDS - STEP_BEGUN)) -lt 2 ] || printf '      %s done\n' "$(step_time)" >&2
}
