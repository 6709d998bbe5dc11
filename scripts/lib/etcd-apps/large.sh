# shellcheck shell=bash
# An API server with many large objects, on three nodes with the memory of the chart's pods.

readonly SECRET_BYTES=100000 BURST=200 BURST_BYTES=500000 POD_MIB=2048

admin_kvctl() { "$ROOT/bin/kvctl" "$@" --url "$(echo https://kv-{1,2,3}.example.net:8443 | tr ' ' ,)" --ca ca.crt --token-file admin-token; }
cluster_report() { admin_curl "https://kv-$1.example.net:8443/v1/cluster" | jq -er "$2"; }

# A watch is refused until the cache is filled. This version makes the cache answer a list too.
has_cached() {
    api "/api/v1/$1?watch=true&fieldSelector=metadata.name=none&timeoutSeconds=1" -f &&
        prints "$2" count_objects "$1" resourceVersion=0
}

# count_objects RESOURCE [QUERY]
count_objects() {
    api "/api/v1/namespaces/default/$1?${2:-}" -f -H 'Accept: application/json;as=PartialObjectMetadataList;g=meta.k8s.io;v=v1' |
        jq '.items | length'
}

# require_no_failed_call [EARLIER_FAILURES]
require_no_failed_call() {
    [ "$(metric etcd_requests_total)" -gt 0 ] || fail "the API server does not count its calls"
    same "failed calls of the API server" "${1:-0}" "$(metric etcd_request_errors_total)"
}

# There is no container, so this compares the peak with its limit.
check_memory() {
    local peak
    peak=$(awk '$1 == "VmHWM:" { print int($2 / 1024) }' "/proc/$(cat "kv-$1/pid")/status")
    say "  kv-$1 used at most $peak MiB."
    [ "$peak" -le "$POD_MIB" ] || fail "that is more than a pod's $POD_MIB MiB"
}

scenario_large() {
    local n begun bursts=0 secrets=$((MEGABYTES * 1000000 / SECRET_BYTES))
    export MALLOC_ARENA_MAX=2
    CANVASS_JVM_FLAGS="-Xmx$((POD_MIB * 2 / 5))m -XX:+UseG1GC -XX:-UseTransparentHugePages" \
        start_secured_cluster "--kv.memory.total=$((POD_MIB * 9 / 10))MB"
    recipe Kubernetes 1
    start_lone_apiserver_on_canvass
    begun=$SECONDS
    create_many secrets "$secrets" "$SECRET_BYTES" 16
    require_no_failed_call
    say "$secrets Secrets with $MEGABYTES MB were created in $((SECONDS - begun)) s."

    stop_process KILL apiserver.pid
    begun=$SECONDS
    start_lone_apiserver_on_canvass
    await 180 "the cache of Secrets" has_cached secrets "$secrets"
    require_no_failed_call
    say "The restarted API server filled its cache and served watches after $((SECONDS - begun)) s."

    # The store took minutes to fill, so a failed burst does not skip the rest.
    write_bursts &
    wait $! || bursts=$?
    replace_leader_under_load
    for n in 1 2 3; do check_memory "$n"; done
    require_no_error_in_logs
    same "exit status of the bursts" 0 "$bursts"
}

write_bursts() {
    local begun
    for _ in 1 2 3; do
        begun=$SECONDS
        create_many configmaps "$BURST" "$BURST_BYTES" "$BURST"
        say "$BURST concurrent writes of $BURST_BYTES bytes succeeded in $((SECONDS - begun)) s."
    done
    require_no_failed_call
}

# The API server gets a single object from the store, and not from its cache.
write_and_read() {
    until [ -e stop ]; do
        create_many configmaps 6 1000 3
        api "/api/v1/namespaces/default?n=[1-3]" -f --fail-early -m 60 >/dev/null
        echo 6 >>written
        sleep 0.2
    done
}

replace_leader_under_load() {
    local n other caches failures objects writer written begun=$SECONDS
    n=$(cluster_report 1 '.leader.id | ltrimstr("kv-")')
    other=$((n % 3 + 1))
    caches=$(metric apiserver_watch_cache_initializations_total)
    failures=$(metric etcd_request_errors_total) objects=$(count_objects configmaps)
    write_and_read &
    writer=$!
    admin_kvctl member remove "kv-$n"
    # The removed node stays among the API server's endpoints.
    sleep 5
    check_memory "$n"
    stop_process TERM "kv-$n/pid"
    "$ROOT/bin/kvctl" member rejoin --wipe --data-dir "kv-$n/data"
    launch "$n"
    await 300 "three voters" cluster_report "$other" '[.members[] | select(.voter)] | length == 3'
    await 60 "kv-$n" is_ready "$n"
    touch stop
    wait "$writer"

    written=$(jq -s add written)
    same ConfigMaps $((objects + written)) "$(count_objects configmaps)"
    same "initializations of the API server's caches" "$caches" "$(metric apiserver_watch_cache_initializations_total)"
    require_no_failed_call "$failures"
    say "The leader kv-$n was removed, and replaced with an empty node, in $((SECONDS - begun)) s." \
        "All $written writes succeeded, no call to the store failed, and no cache was filled again."
}
