# shellcheck shell=bash
# scripts/check --repeat. Source this file after bin/lib/common.sh, in the repository's root.

# shellcheck source=.ci/report.sh
. .ci/report.sh

readonly ROUND_BEGUN=target/round-begun ROUND_LOG=target/round.log
UNIT_TESTS="" INTEGRATION_TESTS="" MODULES="" CLASSES=()

# A class can inherit its tests, and the classes of a suite have names of any kind.
is_test_class() {
    [ -f "$1" ] && [[ $1 == */src/test/java/* ]] && ! grep -qE '^(public )?abstract class ' "$1" &&
        { [[ $1 =~ (Test|IT)\.java$ ]] || grep -qE '^ *@(Test|ParameterizedTest|TestFactory)\b' "$1"; }
}

# select_class FILE [#METHOD]
select_class() {
    local class=${1#*/src/test/java/}
    class=${class%.java}
    if [[ $class == *Test ]]; then UNIT_TESTS+=,$class${2:-}; else INTEGRATION_TESTS+=,$class${2:-}; fi
    MODULES+=,${1%%/src/*}
    CLASSES+=("${class##*/}${2:-}")
}

# select_named CLASS[#METHOD]: fails if there is no such class.
select_named() {
    local class=${1%%#*} file status=1
    [[ $class =~ ^[A-Za-z0-9_.]+$ ]] || return 1
    for file in $(git ls-files --cached --others --exclude-standard -- "*/${class//.//}.java"); do
        is_test_class "$file" || continue
        select_class "$file" "${1#"$class"}"
        status=0
    done
    return $status
}

select_changed() {
    local files file
    files=$(changed_files "$1")
    for file in $files; do
        ! is_test_class "$file" || select_class "$file"
    done
}

# One for every two cores. A loop also ends if this script is killed.
start_busy_loops() {
    local cores
    for ((cores = $(getconf _NPROCESSORS_ONLN); cores > 0; cores -= 2)); do
        while [[ $(state_of $$) == [^Z] ]]; do
            for ((spins = 0; spins < 100000; spins++)); do :; done
        done &
    done
}

stop_jobs() {
    local job
    for job in $(jobs -p); do kill "$job" 2>/dev/null || true; done
    wait
}

name_omissions() {
    local class
    skipped_tests "$ROUND_BEGUN"
    for class in "${CLASSES[@]}"; do
        [ -n "$(reports_since "$ROUND_BEGUN" -name "*.${class%%#*}[.\$]*")" ] || echo "NOT RUN: $class"
    done
}

# run_round NUMBER MAVEN ARGUMENT...
run_round() {
    local round=$1 begun=$SECONDS tests
    shift
    touch "$ROUND_BEGUN"
    # Bash handles a signal during `wait`, but not during a command.
    mvn "$@" >"$ROUND_LOG" 2>&1 &
    if ! wait $!; then
        cat "$ROUND_LOG"
        fail "round $round failed. The output of the tests is in their module's target/*-reports."
    fi
    tests=$(test_classes "$ROUND_BEGUN" | awk '{ passed += $2 - $3 } END { print passed + 0 }')
    [ "$round" -gt 1 ] || name_omissions
    [ "$tests" -gt 0 ] || fail "no test ran. Tests of the long and the timed tier need -Dexcluded.tags=none."
    echo "Round $round: $tests tests passed in $((SECONDS - begun)) s."
}

# repeat_selected SECONDS [MAVEN OPTION]...
repeat_selected() {
    local seconds=$1 round=0 goal=test maven
    shift
    maven=(-B -q -Pall-modules -pl "${MODULES#,}" -am)
    echo "Repeating for $seconds s beside a busy loop: ${CLASSES[*]}"
    [ -z "$BUILD" ] || mvn "${maven[@]}" -DskipTests "$@" package
    [ -z "$INTEGRATION_TESTS" ] || goal=verify
    maven+=(-Pcompiled "-Dtest=none$UNIT_TESTS" "-Dit.test=none$INTEGRATION_TESTS" '-Dexcluded.tags=long,timed'
        -Dsurefire.failIfNoSpecifiedTests=false -Dfailsafe.failIfNoSpecifiedTests=false
        -Dmaven.test.redirectTestOutputToFile -Dsurefire.printSummary=false)
    mkdir -p target
    trap stop_jobs EXIT
    trap 'exit 1' HUP INT TERM
    start_busy_loops
    SECONDS=0
    until [ "$round" -gt 0 ] && [ "$SECONDS" -ge "$seconds" ]; do
        round=$((round + 1))
        run_round "$round" "${maven[@]}" "$@" "$goal"
    done
    echo "No round of $round failed."
}

# repeat ARGUMENT...: the arguments after --repeat.
repeat() {
    local seconds=60 options=() commits=() name
    BUILD=yes
    while [ $# -gt 0 ]; do
        case $1 in
            --no-build) BUILD="" ;;
            --seconds)
                [[ ${2:-} =~ ^[1-9][0-9]{0,5}$ ]] || usage_error "--seconds needs a number from 1 to 999999"
                seconds=$2
                shift
                ;;
            -D?* | -P?* | -o) options+=("$1") ;;
            -*) usage_error "unknown option '$1'" ;;
            *) select_named "$1" || commits+=("$1") ;;
        esac
        shift
    done
    for name in ${commits[@]+"${commits[@]}"}; do
        commit_of "$name" >/dev/null || usage_error "'$name' is neither a test class nor a commit"
        select_changed "$name"
    done
    [ ${#commits[@]} -gt 0 ] || [ -n "$MODULES" ] || select_changed HEAD
    if [ -z "$MODULES" ]; then
        echo "No test class differs from ${commits[0]:-HEAD}, so nothing was repeated." \
            "Name an earlier commit, or a class."
        return
    fi
    repeat_selected "$seconds" ${options[@]+"${options[@]}"}
}
