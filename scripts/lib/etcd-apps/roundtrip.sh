# shellcheck shell=bash
# Moves an API server from etcd to the secured cluster, and back to a new etcd.

readonly ETCD_URL=http://127.0.0.1:2379

start_etcd() {
    etcd --data-dir "$1" --listen-client-urls "$ETCD_URL" --advertise-client-urls "$ETCD_URL" \
        --listen-peer-urls http://127.0.0.1:2380 >>etcd.log 2>&1 &
    echo $! >etcd.pid
    await 60 etcd etcdctl --endpoints "$ETCD_URL" endpoint health
}

# Prints every object in full, except for the Lease that the API server renews.
whole_objects() {
    kubectl get -A -o json "$(kubectl api-resources --verbs list,watch -o name | paste -sd,)" |
        jq -cS '.items[] | select(.kind != "Lease")' | sort
}

# change_objects NAME: ends with a deletion, whose revision no object has.
change_objects() {
    create_many secrets 200 10000 8
    create_many configmaps 2 1000000 1
    widget "$1" | kubectl create --validate=false -f -
    # An event has a lease.
    api /api/v1/namespaces/default/events -f --json "{\"metadata\":{\"name\":\"$1\"},\"involvedObject\":{\"namespace\":\"default\"}}"
    kubectl get widget "$1" -o json | jq '.text = "changed"' >update.json
    kubectl create configmap deleted
    kubectl delete configmap deleted
}

leave_store() {
    whole_objects >objects-before
    revision_now >revision-before
    stop_process KILL apiserver.pid
}

# check_arrival STORE
check_arrival() {
    await 60 "the custom resource" kubectl get widgets
    whole_objects >objects-after
    diff objects-before objects-after | cut -c1-600
    [ "$(wc -l <objects-after)" -gt 200 ] || fail "the objects were not listed"
    [ "$(kubectl replace -f update.json -o 'jsonpath={.metadata.resourceVersion}')" -gt "$(cat revision-before)" ] ||
        fail "an update failed, or its resource version was used before"
    ! kubectl replace -f update.json 2>refusal || fail "an outdated resource version was accepted"
    grep "the object has been modified" refusal
    say "On $1, all $(wc -l <objects-after) objects are the same, with their UIDs and resource versions." \
        "An update that was prepared before the move succeeds once."
}

scenario_roundtrip() {
    local lease
    start_etcd first.etcd
    start_lone_apiserver --etcd-servers "$ETCD_URL"
    define_widgets
    start_secured_cluster
    recipe Kubernetes 1
    runbook Copy 1
    change_objects from-etcd
    leave_store
    runbook Finish 1
    stop_process KILL etcd.pid
    start_lone_apiserver_on_canvass
    check_arrival Canvass

    change_objects from-canvass
    leave_store
    runbook "Go back to etcd" 1
    start_etcd restored.etcd
    canvass_ctl get --prefix "" -w json >canvass.json
    etcdctl --endpoints "$ETCD_URL" get --prefix "" -w json >etcd.json
    cmp <(jq '.header.revision, .kvs' canvass.json) <(jq '.header.revision, .kvs' etcd.json)
    diff <(canvass_ctl lease list | sort) <(etcdctl --endpoints "$ETCD_URL" lease list | sort)
    lease=$(etcdctl --endpoints "$ETCD_URL" get /registry/events/default/from-etcd -w fields | awk '$1 == "\"Lease\"" { print $3 }')
    say "The restored etcd has the same $(jq .count etcd.json) keys at revision $(jq .header.revision etcd.json), and the same leases:"
    etcdctl --endpoints "$ETCD_URL" lease timetolive --keys "$(printf %x "$lease")" >ttl
    quote from-etcd ttl
    start_lone_apiserver --etcd-servers "$ETCD_URL"
    check_arrival "$(etcd --version | sed -n '1s/ Version://p')"
    require_no_error_in_logs
}
