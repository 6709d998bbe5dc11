# shellcheck shell=bash
# Planned changes of the release. None of them may fail a write.

scale_down() {
    guide "Scale down"
    await_voters 3
    k wait pod/kv-canvass-3 pod/kv-canvass-4 --for=delete --timeout=2m
}

delete_spare_disks() { k delete pvc data-kv-canvass-3 data-kv-canvass-4 --ignore-not-found --timeout=2m; }

scenario_scale() {
    local before
    need_release
    delete_spare_disks
    before=$(pod_ids)
    start_writer
    guide "Scale up"
    await_voters 5
    say "There are five voters."
    check_after_refused_rollback 5
    scale_down
    say "There are three voters."
    same "restarted pods" "" "$(restarted_since "$before")"
    stop_writer planned
}

# check_after_refused_rollback PODS
check_after_refused_rollback() {
    refused "is still a member" helm rollback kv -n stores
    guide "Roll back" 2
    same "replicas" "$1" "$(k get statefulset kv-canvass -o jsonpath='{.spec.replicas}')"
}

reports_removal() { k logs "$1" 2>&1 | grep -F 'was removed from its cluster' >"$WORK/removal"; }

# The runbook's example is kv-canvass-3, and the guide's is kv-canvass-4.
scenario_rejoin() {
    need_release
    [ -n "$(k get pvc data-kv-canvass-4 --ignore-not-found -o name)" ] || scenario_scale
    start_writer
    upgrade --set replicas=4
    await 180 "kv-canvass-3 to report its removal" reports_removal kv-canvass-3
    quote "was removed" "$WORK/removal"
    runbook "Rejoin after a removal" 2
    await_voters 4
    upgrade --set replicas=5
    await 180 "kv-canvass-4 to report its removal" reports_removal kv-canvass-4
    guide "Scale up" 2
    await_voters 5
    say "Both removed nodes are voters again."
    scale_down
    stop_writer planned
}

scenario_grow() {
    local before
    need_release
    before=$(pod_ids)
    start_writer
    refused "Grow them first" upgrade --set persistence.size=20Gi
    guide "Grow the disks"
    same "the size of new disks" 20Gi "$(k get statefulset kv-canvass -o jsonpath='{.spec.volumeClaimTemplates[0].spec.resources.requests.storage}')"
    say "The claims and the StatefulSet ask for 20Gi."
    refused "cannot shrink" upgrade --set persistence.size=5Gi
    refused "cannot change for existing disks" upgrade --set persistence.storageClass=other
    same "restarted pods" "" "$(restarted_since "$before")"
    stop_writer planned
}

# Prints the election timeout in each pod's settings.
election_timeouts() {
    local n
    for n in 0 1 2; do
        k exec "kv-canvass-$n" -- sed -n 's/.*election-timeout"*: *"\(.*\)"/\1/p' /etc/canvass/config/application.yaml
    done | paste -sd ' ' -
}

# after_block TIMEOUTS HEADING [NUMBER]
after_block() {
    guide "${@:2}"
    same "the pods' election timeouts" "$1" "$(election_timeouts)"
    say "After '${*:2}', the pods' election timeouts are $1."
}

scenario_settings() {
    need_release
    start_writer
    after_block "2s 2s 2s" "Change a setting"
    after_block "2s 2s 1500ms" Canary
    upgrade --set updateStrategy.partition=2
    refused "still holds back the previous change" upgrade --set config.kv.raft.election-timeout=3s
    upgrade --set config.kv.raft.election-timeout=3s --set updateStrategy.permanent=true --dry-run=server >/dev/null
    say "With updateStrategy.permanent, the chart accepts it."
    # Returns to the values of the canary, which must end by themselves.
    after_block "2s 2s 1500ms" "Roll back"
    after_block "1500ms 1500ms 1500ms" Canary 2
    after_block "1500ms 1500ms 1500ms" "Correct a bad change"
    stop_writer planned
}

# with_token TOKEN ARGUMENT...: runs kvctl.
with_token() { k exec -i kv-canvass-0 -- sh -c 'cat >/tmp/token && exec kvctl "$@" --token-file /tmp/token' - "${@:2}" <<<"$1"; }
apply_access() { upgrade --wait --wait-for-jobs --timeout=5m "$@"; }

# declare_tokens NAMES: writes the values tokens.json, and creates the missing Secrets.
declare_tokens() {
    local name
    for name in $1; do
        k get secret "$name" >/dev/null 2>&1 ||
            k create secret generic "$name" --from-literal=token="$(openssl rand -hex 32)"
    done
    jq -n --arg names "$1" '{access: {roles: [{name: "watcher", rights: [{right: "monitor"}]}],
        tokens: ($names | split(" ") | map({name: ., roles: ["watcher"], existingSecret: .}))}}' >tokens.json
}

# check_tokens NAMES WHEN: the cluster has exactly these tokens, in this order.
check_tokens() {
    same "the tokens" "$1" "$(ask_pod kv-canvass-0 /v1/auth/tokens | jq -r '[.items[].name] | sort | join(" ")')"
    say "$2, the tokens are: $1."
}

scenario_access() {
    local before old new
    need_release
    before=$(pod_ids) new=$(openssl rand -hex 32)
    guide "Roles and tokens"
    old=$(k get secret shop-token -o go-template='{{ .data.token | base64decode }}')
    with_token "$old" put shop/color green
    refused "right" with_token "$old" put other/color green
    k patch secret shop-token -p "{\"stringData\":{\"token\":\"$new\"}}"
    apply_access
    with_token "$new" put shop/color blue
    same "the value for the old token" blue "$(with_token "$old" get shop/color)"
    say "The declared token works, and an upgrade has rotated it."
    apply_access --set-json 'access.tokens=[]' --set-json 'access.roles=[]'
    refused "token" with_token "$new" get shop/color
    guide Ingress
    k describe ingress kv-canvass | grep -E 'kv-canvass:http \(.+:8080'
    say "The Ingress leads to the pods."
    same "restarted pods" "" "$(restarted_since "$before")"
}

scenario_token() {
    need_release
    retire_release
    # The admin token will stop working, so the client needs one of its own.
    kvctl token create client --prefix test/ | give_client_token
    start_writer
    guide "Take the first admin's token away"
    k delete secret canvass-admin
    helm test kv -n stores
    k exec kv-canvass-0 -- test ! -e /etc/canvass/admin
    say "The pods have no admin token, and 'helm test' passes."
    stop_writer planned
}

scenario_tls() {
    need_release
    retire_release
    upgrade --set minReadySeconds=1 --no-hooks
    start_writer
    refused "set tls.peer=false" upgrade --set tls.enabled=true --set tls.existingSecret=canvass-certificates
    stop_writer planned
    start_writer either
    guide TLS
    # shellcheck disable=SC2034 # writer.sh reads it
    SCHEME=https
    say "The nodes serve HTTPS. The writer sent a write again if it met the other protocol."
    stop_writer planned
    upgrade --set preflight.url=http://kv-canvass.stores:8080
    helm test kv -n stores
    say "An upgrade with a leftover HTTP URL in preflight.url succeeded, and 'helm test' passes."
}
