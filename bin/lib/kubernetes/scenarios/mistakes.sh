# shellcheck shell=bash
# An operator's mistakes, which must stop at the first pod or before.

readonly MISSPELT='config.kv\.raft\.election-timout'

reports_misspelling() { k logs kv-canvass-2 2>&1 | grep -F election-timout >"$WORK/crash"; }

scenario_misspelt() {
    local before
    need_release
    before=$(pod_ids)
    start_writer
    refused "There is no setting kv.raft.election-timout" upgrade --set "$MISSPELT=2s" --set updateStrategy.partition=2
    refused "more memory" upgrade --set resources.limits.memory=256Mi --set resources.requests.memory=256Mi
    refused "cannot change" upgrade --set fullnameOverride=other
    refused "begins with a letter" upgrade --set fullnameOverride=1kv
    same "restarted pods" "" "$(restarted_since "$before")"
    upgrade --set "$MISSPELT=2s" --set updateStrategy.partition=2 --no-hooks
    await 180 "kv-canvass-2 to reject the setting" reports_misspelling
    await_writes
    say "With --no-hooks, kv-canvass-2 crashes, and $(grep -c '^failed ' "$WORK/writes" || true) writes have failed."
    ! grep '^failed ' "$WORK/writes" || fail "writes failed although two pods were left"
    # The majority is lost until this pod is back.
    k delete pod kv-canvass-1
    await_ready kv-canvass-1
    say "kv-canvass-1 was deleted, and is ready again with its old settings."
    upgrade --set "$MISSPELT=null" --set updateStrategy.partition=0
    await_voters 3
    same "mentions of the setting" 0 "$(k get statefulset,configmap kv-canvass -o json | jq '[.items[] | .spec, .data | tostring | select(contains("timout"))] | length')"
    say "The preflight accepted the correction, and null removed the setting."
    stop_writer unplanned
}

scenario_skipped() {
    need_release
    start_writer
    upgrade --no-hooks
    say "After an upgrade with --no-hooks:"
    refused "is still a member" upgrade --set replicas=1
    upgrade --set preflight.enabled=false
    guide Upgrade
    say "After preflight.enabled=false and the manual's upgrade:"
    refused "is still a member" upgrade --set replicas=1
    stop_writer planned
}
