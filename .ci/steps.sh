# shellcheck shell=bash
# The steps of .ci/run. Source this file after bin/lib/common.sh, in the repository's root.

# shellcheck source=.ci/report.sh
. .ci/report.sh

# Tests that need what this script cannot install: a container engine, or the right to mount or to create namespaces.
readonly MAY_SKIP='DockerIT|FullDiskIT|AgedClusterIT|LongAgedClusterIT|ReadOnlyDiskIT|PowerCutIT|NetworkFaultsIT|FaultTableIT|PreferredLeaderIT|TimedFaultTable|TimedStability'
readonly TIER_BEGUN=target/tier-begun
MAVEN=(mvn -B) TIMES="" RAM_DISK="" RUNNING=""

# step COMMAND...: a failure ends the script.
step() {
    local begun=$SECONDS
    RUNNING=$*
    printf '\n== %s\n' "$*"
    "$@"
    RUNNING=""
    TIMES+=$(printf '%12s  %s' "$(minutes $((SECONDS - begun)))" "$*")$'\n'
}

finish() {
    [ -z "$RAM_DISK" ] || rm -rf "$RAM_DISK"
    printf '\n%sTotal: %s\n' "$TIMES" "$(minutes $SECONDS)"
    [ -z "$RUNNING" ] || echo "FAILED: $RUNNING"
}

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

# tier [MAVEN OPTION]...: without options, this is the command of the README.
tier() {
    mkdir -p target
    touch "$TIER_BEGUN"
    "${MAVEN[@]}" verify "$@"
    summarize_tests "$TIER_BEGUN"
    [ -n "$(reports_since "$TIER_BEGUN")" ] || fail "no test ran"
    if skipped_tests "$TIER_BEGUN" | grep -vE "\\.($MAY_SKIP)\\b" >&2; then
        fail "these tests must not be skipped"
    fi
}

check_overload_ran() {
    [ kv-service/target/failsafe-reports/overload-summary.xml -nt "$TIER_BEGUN" ] || fail "the overload test did not run"
}

# The tests would do this and the next step themselves, but several at once and within their time limits.
build_releases() {
    local commit
    for commit in $(git grep -hoE 'releasedJar\("[0-9a-f]+' -- '*.java' | cut -d '"' -f 2 | sort -u); do
        bin/lib/released-jar "$commit"
    done
}

train_aot_cache() {
    CANVASS_JAR=$PWD/kv-service/target/canvass-kv-service.jar CANVASS_TRAIN_SECONDS=0 bin/cluster command >/dev/null
}
