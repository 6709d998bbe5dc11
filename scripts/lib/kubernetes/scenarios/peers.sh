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

# The worst case: all pods have restarted on the expired certificate, so none can reach another.
expire_certificate() {
    local pod new_key=(-newkey ec -pkeyopt ec_paramgen_curve:prime256v1 -nodes)
    openssl req -x509 "${new_key[@]}" -keyout ca.key -out ca.crt -subj /CN=expired-ca -days 1
    openssl req "${new_key[@]}" -keyout tls.key -subj /CN=expired |
        openssl x509 -req -CA ca.crt -CAkey ca.key -set_serial 1 -days 0 -out tls.crt \
            -extfile <(echo "subjectAltName=$(seq -s , -f DNS:kv-canvass-%g 0 2)")
    k create secret generic kv-canvass-peers --from-file={ca.crt,tls.crt,tls.key} --dry-run=client -o json |
        k patch secret kv-canvass-peers --patch-file /dev/stdin
    delete_pods 30 kv-canvass-{0,1,2}
    for pod in kv-canvass-{0,1,2}; do await 180 "the expiry in the log of $pod" logs_expiry "$pod"; done
}

logs_expiry() { k logs "$1" | grep -F "The peer certificate expired"; }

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
    local secret before
    need_release
    secret=$(peer_secret)
    same "the certificate's end" 9999-12-31T23:59:59Z \
        "$(ask_pod kv-canvass-0 /v1/certificates | jq -r .peer.certificate.notAfter)"
    check_peer_ports_closed
    check_stranger_cannot_join
    start_writer
    upgrade --set podAnnotations.changed=peers
    await_voters 3
    same "the Secret after an upgrade" "$secret" "$(peer_secret)"
    say "An upgrade replaced all pods, and kept the certificate."
    check_renewal
    stop_writer planned
    expire_certificate
    before=$(pod_ids)
    check_renewal
    same "restarted pods" "" "$(restarted_since "$before")"
    say "The same commands replaced an expired certificate, and restarted no pod."
}

scenario_peer_tls() {
    INSTALL_OPTIONS="$SHORT_PAUSES --set tls.peerMode=insecure --set serviceAccount.create=false" install_release .
    retire_release
    start_writer
    refused "roll out tls.peerMode=accept, then dial, then require" upgrade --set tls.peerMode=require
    refused "from off to chart:require" sync_chart 10001
    guide "Turn it on between running nodes"
    check_peer_ports_closed
    same "the accounts and roles" serviceaccount/default "$(k get serviceaccounts,roles,rolebindings -o name)"
    stop_writer planned
}

# Helm's hooks are ordinary resources here, which start together with the nodes.
apply_template() {
    # shellcheck disable=SC2086 # several options
    helm template kv helm/canvass -n stores --skip-tests --set "image.repository=${IMAGE%:*}" $SHORT_PAUSES \
        --set resources.requests.cpu=100m --set auth.adminToken.existingSecret=canvass-admin "$@" | k apply -f -
}

# apply_tokens NAMES
apply_tokens() {
    declare_tokens "$1"
    apply_template -f tokens.json
    k wait jobs -l app.kubernetes.io/component=access --for=condition=Complete --timeout=3m
}

scenario_template() {
    local secret before
    remove_release
    block "$GUIDE" Install | grep '^kubectl create' | adapt | bash -e
    declare_tokens web
    apply_template -f tokens.json
    await_voters 3
    check_peer_ports_closed
    secret=$(peer_secret) before=$(pod_ids)
    apply_tokens web
    apply_tokens "contractor web"
    check_tokens "contractor web" "After a change"
    k delete job kv-canvass-peers --timeout=2m
    apply_tokens web
    check_tokens web "After its revert"
    k wait job/kv-canvass-peers --for=condition=Complete --timeout=3m
    same "the Secret" "$secret" "$(peer_secret)"
    same "restarted pods" "" "$(restarted_since "$before")"
    say "Three more applies, one of which ran the Job again, kept the certificate and restarted no pod."
}
