# shellcheck shell=bash
# Pods that are deleted or evicted, and return by themselves.

scenario_leader() {
    local pod
    need_release
    start_writer
    pod=$(leader)
    delete_pods 60 "$pod"
    await_ready "$pod"
    await_voters 3
    say "Deleted the leader's pod $pod. The leader is now $(leader)."
    stop_writer planned
}

scenario_all_pods() {
    local cluster
    need_release
    cluster=$(cluster_id)
    start_writer
    delete_pods 1 kv-canvass-{0,1,2}
    await_voters 3
    same "the cluster ID" "$cluster" "$(cluster_id)"
    say "Deleted all pods with a grace period of one second. The same cluster is back."
    stop_writer unplanned
}

pods_on() { k get pods -l "$NODE_PODS" --field-selector "spec.nodeName=$1" -o name | wc -l; }
has_fewer_pods_than() { [ "$(pods_on "$NODE")" -lt "$1" ]; }

# A pod with a local disk cannot move. So the host is uncordoned once the budget has held the drain up, and the drain
# goes on as the evicted pods return.
scenario_drain() {
    local before hosted draining
    need_release
    NODE=$(k get pod kv-canvass-0 -o jsonpath='{.spec.nodeName}')
    export NODE
    before=$(pod_ids) hosted=$(pods_on "$NODE")
    start_writer
    trap 'kubectl uncordon "$NODE"; kill $(jobs -p) 2>/dev/null || true' EXIT
    guide "Drain a host" >"$WORK/drain" 2>&1 &
    draining=$!
    await 120 "an eviction" has_fewer_pods_than "$hosted"
    await_writes
    same "ready pods" 2 "$(k get statefulset kv-canvass -o jsonpath='{.status.readyReplicas}')"
    [ "$hosted" -eq 1 ] || quote "disruption budget" "$WORK/drain"
    kubectl uncordon "$NODE"
    wait "$draining" || fail "the drain failed: $(cat "$WORK/drain")"
    await_voters 3
    same "evicted pods" $((hosted)) $(($(restarted_since "$before" | wc -w)))
    say "The drain evicted $(restarted_since "$before")."
    stop_writer planned
}
