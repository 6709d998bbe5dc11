# shellcheck shell=bash
# The scenarios on the one-node Kubernetes. The API server reaches the secured cluster with a client certificate.

readonly APISERVER=$ROOT/scripts/lib/kubernetes/apiserver KILLS=10
# Both are a fifteenth of their defaults. A watch that resumes needs progress that is newer than the last compaction.
readonly COMPACTION=--etcd-compaction-interval=20s PROGRESS=--kv.watch.progress-interval=1s

start_kubernetes_on_canvass() {
    start_secured_cluster "$PROGRESS"
    recipe Kubernetes 1
    start_apiserver "$COMPACTION"
}

# start_apiserver [FLAG]...
start_apiserver() {
    local flags
    flags=$(block "$PAGE" Kubernetes 2 | sed "s|/etc/kubernetes/pki/canvass|$WORK|")
    echo '{ "apiVersion": "audit.k8s.io/v1", "kind": "Policy",
        "rules": [{ "level": "Metadata", "verbs": ["list", "watch"], "omitStages": ["ResponseStarted", "ResponseComplete"] }] }' >audit.json
    # shellcheck disable=SC2086 # one flag on each line
    "$APISERVER" start $flags --audit-policy-file "$WORK/audit.json" --audit-log-path "$WORK/audit.log" "$@"
    await 180 "the API server" kubectl get --raw /readyz
}

# metric PATTERN: the sum of the API server's matching series.
metric() { kubectl get --raw /metrics | awk -v pattern="^$1" '$0 ~ pattern { sum += $NF } END { print sum + 0 }'; }
cached_lists() { metric 'apiserver_watch_cache_consistent_read_total.*fallback="false".*success="true"'; }
uncached_lists() { metric 'apiserver_watch_cache_consistent_read_total.*(fallback="true"|success="false")'; }

# Prints the lists that Kubernetes' own programs made after a line of the audit log. A watch can also begin with a list.
lists_after() {
    tail -n "+$(($1 + 1))" audit.log | jq -r '
        select(.verb == "list" or (.requestURI | contains("sendInitialEvents=true")))
        | select((.userAgent | test("^(kubectl|curl)/") | not) and .user.username != "system:apiserver")
        | "\(.userAgent | split("/")[0]) \(.requestURI)"'
}

has_listed_after() { [ -n "$(lists_after "$1")" ]; }
has_listed_widgets() { [[ $(lists_after 0) == *"kube-controller-manager /apis/example.test/"* ]]; }
revision_now() { kubectl get --raw "/api/v1/namespaces?limit=1" | jq -r .metadata.resourceVersion; }

canvass_ctl() { etcdctl --endpoints https://kv-1.example.net:2379 --cacert ca.crt --cert apiserver.crt --key apiserver.key "$@"; }
is_compacted() { [[ $(canvass_ctl get any --rev "$1" 2>&1) == *"required revision has been compacted"* ]]; }

scenario_kubernetes() {
    local first mark
    ! pgrep -x etcd || fail "an etcd is running"
    say "Kubernetes $(kubectl version -o json | jq -r .serverVersion.gitVersion) started on an empty cluster."
    first=$(revision_now)
    create_objects
    roll_out 0
    check_pages
    check_sizes
    check_consistent_lists
    same "lists that the cache could not serve" 0 "$(uncached_lists)"
    [ "$(cached_lists)" -ge 5 ] || fail "the cache served no consistent lists"
    say "The API server's cache served $(cached_lists) consistent lists, without a fallback."

    # The controllers look for new kinds every 30 s. Their first list must not count as one that a kill has caused.
    await 120 "the controllers' first list of the custom objects" has_listed_widgets
    kill_leaders

    await 120 "a compaction" is_compacted "$first"
    mark=$(wc -l <audit.log)
    "$APISERVER" stop
    start_apiserver "$COMPACTION" --watch-cache=false
    say "With --watch-cache=false:"
    ! kubectl get --raw "$WIDGETS?resourceVersion=$first&resourceVersionMatch=Exact" 2>refusal || fail "revision $first is still there"
    say "The API server has compacted revision $first:"
    quote Expired refusal
    check_pages
    check_sizes
    check_consistent_lists
    roll_out uncached
    # This shows that the audit log would have caught a list during the kills.
    await 120 "lists after the restart" has_listed_after "$mark"
    say "A deployment rolled out. The API server's restart made the controllers list $(lists_after "$mark" | wc -l) times."
    require_no_error_in_logs
}

kill_leaders() {
    local n mark caches cached uncached watcher writer from
    from=$(revision_now)
    api_curl "/api/v1/namespaces/kube-public/configmaps?watch=true&resourceVersion=$from" -N >events &
    watcher=$!
    caches=$(metric apiserver_watch_cache_initializations_total) cached=$(cached_lists) uncached=$(uncached_lists)
    [ "$caches" -gt 0 ] || fail "the API server does not count its caches"
    mark=$(wc -l <audit.log)
    write_and_list >requests &
    writer=$!
    for n in $(seq "$KILLS"); do
        await 60 "the change of the deployment" kubectl set env deployment/web "VERSION=$n"
        kill_leader
        roll_out "$n"
    done
    touch stop
    wait "$writer"

    await 60 "every ConfigMap on the watch" watch_is_complete
    kill "$watcher" || fail "the watch has ended"
    same "acknowledged ConfigMaps that are lost" "" "$(awk '$1 == "created" { print $2 }' requests | grep -vxFf stored || true)"
    same "lists by controllers" "" "$(lists_after "$mark")"
    same "initializations of the API server's caches" "$caches" "$(metric apiserver_watch_cache_initializations_total)"
    say "$KILLS leaders were killed during $KILLS rollouts. No controller listed again, nor did any of the API server's $caches caches."
    say "  Writes: $(count created) acknowledged, $(count failed) failed, none lost. One watch saw each stored object once."
    say "  Consistent lists: $(count listed) answered, $(count unlisted) failed." \
        "$(($(cached_lists) - cached)) came from the cache, and $(($(uncached_lists) - uncached)) fell back."
}

count() { awk -v word="$1" '$1 == word { n++ } END { print n + 0 }' requests; }

watch_is_complete() {
    kubectl get configmaps -n kube-public -o json | jq -r '.items[].metadata.name | select(test("^c[0-9]+$"))' | sort >stored
    [ -s stored ] && jq -r 'if .type == "ADDED" then .object.metadata.name else . end' events | sort | diff - stored
}
