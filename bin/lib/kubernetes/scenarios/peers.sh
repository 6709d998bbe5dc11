# shellcheck shell=bash
# The certificate that the chart creates for TLS between nodes.

peer_secret() { k get secret kv-canvass-peers -o json | jq -c '[.metadata.uid, .data]' | sha256sum; }

# ask_pod POD PATH
ask_pod() {
    curl -fsS -m 10 -H @- "http://$(k get pod "$1" -o jsonpath='{.status.podIP}'):8080$2" \
        <<<"Authorization: Bearer $(admin_token)"
}

check_peer_ports_closed() {
    local pod
    for pod in kv-canvass-{0,1,2}; do
        same "the peer port of $pod" closed "$(ask_pod "$pod" /actuator/health/cluster/security | jq -r .details.peerPort)"
    done
    say "Each node requires TLS of its peers."
}

plain_refusals() {
    ask_pod kv-canvass-0 /actuator/prometheus | awk '/^kv_peer_refusals_total.*plain_connection/ { print int($2) }'
}

has_refused_more_than() { [ "$(plain_refusals)" -gt "$1" ]; }

# The client's pod runs an ordinary node, which has the list of voters and no certificate.
check_stranger_cannot_join() {
    local voters before node
    voters=$(k get configmap kv-canvass -o jsonpath='{.data.voters}') before=$(plain_refusals)
    # shellcheck disable=SC2016 # the pod's shell expands it
    k exec client -- sh -c 'exec timeout 40 java -Xmx256m -jar /app/canvass.jar --kv.peer.advertise="$(hostname -i):9080" "$@"' node \
        --kv.node.id=stranger --kv.data-dir=/tmp/stranger --kv.security.insecure=true "--kv.cluster.voters=$voters" \
        >"$WORK/stranger" 2>&1 &
    node=$!
    await 40 "a refusal of the stranger" has_refused_more_than "$before"
    wait "$node" || true
    cat "$WORK/stranger"
    has_voters 3
    say "A pod without the certificate tried to join for 40 s, and the cluster still has three members."
    k logs kv-canvass-0 >"$WORK/refusal"
    quote "is plaintext" "$WORK/refusal"
}

check_renewal() {
    local pod hash
    guide "Between nodes"
    await_voters 3
    hash=$(openssl x509 -in new.crt -outform DER | sha256sum | cut -c1-64)
    for pod in kv-canvass-{0,1,2}; do
        same "the certificate that $pod has and trusts" "$hash $hash" \
            "$(ask_pod "$pod" /v1/certificates | jq -r '[.peer | .certificate, .trusted[] | .sha256] | join(" ")')"
    done
    say "All nodes have a new certificate, and trust no other."
}

scenario_peers() {
    local secret
    need_release
    secret=$(peer_secret)
    check_peer_ports_closed
    check_stranger_cannot_join
    start_writer
    upgrade --set podAnnotations.changed=peers
    await_voters 3
    same "the Secret after an upgrade" "$secret" "$(peer_secret)"
    say "An upgrade replaced all pods, and kept the certificate."
    check_renewal
    stop_writer planned
}

# Helm's hooks are ordinary resources here, which start together with the nodes.
apply_template() {
    # shellcheck disable=SC2086 # several options
    helm template kv helm/canvass -n stores --skip-tests --set "image.repository=${IMAGE%:*}" $SHORT_PAUSES \
        --set resources.requests.cpu=100m --set auth.adminToken.existingSecret=canvass-admin | k apply -f -
}

scenario_template() {
    local secret before
    remove_release
    block "$GUIDE" Install | grep '^kubectl create' | adapt | bash -e
    apply_template
    await_voters 3
    check_peer_ports_closed
    secret=$(peer_secret) before=$(pod_ids)
    apply_template
    k delete job kv-canvass-peers --timeout=2m
    apply_template
    k wait job/kv-canvass-peers --for=condition=Complete --timeout=3m
    same "the Secret" "$secret" "$(peer_secret)"
    same "restarted pods" "" "$(restarted_since "$before")"
    say "Two more applies, one of which ran the Job again, kept the certificate and restarted no pod."
}
