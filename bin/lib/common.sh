# shellcheck shell=bash
# Functions shared by the scripts in bin/ and scripts/. Source this file. It needs only bash 3.2 and standard Unix tools.
# Without the argument --keep-environment, it also adjusts the variables for JVMs and proxies.

# The oldest Java version that can run the service.
readonly NEEDED_JAVA=25

fail() {
    printf '%s: %s\n' "$(basename "$0")" "$*" >&2
    exit 1
}

usage_error() {
    printf '%s: %s\nTry: %s --help\n' "$(basename "$0")" "$*" "$0" >&2
    exit 2
}

# Prints the feature version (such as 25) of the JDK in a directory, if there is one.
java_version_of() {
    local home=$1 text=""
    [ -x "$home/bin/java" ] || return 0
    if [ -r "$home/release" ]; then
        text=$(sed -n 's/^JAVA_VERSION="\([0-9]*\).*/\1/p' "$home/release")
    fi
    if [ -z "$text" ]; then
        text=$("$home/bin/java" -version 2>&1 | sed -n 's/.* version "\([0-9]*\).*/\1/p') || true
    fi
    printf '%s' "$text"
}

is_new_enough() {
    local version
    version=$(java_version_of "$1")
    [ -n "$version" ] && [ "$version" -ge "$NEEDED_JAVA" ]
}

# Prints the home of a suitable JDK. Tries JAVA_HOME, then the PATH, then common install locations.
find_java_home() {
    local candidate on_path
    if [ -n "${JAVA_HOME:-}" ] && is_new_enough "$JAVA_HOME"; then
        printf '%s' "$JAVA_HOME"
        return 0
    fi
    on_path=$(command -v java || true)
    if [ -n "$on_path" ]; then
        on_path=$(readlink -f "$on_path" 2>/dev/null || printf '%s' "$on_path")
        candidate=$(dirname "$(dirname "$on_path")")
        if is_new_enough "$candidate"; then
            printf '%s' "$candidate"
            return 0
        fi
    fi
    if [ -x /usr/libexec/java_home ]; then
        candidate=$(/usr/libexec/java_home -v "$NEEDED_JAVA+" 2>/dev/null || true)
        if [ -n "$candidate" ] && is_new_enough "$candidate"; then
            printf '%s' "$candidate"
            return 0
        fi
    fi
    for candidate in /usr/lib/jvm/* /usr/lib64/jvm/* /usr/java/* /usr/local/openjdk-* /opt/*jdk* /opt/java/* \
        "$HOME"/.sdkman/candidates/java/* "$HOME"/.jdks/* "$HOME"/.asdf/installs/java/* \
        "$HOME"/.local/share/mise/installs/java/* /Library/Java/JavaVirtualMachines/*/Contents/Home; do
        if is_new_enough "$candidate"; then
            printf '%s' "$candidate"
            return 0
        fi
    done
    return 1
}

# Like find_java_home, but exits with an error if there is none.
require_java_home() {
    find_java_home || fail "no Java $NEEDED_JAVA or newer was found. Install a JDK $NEEDED_JAVA" \
        "(Temurin, for example), or set JAVA_HOME to an installed one."
}

# node_flags ROOT [FLAG]...: prints the JVM flags of a node, one on each line. The given flags override the shared ones.
# CANVASS_FLAGS_FILE names the shared flags of another build.
node_flags() {
    printf '@%s\n' "${CANVASS_FLAGS_FILE:-$1/distribution/jvm.options}"
    shift
    case $* in *+UseSerialGC* | *+UseParallelGC* | *+UseZGC* | *+UseShenandoahGC*) echo -XX:-UseG1GC ;; esac
    [ $# -eq 0 ] || printf '%s\n' "$@"
}

require_command() {
    local command=$1 remedy=$2
    command -v "$command" >/dev/null 2>&1 || fail "'$command' is required but not installed. $remedy"
}

# Only GNU date prints fractions of a second. Bash has them from version 5 on, and macOS has Perl.
now_millis() {
    if [ -n "${EPOCHREALTIME:-}" ]; then
        printf '%s\n' $((${EPOCHREALTIME//[!0-9]/} / 1000))
    else
        perl -MTime::HiRes=time -e 'printf "%d\n", time * 1000'
    fi
}

# Prints the folder for files that outlive a checkout.
cache_folder() {
    printf '%s/canvass' "${XDG_CACHE_HOME:-$HOME/.cache}"
}

port_in_use() {
    (exec 3<>"/dev/tcp/127.0.0.1/$1") 2>/dev/null
}

# Prints a process's command line, or nothing if the process does not exist.
command_line_of() {
    if [ -r "/proc/$1/cmdline" ]; then
        tr '\0' ' ' 2>/dev/null <"/proc/$1/cmdline" || true
    elif [ ! -d /proc/self ]; then
        ps -ww -o command= -p "$1" 2>/dev/null || true
    fi
}

# Prints a process's state letter (T: stopped, Z: zombie), or nothing if the process does not exist.
state_of() {
    if [ -r "/proc/$1/stat" ]; then
        # The process name can contain spaces and parentheses, so parse from the last parenthesis.
        sed 's/.*) \(.\).*/\1/' "/proc/$1/stat" 2>/dev/null || true
    elif [ ! -d /proc/self ]; then
        ps -o state= -p "$1" 2>/dev/null | cut -c1 || true
    fi
}

# Prints the value at a path such as details.leader.id. Prints nothing if it is missing, or if the text is not JSON.
json_value() {
    jq -r ".$2 | values" <<<"$1" 2>/dev/null || true
}

# The scripts choose the collectors of their JVMs, and a JVM does not start with two.
drop_collectors() {
    local name collector
    for name in JAVA_TOOL_OPTIONS JDK_JAVA_OPTIONS _JAVA_OPTIONS MAVEN_OPTS; do
        for collector in Serial Parallel G1 Z Shenandoah; do
            [ -z "${!name:-}" ] || export "$name=${!name//-XX:+Use${collector}GC/}"
        done
    done
}

# bypass_proxy HOSTS: a proxy cannot reach local servers, and must not see their tokens. Downloads still use it.
bypass_proxy() {
    no_proxy=${no_proxy:-${NO_PROXY:-}}
    [ "$no_proxy" = '*' ] || no_proxy=${no_proxy:+$no_proxy,}$1
    export no_proxy NO_PROXY=$no_proxy
}

if [ "${1:-}" != --keep-environment ]; then
    drop_collectors
    bypass_proxy localhost,127.0.0.1
fi
