# shellcheck shell=bash
# The steps of .ci/run. Source this file after bin/lib/common.sh, in the repository's root.

# shellcheck source=.ci/report.sh
. .ci/report.sh

# Tests that need what this script cannot install: a container engine, or the right to mount or to create namespaces.
MAY_SKIP='DockerIT|FullDiskIT|AgedClusterIT|TimedAgedCluster|ReadOnlyDiskIT|PowerCutIT|NetworkFaultsIT|FaultTableIT'
MAY_SKIP+='|DetourFaultsIT|PreferredLeaderIT|TimedFaultTable|TimedStability|ReplacementIT|TimedReplacement'
readonly MAY_SKIP+='|LargeStoreTasks|FleetIT|CongestedLeader'
readonly TIER_BEGUN=target/tier-begun STEP_LOG=target/ci-step.log
MAVEN=(mvn -B -ntp) RAM_DISK="" STRICT="" RESULTS="" PASSED="" FAILED="" PROVIDED=" "

# step COMMAND...: sets PASSED. A command reports what it left out in lines that begin with "SKIPPED:".
step() {
    local begun=$SECONDS status skipped result=passed
    printf '\n== %s\n' "$*"
    mkdir -p target
    # A function in a condition would continue after an error.
    set +e
    (
        set -e
        "$@"
    ) 2>&1 | tee "$STEP_LOG"
    status=${PIPESTATUS[0]}
    set -e
    skipped=$(sed -n 's/^ *SKIPPED: /SKIPPED: /p' "$STEP_LOG")
    if [ -n "$skipped" ]; then
        result=skipped
        [ -z "${GITHUB_ACTIONS:-}" ] || awk '{ print "::warning::" $0 }' <<<"$skipped"
        if [ -n "$STRICT" ] && grep -qvE "${CANVASS_MAY_SKIP:-^$}" <<<"$skipped"; then status=1; fi
    fi
    PASSED=yes
    [ "$status" -eq 0 ] || result=FAILED PASSED="" FAILED=yes
    RESULTS+=$(printf '%-7s %14s  %s\n%s' "$result" "$(minutes $((SECONDS - begun)))" "$*" "$skipped")$'\n'
}

# gate_step COMMAND...: a slow class fails nothing, because its time depends on the machine. TiersTest checks the
# recorded times instead.
gate_step() {
    local slow
    step "$@"
    slow=$(slow_tests "$TIER_BEGUN")
    [ -z "$slow" ] || RESULTS=${RESULTS%$'\n'}$'\n'$slow$'\n'
}

# with_lock FOLDER COMMAND...: two runs would take the cores and ports from each other. A folder can be locked by every
# user. No program inherits the descriptor, so one that is left behind does not hold the lock.
with_lock() {
    local lock=$1
    shift
    if [ "${CANVASS_CI_LOCK:-}" != "$lock" ]; then
        (umask 022 && mkdir -p "$lock")
        exec 9<"$lock"
        if ! flock -n 9; then
            echo "Another .ci/run is using this machine. Waiting until it ends ..."
            flock 9
            SECONDS=0
        fi
    fi
    CANVASS_CI_LOCK=$lock "$@" 9<&-
}

all_passed() { [ -z "$FAILED" ]; }

provided() { PROVIDED+="$1 "; }

# need STEP...: runs each once. Nothing can be tested without it, so a failure ends the script.
need() {
    local name
    for name in "$@"; do
        [[ $PROVIDED != *" $name "* ]] || continue
        step "$name"
        [ -n "$PASSED" ] || exit 1
        provided "$name"
    done
}

finish() {
    [ -z "$RAM_DISK" ] || rm -rf "$RAM_DISK"
    printf '\n%sTotal: %s\n' "$RESULTS" "$(minutes $SECONDS)"
}

build() { "${MAVEN[@]}" -q -Pall-modules -DskipTests package; }

check_scripts() {
    local file scripts=()
    while IFS= read -r file; do
        if [ -f "$file" ] && head -n 1 "$file" | grep -aqE '^#!.*[/ ](ba)?sh$|^# shellcheck shell='; then
            scripts+=("$file")
        fi
    done < <(git grep -lE '^#!|^# shellcheck shell=')
    shellcheck -x "${scripts[@]}"
    echo "shellcheck accepts ${#scripts[@]} scripts."
}

# Root may write to any directory, so the tests of unwritable directories would be skipped. Maven runs without that right.
obey_permissions() {
    local without=(setpriv --bounding-set=-dac_override --inh-caps=-dac_override)
    if [ "$(id -u)" -eq 0 ] && "${without[@]}" test -w . 2>/dev/null; then
        MAVEN=("${without[@]}" "${MAVEN[@]}")
    fi
}

# The unit tests create many databases, whose syncs take minutes on a busy disk. A container's RAM disk is often too small,
# or refuses to run RocksDB's library.
find_ram_disk() {
    local free
    free=$(findmnt -bn -O rw,nonoexec -o AVAIL /dev/shm 2>/dev/null | tail -n 1) || true
    if [ "${free:-0}" -gt $((6 << 30)) ]; then
        RAM_DISK=$(mktemp -d /dev/shm/canvass-ci.XXXXXX)
    fi
}

# with_reports COMMAND...: runs JUnit tests, and checks their reports.
with_reports() {
    touch "$TIER_BEGUN"
    "$@"
    summarize_tests "$TIER_BEGUN"
    [ -n "$(reports_since "$TIER_BEGUN")" ] || fail "no test ran"
    if skipped_tests "$TIER_BEGUN" | grep -vE "\\.($MAY_SKIP)\\b" | sed 's/^SKIPPED: /Must not skip: /' | grep . >&2; then
        fail "a test lacks a tool or a right"
    fi
}

# tier [MAVEN OPTION]...
tier() { with_reports "${MAVEN[@]}" verify "$@"; }

# verify [MAVEN OPTION]...: without options, this is the command of the README.
verify() { tier ${RAM_DISK:+"-Dunit.tmpdir=$RAM_DISK"} "$@"; }

# module_tests TIER: the tests outside tests/e2e. Its clusters would compete with them for the cores.
module_tests() {
    local profiles=$1,compiled
    # The gate's own profile adds the modules that have a test for it.
    [ "$1" = gate ] || profiles+=,all-modules
    verify --fail-at-end "-P$profiles" -pl '!tests/e2e'
}

# e2e_tests TIER
e2e_tests() {
    verify "-P$1,e2e,compiled" -pl tests/e2e -am
    reports_since "$TIER_BEGUN" | grep 'Overload[.]xml$' >/dev/null || fail "no overload test ran"
}

# DockerIT needs Compose 2, and the image under the name that docker-compose.yml gives it.
long_module_tests() {
    local options=(--fail-at-end '-Plong,all-modules,compiled' -pl '!tests/e2e')
    if ! docker version >/dev/null 2>&1 || ! docker compose version >/dev/null 2>&1; then
        tier "${options[@]}"
        return
    fi
    docker build -q --build-arg "BUILD_BASE=${CANVASS_BUILD_BASE:-eclipse-temurin:25-jdk}" \
        --build-arg "JRE_BASE=${CANVASS_JRE_BASE:-eclipse-temurin:25-jre}" \
        --build-arg JAR=kv-service/target/canvass-kv-service.jar -t canvass:local .
    tier "${options[@]}" -Ddocker=true
}

long_e2e_tests() { tier -Plong,e2e,compiled -pl tests/e2e -am; }

# The tests would do the next steps themselves, but several at once and within their time limits.
build_last_release() { bin/lib/released-jar "$(tail -n 1 tests/releases.txt)"; }

train_aot_cache() {
    CANVASS_JAR=$PWD/kv-service/target/canvass-kv-service.jar CANVASS_TRAIN_SECONDS=0 bin/cluster command >/dev/null
}
