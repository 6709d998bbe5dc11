# shellcheck shell=bash
# Writes through the Service during a scenario, and checks the acknowledged writes afterwards. See Client.java.
# $WORK/writes is the output of the current writer, and $WORK/acknowledged lists the keys that the release must have.

SCHEME=http

client() { k exec -i client -- java -XX:+UseSerialGC -XX:TieredStopAtLevel=1 -Xmx128m -cp /client Client "$@"; }
admin_token() { k get secret canvass-admin -o go-template='{{ .data.token | base64decode }}'; }
give_client_token() { k exec -i client -- sh -c 'cat > /tmp/token'; }

create_client() {
    local token
    create_certificates
    k create configmap client --from-file="$WORK/client" --from-file="$WORK/tls/ca.crt"
    token=$(admin_token)
    start_client "$token"
    : >"$WORK/acknowledged"
}

# start_client TOKEN
start_client() {
    sed "s|IMAGE|$IMAGE|" "$PARTS/client.yaml" | k create -f -
    k wait pod/client --for=condition=Ready --timeout=5m
    give_client_token <<<"$1"
}

# The host remembers a connection to a lost pod for minutes, and sends a new one from the same address and port there too.
change_client_address() {
    local token
    token=$(k exec client -- cat /tmp/token)
    k delete pod client
    start_client "$token"
}

written_keys() { awk '$1 == "ok" && NF == 3 { print $2 }' "$WORK/writes"; }
has_written_more_than() { [ "$(written_keys | wc -l)" -gt "$1" ]; }
await_writes() { await 120 "more acknowledged writes" has_written_more_than $(($(written_keys | wc -l) + 5)); }

# start_writer [SCHEME]
start_writer() {
    k exec client -- rm -f /tmp/stop
    : >"$WORK/writes"
    client write "${1:-$SCHEME}" "$SERVICE" "test/$(openssl rand -hex 4)/" >>"$WORK/writes" &
    WRITER=$!
    await_writes
}

# stop_writer planned|unplanned: a planned operation may fail no write.
stop_writer() {
    local failed
    await_writes
    k exec client -- touch /tmp/stop
    wait "$WRITER"
    written_keys >>"$WORK/acknowledged"
    failed=$(grep -c '^failed ' "$WORK/writes") || true
    say "$(awk -v failed="$failed" '$1 == "ok" { n++; if ($3 > most) most = $3 }
        END { printf "%d writes acknowledged, the slowest in %d ms; %d failed.", n, most, failed }' "$WORK/writes")"
    check_acknowledged
    grep -m 10 '^failed ' "$WORK/writes" || true
    [ "$failed" -gt 0 ] || return 0
    [ "$1" = unplanned ] || fail "$failed writes failed during a planned operation"
    change_client_address
}

check_acknowledged() {
    local pod hosts=()
    for pod in $(k get pods -l "$NODE_PODS" -o jsonpath='{.items[*].metadata.name}'); do hosts+=("$pod.$POD_DOMAIN"); done
    [ ${#hosts[@]} -ge 3 ] || fail "there are only ${#hosts[@]} pods"
    client check "$SCHEME" "${hosts[@]}" <"$WORK/acknowledged" || fail "an acknowledged write is lost, or a node did not answer"
    say "Each of the ${#hosts[@]} nodes has all $(grep -c . "$WORK/acknowledged") acknowledged writes."
}
