# shellcheck shell=bash
# The procedures of the container runbook.

# lose_disks POD...: each pod returns with an empty disk.
lose_disks() {
    local pod
    for pod in "$@"; do k delete pvc "data-$pod" --wait=false; done
    delete_pods 1 "$@"
}

lead_from() { [ "$(leader)" = "$1" ] || kvctl leader transfer "$1"; }

scenario_lost_disk() {
    need_release
    lead_from kv-canvass-1
    start_writer
    lose_disks kv-canvass-1
    say "The leader kv-canvass-1 lost its disk."
    await_writes
    runbook "Replace a lost disk" | tee "$WORK/replaced"
    quote "is connected as a voter" "$WORK/replaced"
    has_voters 3
    stop_writer unplanned
}

scenario_heal() {
    local before
    need_release
    before=$(pod_ids)
    start_writer
    refused "is still a member" upgrade --set replicas=1
    runbook "Maintenance mode on Kubernetes" 2
    say "kv-canvass-1 is in maintenance mode."
    check_after_refused_rollback 3
    refused "The cluster is not complete" test_release
    runbook "Heal a damaged state" 2 | tee "$WORK/healed"
    quote "was moved to" "$WORK/healed"
    runbook "Maintenance mode on Kubernetes" 3
    await_voters 3
    same "restarted pods" kv-canvass-1 "$(restarted_since "$before")"
    say "Maintenance has ended with three voters. No other pod was restarted."
    stop_writer planned
}

test_release() { helm test kv -n stores || { k logs kv-canvass-test && false; }; }

# Leaves app.snapshot, and in $WORK/late the keys that were written after it.
back_up() {
    local early
    rm -f app.snapshot
    k delete job first-backup --ignore-not-found --timeout=2m
    start_writer
    early=$(cat "$WORK/acknowledged" && written_keys)
    upgrade --set-json "backup.extraContainers=$(jq -nc --arg image "$IMAGE" '[{name: "upload", $image,
        command: ["sh", "-c", "sha256sum /backup/*.snapshot"], volumeMounts: [{name: "backup", mountPath: "/backup"}]}]')"
    guide "To a volume" | tee "$WORK/backup"
    quote "is valid" "$WORK/backup"
    runbook "Fetch a backup"
    quote "$(openssl dgst -sha256 -r app.snapshot | cut -d ' ' -f 1)" "$WORK/backup"
    say "Fetched $(wc -c <app.snapshot) bytes in a restricted namespace."
    stop_writer planned
    written_keys | tail -n 5 >"$WORK/late"
    echo "$early" >"$WORK/acknowledged"
}

# Prints the number of directories that restores have moved aside, on each pod.
moved_aside() {
    local n
    for n in 0 1 2; do k exec "kv-canvass-$n" -- ls /data/node | { grep -c before-restore || true; }; done | paste -sd ' ' -
}

write_revision() { kvctl put test/revision x --json | jq -e .revision; }

scenario_restore() {
    local old before used kept
    need_release
    old=$(cluster_id) before=$(moved_aside)
    back_up
    kept=$(cat "$WORK/acknowledged")
    mv app.snapshot whole.snapshot
    head -c $(($(wc -c <whole.snapshot) - 1)) whole.snapshot >app.snapshot
    refused "The snapshot is invalid" runbook "Restore a snapshot" 2
    same "nodes that were tried" 1 "$(grep -c "The snapshot is invalid" "$WORK/refusal")"
    same "directories moved aside" "$before" "$(moved_aside)"
    refused "the members are unknown" upgrade --set replicas=1
    mv whole.snapshot app.snapshot
    runbook "Restore a snapshot" 2
    has_voters 3
    [ "$(cluster_id)" != "$old" ] || fail "the restored cluster has the old ID"
    say "Restored three voters as the cluster $(cluster_id)."
    check_acknowledged
    # This also shows that the check can fail.
    refused "lacks 5 of 5 keys" client check http "$SERVICE" <"$WORK/late"
    start_writer
    stop_writer planned
    used=$(write_revision)
    echo "$kept" >"$WORK/acknowledged"
    runbook "Restore a snapshot" 2
    has_voters 3
    [ "$(write_revision)" -gt "$used" ] || fail "a second restore repeats the revisions of the first"
    say "A second restore of the snapshot continues above revision $used."
    check_acknowledged
}

create_bucket() { curl --noproxy '*' -fsS -m 10 --aws-sigv4 aws:amz:us-east-1:s3 -u "$S3_KEY_ID:$S3_SECRET" -H 'x-amz-content-sha256: UNSIGNED-PAYLOAD' -X PUT "$S3_URL/backups"; }
has_backup() { kvctl snapshot list s3://backups/kv | grep '\.age'; }

# SeaweedFS listens on the bridge of the one-node Kubernetes, and ends with the scenario.
start_s3() {
    local ip=10.244.0.1
    export S3_URL=http://$ip:8333 S3_KEY_ID=test S3_SECRET=test-secret
    mkdir s3
    AWS_ACCESS_KEY_ID=$S3_KEY_ID AWS_SECRET_ACCESS_KEY=$S3_SECRET "$WEED" server -dir "$PWD/s3" -ip "$ip" -s3 \
        -master.telemetry=false -master.volumeSizeLimitMB 64 -volume.max 32 >"$LOGS/seaweedfs.log" 2>&1 3>&- &
    await 120 "the bucket" create_bucket
}

scenario_s3() {
    local old line
    if [ -z "$WEED" ]; then
        block "$GUIDE" Backups
        say "SKIPPED: 's3' needs the one-node Kubernetes, and so cgroups v1."
        return 0
    fi
    need_release
    retire_release
    old=$(cluster_id)
    start_s3
    start_writer
    stop_writer planned
    k exec client -- sh -c 'kvctl snapshot keygen /tmp/backup.key >&2 && cat /tmp/backup.key' >backup.key
    guide Backups
    await 180 "a scheduled backup" has_backup
    # Without maintenance mode, three empty nodes would form a new cluster.
    runbook_shell "set_maintenance true"
    lose_disks kv-canvass-{0,1,2}
    say "The cluster has made an encrypted backup, and has lost all disks."
    line=$(block "$RUNBOOK" "Restore a snapshot" 3)
    runbook_shell "$(block "$RUNBOOK" "Restore a snapshot" 2 | sed "s|^  input=.*|$line|")"
    await_voters 3
    [ "$(cluster_id)" != "$old" ] || fail "the restored cluster has the old ID"
    check_acknowledged
}

scenario_lost_majority() {
    local old
    need_release
    old=$(cluster_id)
    # Only the leader is sure to have every acknowledged write.
    lead_from kv-canvass-2
    start_writer
    lose_disks kv-canvass-0 kv-canvass-1
    say "kv-canvass-0 and kv-canvass-1 lost their disks."
    runbook "Recover from a lost majority" 3
    runbook "Recover from a lost majority" 4 | tee "$WORK/recovered"
    quote "is the only voter" "$WORK/recovered"
    await_voters 3
    [ "$(cluster_id)" != "$old" ] || fail "the recovered cluster has the old ID"
    say "There are three voters again."
    stop_writer unplanned
}
