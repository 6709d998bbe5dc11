# shellcheck shell=bash
# Moves the one-node Kubernetes from its etcd to the secured cluster. Only the API server is restarted.

# Prints the kind, name, UID and resource version of every object. Kubernetes itself keeps changing some kinds.
all_objects() {
    kubectl get -A -o json "$(kubectl api-resources --verbs list,watch -o name | paste -sd,)" | jq -r '
        .items[] | select(.kind | IN("Event", "Lease") | not)
        | (if .kind | IN("Node", "Endpoints", "EndpointSlice") then "" else .metadata.resourceVersion end) as $version
        | [.kind, .metadata.namespace, .metadata.name, .metadata.uid, $version] | @tsv' | sort
}

has_settled() { all_objects >objects-before && sleep 3 && all_objects | diff objects-before -; }

# check_objects REVISION: a resource version may differ only if Kubernetes wrote the object after the migration. It does that
# to pods if the API server was down for long.
check_objects() {
    local kept
    all_objects >objects-after
    diff <(cut -f1-4 objects-before) <(cut -f1-4 objects-after)
    same "objects with another version" "" "$(paste objects-before objects-after | awk -F '\t' -v last="$1" '$5 != $10 && $10 <= last')"
    kept=$(comm -12 objects-before objects-after | cut -f5 | grep -c .)
    [ "$kept" -gt "$WIDGET_COUNT" ] || fail "only $kept objects kept their resource versions"
    say "All $(wc -l <objects-before) objects kept their UIDs. $kept kept their resource versions, and Kubernetes may have updated the rest."
}

scenario_migration() {
    local revision begun
    create_objects
    start_secured_cluster
    recipe Kubernetes 1
    runbook Copy 1
    # The finish has to catch up with this.
    roll_out 1
    kubectl get widget w2 -o json | jq '.text = "changed"' >update.json
    await 120 "the end of the rollout" has_settled

    begun=$SECONDS
    "$APISERVER" stop
    runbook Finish 1
    canvass_ctl get --prefix "" -w json >canvass.json
    revision=$(jq .header.revision canvass.json)
    etcdctl --endpoints 127.0.0.1:2379 get --prefix "" --rev "$revision" -w json >etcd.json
    cmp <(jq .kvs etcd.json) <(jq .kvs canvass.json)
    say "At revision $revision, etcd and Canvass have the same $(jq .count etcd.json) keys, with their revisions and leases."
    kill -KILL "$(cat "$HOME/etc/etcd.pid")"
    start_apiserver
    say "The API server was down for $((SECONDS - begun)) s."

    check_objects "$revision"
    kubectl replace -f update.json
    ! kubectl replace -f update.json 2>refusal || fail "an outdated resource version was accepted"
    say "An update with a resource version from etcd succeeds once:"
    quote "the object has been modified" refusal
    check_pages
    check_sizes
    kill_leader
    roll_out 2
    say "A deployment rolled out, after a leader was killed."
    require_no_error_in_logs
}
