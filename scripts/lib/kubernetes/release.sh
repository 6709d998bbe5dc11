# shellcheck shell=bash
# Installs, inspects and removes the release 'kv' in the namespace 'stores'.

readonly OWN_LABEL=canvass.io/test=true NODE_PODS=app.kubernetes.io/instance=kv,app.kubernetes.io/component=node
readonly SERVICE=kv-canvass.stores.svc.cluster.local POD_DOMAIN=kv-canvass-headless.stores.svc.cluster.local

k() { kubectl -n stores "$@"; }
kvctl() { k exec kv-canvass-0 -- kvctl "$@"; }
upgrade() { helm upgrade kv helm/canvass -n stores --reset-then-reuse-values "$@"; }
leader() { kvctl status --json | jq -er .leader.id; }
cluster_id() { kvctl status --json | jq -er .clusterId; }

# Changes if a pod is replaced or its container restarts.
pod_ids() {
    k get pods -l "$NODE_PODS" -o jsonpath='{range .items[*]}{.metadata.name} {.metadata.uid} {.status.containerStatuses[0].restartCount}{"\n"}{end}'
}

# Prints the pods whose line differs from an earlier output of pod_ids.
restarted_since() { pod_ids | { grep -vxF "$1" || true; } | cut -d ' ' -f 1 | paste -sd ' ' -; }

has_voters() {
    kvctl status --json | jq -e --argjson n "$1" \
        '.source.leads and .configuration.committed and .quorum.voters == $n and .quorum.reachable == $n and (.members | length) == $n'
}

await_voters() {
    k rollout status statefulset/kv-canvass --timeout=5m
    await 180 "$1 reachable voters" has_voters "$1"
}

has_new_pod() { k get pod "$1" --ignore-not-found -o jsonpath='{.metadata.uid}' | grep -qvF "$2"; }

# delete_pods GRACE_SECONDS POD...: returns once each has a successor. kubectl's own wait can mistake it for the old pod.
delete_pods() {
    local old pod
    old=$(pod_ids | cut -d ' ' -f 2)
    k delete pod "${@:2}" --grace-period="$1" --wait=false
    for pod in "${@:2}"; do await 300 "a new pod $pod" has_new_pod "$pod" "$old"; done
}

await_ready() {
    k wait "pod/$1" --for=condition=Ready --timeout=5m
}

require_own_namespace() {
    local others
    others=$(kubectl get namespaces -l "!${OWN_LABEL%=*}" --field-selector metadata.name=stores -o name)
    [ -z "$others" ] || fail "the namespace 'stores' exists, and this test did not create it. Use another cluster."
}

# The next scenario installs a new release.
retire_release() { rm -f "$WORK/healthy"; }

remove_release() {
    retire_release
    [ -n "$(kubectl get namespaces -l "$OWN_LABEL" --field-selector metadata.name=stores -o name)" ] || return 0
    k delete statefulsets,cronjobs,jobs --all --wait=false
    k delete pods --all --grace-period=1 --ignore-not-found --wait=false
    kubectl delete namespace stores --timeout=5m
}

# install_release FOLDER: with the chart in FOLDER/helm/canvass.
install_release() {
    remove_release
    (cd "$1" && guide Install) | tee "$WORK/installed"
    create_client
    touch "$WORK/healthy"
}

# Three healthy nodes without TLS for clients.
need_release() {
    if [ ! -e "$WORK/healthy" ] || ! helm status kv -n stores >/dev/null; then
        install_release .
    fi
}

describe_release() {
    local pod
    helm history kv -n stores || true
    k get statefulsets,pods,jobs,pvc -o wide
    k get events --sort-by=.lastTimestamp | tail -n 40
    for pod in $(k get pods -o name); do
        echo "--- $pod"
        k logs "$pod" --tail=60 || true
    done
}

# A CA, and one certificate for all pods.
create_certificates() {
    local tls=$WORK/tls new_key=(-newkey ec -pkeyopt ec_paramgen_curve:prime256v1 -nodes)
    mkdir -p "$tls"
    openssl req -x509 "${new_key[@]}" -keyout "$tls/ca.key" -out "$tls/ca.crt" -subj /CN=test-ca -days 365
    openssl req "${new_key[@]}" -keyout "$tls/tls.key" -subj /CN=kv-canvass |
        openssl x509 -req -CA "$tls/ca.crt" -CAkey "$tls/ca.key" -set_serial 1 -days 365 -out "$tls/tls.crt" -extfile <(
            echo "extendedKeyUsage=serverAuth,clientAuth"
            echo "subjectAltName=$(printf 'DNS:%s,' kv-canvass-{0,1,2}."$POD_DOMAIN" "$SERVICE")DNS:kv-canvass.stores.svc"
        )
    k create secret generic canvass-certificates --from-file="$tls/tls.crt" --from-file="$tls/tls.key" --from-file="$tls/ca.crt"
}
