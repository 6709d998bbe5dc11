# shellcheck shell=sh
# Keeps the AOT caches usable. The launchers set canvass_home, and source this file.
: "${canvass_home:?}"

# The JVM accepts a cache only if each jar has the modification time that it had in the training.
canvass_date=1767225600

date_jars() { touch -d "@$canvass_date" "$canvass_home"/app/lib/*.jar "$canvass_home/app/canvass.jar"; }

# A plain copy changes the times. They are put back only if the jars are the trained ones.
restore_dates() {
    [ -w "$canvass_home/app/canvass.jar" ] && (cd "$canvass_home/app" && sha256sum -c SHA256SUMS && date_jars) >/dev/null 2>&1
}

# node_java FLAG...: a JVM with a node's flags, but none from the environment. as_user is a command that changes the user.
as_user=""
node_java() (
    unset JAVA_TOOL_OPTIONS JDK_JAVA_OPTIONS _JAVA_OPTIONS NOTIFY_SOCKET
    $as_user "$canvass_home/runtime/bin/java" "@$canvass_home/app/jvm.options" -cp "$canvass_home/app/canvass.jar" "$@"
)

# fits CACHE [FLAG]...
fits() (
    cache=$1
    shift
    [ -s "$cache" ] && node_java "$@" -XX:AOTMode=on "-XX:AOTCache=$cache" -version >/dev/null 2>&1
)

# train CACHE SECONDS [FLAG]...
train() (
    cache=$1 seconds=$2
    shift 2
    node_java -Xmx128m -XX:TieredStopAtLevel=1 io.canvass.kv.aot.Train "$cache" "$seconds" "@$canvass_home/app/jvm.options" \
        "-Djava.library.path=$canvass_home/app/native" -Xmx512m "$@" >&2 && fits "$cache" "$@"
)

# node_cache [FLAG]...: prints the name of a cache that fits these flags, or fails.
node_cache() (
    cache=$canvass_home/app/canvass.aot
    if ! fits "$cache" "$@" && ! { restore_dates && fits "$cache" "$@"; }; then
        # The node itself reports flags that no JVM accepts.
        node_java "$@" -version >/dev/null 2>&1 || exit 1
        folder=${CACHE_DIRECTORY:-${XDG_CACHE_HOME:-${HOME:-}/.cache}/canvass}/aot
        cache=$folder/$({ echo "$*" && cat "$canvass_home/app/jvm.options" "$canvass_home/runtime/release" &&
            stat -c '%n %s %Y' "$canvass_home"/app/*.jar "$canvass_home"/app/lib/*.jar; } | sha256sum | cut -c1-16).aot
        mkdir -p "$folder" && train_once "$cache" "$@" 9>"$folder/lock" || exit 1
    fi
    printf '%s\n' "$cache"
)

# train_once CACHE [FLAG]...: a failed training is not repeated, because it would delay every start.
train_once() (
    cache=$1
    shift
    flock -w 300 9 || exit 1
    if fits "$cache" "$@"; then exit 0; fi
    if [ -e "$cache.failed" ]; then
        echo "canvass: An earlier training of the AOT cache failed. To try again, delete $cache.failed." >&2
        exit 1
    fi
    echo "canvass: The AOT cache does not fit these files or JVM flags. Training another one, once, for about a minute." >&2
    rm -rf "${cache%/*}"/*.aot "${cache%/*}"/train.*
    train "$cache" 0 "$@" || { : >"$cache.failed" && exit 1; }
)
