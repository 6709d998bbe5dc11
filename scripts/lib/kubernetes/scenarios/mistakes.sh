# shellcheck shell=bash
# An operator's mistakes, which must stop at the first pod or before.

readonly MISSPELT='config.kv\.raft\.election-timout'

reports_misspelling() { k logs "$1" 2>&1 | grep -F election-timout >"$WORK/crash"; }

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
    upgrade --set "$MISSPELT=2s" --set once.canary="$(date +%s)" --no-hooks
    await 180 "kv-canvass-2 to reject the setting" reports_misspelling kv-canvass-2
    await_writes
    say "With --no-hooks, kv-canvass-2 crashes, and $(grep -c '^failed ' "$WORK/writes" || true) writes have failed."
    ! grep '^failed ' "$WORK/writes" || fail "writes failed although two pods were left"
    # The majority is lost until this pod is back.
    delete_pods 60 kv-canvass-1
    await_ready kv-canvass-1
    say "kv-canvass-1 was deleted, and is ready again with its old settings."
    upgrade --set "$MISSPELT=null"
    await_voters 3
    same "mentions of the setting" 0 "$(k get statefulset,configmap kv-canvass -o json | jq '[.items[] | .spec, .data | tostring | select(contains("timout"))] | length')"
    say "The preflight accepted the correction, and null removed the setting."
    stop_writer unplanned
}

# Only kv-canvass-1 has the file that the new variable names, so the preflight and kv-canvass-2 accept the change.
break_middle_pod() {
    k exec kv-canvass-1 -- sh -c 'echo "kv.raft.election-timout: 2s" >/data/extra.yaml'
    upgrade --set-json 'extraEnv=[{"name":"SPRING_CONFIG_IMPORT","value":"optional:file:/data/extra.yaml"}]'
    await 300 "kv-canvass-1 to reject the setting" reports_misspelling kv-canvass-1
    say "A change has reached kv-canvass-2, and kv-canvass-1 crashes with it."
}

# check_corrected POD_IDS
check_corrected() {
    await_voters 3
    same "restarted pods" "kv-canvass-1 kv-canvass-2" "$(restarted_since "$1")"
    same "mentions of the variable" 0 "$(k get statefulset,pods -o json | grep -c SPRING_CONFIG_IMPORT)"
    same "rights that are left" "" "$(k get rolebinding kv-canvass-preflight --ignore-not-found -o name)"
    say "The correction was accepted, and has replaced both pods."
}

scenario_middle_pod() {
    local before
    need_release
    before=$(pod_ids)
    start_writer
    break_middle_pod
    refused "fails with the new revision too" upgrade --set podAnnotations.not=a-correction
    same "the strategy" RollingUpdate "$(k get statefulset kv-canvass -o jsonpath='{.spec.updateStrategy.type}')"
    guide "Roll back"
    check_corrected "$before"
    stop_writer planned
}

is_guarded() { ! k scale statefulset kv-canvass --replicas=0 --dry-run=server; }

scenario_unchecked() {
    local before
    need_release
    delete_spare_disks
    before=$(pod_ids)
    start_writer
    upgrade --set replicas=4
    await_voters 4
    trap 'kubectl delete -f helm/canvass/files/replicas-policy.yaml; kill $(jobs -p) 2>/dev/null || true' EXIT
    guide "Guard the number of replicas"
    await 60 "the policy" is_guarded
    refused "has not passed the preflight" k scale statefulset kv-canvass --replicas=3
    refused "has not passed the preflight" helm rollback kv -n stores --no-hooks
    guide "Roll back" 2
    refused "has not passed the preflight" upgrade --set replicas=3 --no-hooks
    guide "Roll back" 2
    has_voters 4
    guide "Scale up"
    await_voters 5
    scale_down
    same "restarted pods" "" "$(restarted_since "$before")"
    say "With the policy, the manual's commands scaled to five voters and back to three."
    stop_writer planned
}

scenario_skipped() {
    need_release
    start_writer
    upgrade --no-hooks
    say "After an upgrade with --no-hooks:"
    refused "is still a member" upgrade --set replicas=1
    upgrade --set preflight.enabled=false
    say "After preflight.enabled=false:"
    refused "is still a member" upgrade --set replicas=1
    guide Upgrade
    say "After the manual's upgrade:"
    refused "There is no setting" upgrade --set "$MISSPELT=2s"
    stop_writer planned
}
