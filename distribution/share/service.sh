# shellcheck shell=sh
# What the commands for an installed node share, and its repairs.
: "${canvass_home:?}"

# require_systemd COMMAND
require_systemd() {
    [ "$(id -u)" = 0 ] || fail "$1 needs root. Use sudo."
    [ -d /run/systemd/system ] || fail "systemd does not run here. Let your supervisor start 'canvass run FOLDER', and repair with kvctl."
    PATH=$PATH:/usr/sbin:/sbin
}

property() { systemctl show canvass -p "$1" | sed "s/^$1=//"; }

# Exports the variables that 'systemctl edit canvass' has given to the node, in place of the caller's own settings.
use_service_environment() {
    for name in $(env | sed -nE 's/^((KV|SPRING|SERVER|MANAGEMENT|LOGGING)_[A-Z0-9_]*|JAVA_TOOL_OPTIONS)=.*/\1/p'); do unset "$name"; done
    # systemctl quotes the values for a shell.
    eval "set -- $(property Environment)"
    for variable; do export "${variable?}"; done
    while IFS= read -r variable; do
        [ -z "$variable" ] || export "${variable?}"
    done <<VARIABLES
$(property EnvironmentFiles | sed 's/ (ignore_errors=.*//' | while IFS= read -r file; do
        [ ! -f "$file" ] || sed -nE "s/\r\$//; s/=\"(.*)\"\$/=\1/; s/='(.*)'\$/=\1/; /^[A-Za-z_][A-Za-z0-9_]*=/p" "$file"
    done)
VARIABLES
}

require_stopped() {
    case $(property ActiveState) in
        inactive | failed) ;;
        *) fail "the node is running, or systemd is restarting it. Nothing was changed. First run 'systemctl stop canvass'." ;;
    esac
}

# repair COMMAND [ARGUMENT]...: runs as root, so that it can read the operator's files.
repair() {
    require_systemd "$1"
    if [ ! -e /etc/canvass/application.yaml ] || ! id canvass >/dev/null 2>&1; then
        fail "no node is installed here. To restore onto a new host, run 'canvass install FOLDER --restore'."
    fi
    require_stopped
    install -d -o canvass -g canvass -m 700 /var/lib/canvass
    (
        use_service_environment
        # The node's heap and agents are not for kvctl, but its proxy and settings are.
        set -f
        flags=""
        for flag in ${JAVA_TOOL_OPTIONS:-}; do
            case $flag in -D*) flags="$flags $flag" ;; esac
        done
        unset JAVA_TOOL_OPTIONS
        command=$1
        shift
        [ "$command" != rejoin ] || command="member rejoin"
        [ "$command" != restore ] || flags="$flags -XX:TieredStopAtLevel=4"
        umask 077
        # shellcheck disable=SC2086 # lists of words
        exec "$canvass_home/runtime/bin/java" "@$canvass_home/app/kvctl.options" "-XX:AOTCache=$canvass_home/app/kvctl.aot" \
            "-Djava.library.path=$canvass_home/app/native" $flags -jar "$canvass_home/app/canvass.jar" \
            kvctl $command --node /etc/canvass --owner canvass "$@"
    )
}
