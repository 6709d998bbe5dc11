# shellcheck shell=bash
# An API server on loopback, without the rest of Kubernetes. So only the scenario changes its objects.

readonly API=https://127.0.0.1:6443

# start_lone_apiserver FLAG...: the flags name the store.
start_lone_apiserver() {
    if [ ! -e api-token ]; then
        openssl rand -hex 16 >api-token
        echo "$(cat api-token),admin,admin,system:masters" >api-users
        openssl genrsa -out accounts.key 2048
    fi
    kube-apiserver "$@" --bind-address 127.0.0.1 --advertise-address 127.0.0.1 --endpoint-reconciler-type none --cert-dir api \
        --service-cluster-ip-range 10.96.0.0/16 --token-auth-file api-users --authorization-mode RBAC \
        --service-account-key-file accounts.key --service-account-signing-key-file accounts.key \
        --service-account-issuer "$API" >>apiserver.log 2>&1 &
    echo $! >apiserver.pid
    await 180 "the API server" api /readyz -f -o /dev/null
    kubectl config set-cluster local --server "$API" --certificate-authority api/apiserver.crt
    kubectl config set-credentials admin --token "$(cat api-token)"
    kubectl config set-context local --cluster local --user admin
    kubectl config use-context local
}

start_lone_apiserver_on_canvass() {
    # shellcheck disable=SC2046 # one flag on each line
    start_lone_apiserver $(block "$PAGE" Kubernetes 2 | sed "s|/etc/kubernetes/pki/canvass|$WORK|")
}

# stop_process SIGNAL PID_FILE
stop_process() {
    kill "-$1" "$(cat "$2")"
    await 60 "the end of $2" test ! -e "/proc/$(cat "$2")"
}

# api PATH [CURL_OPTION]...
api() { curl --no-progress-meter --cacert api/apiserver.crt -H "Authorization: Bearer $(cat api-token)" "$API$1" "${@:2}"; }

# create_many RESOURCE COUNT BYTES AT_ONCE: creates Secrets or ConfigMaps with random data. Each request is sent once, and must succeed.
create_many() {
    local field=binaryData
    [ "$1" != secrets ] || field=data
    printf '{"metadata":{"generateName":"o-"},"%s":{"random":"%s"}}' "$field" "$(head -c "$3" /dev/urandom | base64 -w0)" >"$1.json"
    rm -rf "$1.responses"
    # Each response has its own file, because curl mixes the chunks of parallel responses in one.
    api "/api/v1/namespaces/default/$1?fieldManager=m[1-$2]" --parallel --parallel-max "$4" -m 120 --json "@$1.json" \
        -H 'Accept: application/json;as=PartialObjectMetadata;g=meta.k8s.io;v=v1' \
        --create-dirs -o "$1.responses/#1"
    grep -rh '"message"' "$1.responses" | sort | uniq -c || true
    same "created $1" "$2" "$(grep -rl '"uid"' "$1.responses" | wc -l)"
}
