# shellcheck shell=bash
# Creates and checks objects in Kubernetes.

readonly WIDGETS=/apis/example.test/v1/namespaces/default/widgets WIDGET_COUNT=300 PAGE_SIZE=70

define_widgets() {
    kubectl create -f - <<END
---
{ apiVersion: apiextensions.k8s.io/v1, kind: CustomResourceDefinition, metadata: { name: widgets.example.test },
  spec: { group: example.test, scope: Namespaced, names: { kind: Widget, plural: widgets }, versions: [{ name: v1,
  served: true, storage: true, schema: { openAPIV3Schema: { type: object, x-kubernetes-preserve-unknown-fields: true } } }] } }
END
    kubectl wait --for condition=Established crd/widgets.example.test
}

create_objects() {
    local n
    define_widgets
    kubectl create -f - <<END
---
{ apiVersion: apps/v1, kind: Deployment, metadata: { name: web }, spec: { replicas: 2, selector: { matchLabels: { app: web } },
  template: { metadata: { labels: { app: web } }, spec: { automountServiceAccountToken: false, terminationGracePeriodSeconds: 0,
  containers: [{ name: web, image: "busybox:local", imagePullPolicy: Never }] } } } }
END
    for n in $(seq "$WIDGET_COUNT"); do widget "w$n"; done | kubectl create --validate=false -f - >/dev/null
    head -c 1048576 /dev/urandom >largest
    kubectl create configmap largest --from-file largest
    kubectl rollout status deployment/web --timeout 180s
}

# widget NAME [TEXT]
widget() { printf '{"apiVersion":"example.test/v1","kind":"Widget","metadata":{"name":"%s"},"text":"%s"}\n' "$1" "${2:-}"; }

# roll_out VERSION: new pods must run with the new value.
roll_out() {
    await 60 "the change of the deployment" kubectl set env deployment/web "VERSION=$1"
    kubectl rollout status deployment/web --timeout 180s
    await 60 "pods of version $1" prints "$1" kubectl exec deployment/web -- sh -c "echo \$VERSION"
}

# A widget is created after each page. Later pages must not show it, nor count it.
check_pages() {
    local page next="" seen=0 n=0
    : >names
    while :; do
        page=$(kubectl get --raw "$WIDGETS?limit=$PAGE_SIZE&continue=$next")
        jq -r '.items[].metadata.name' <<<"$page" >>names
        seen=$(wc -l <names)
        same "remainingItemCount after $seen" $((WIDGET_COUNT - seen)) "$(jq '.metadata.remainingItemCount // 0' <<<"$page")"
        next=$(jq -r '.metadata.continue // ""' <<<"$page")
        [ -n "$next" ] || break
        n=$((n + 1))
        widget "x$n" | kubectl create --validate=false -f -
    done
    diff <(seq -f w%g "$WIDGET_COUNT" | LC_ALL=C sort) names
    seq -f x%g "$n" | xargs kubectl delete widget
    say "$seen custom objects were listed in $((n + 1)) pages, each with the exact remainingItemCount."
}

check_sizes() {
    kubectl get configmap largest -o 'jsonpath={.binaryData.largest}' | base64 -d | cmp - largest
    widget huge "$(head -c 1700000 /dev/zero | tr '\0' a)" >huge.json
    ! kubectl create --validate=false -f huge.json 2>refusal || fail "an object of 1.7 MB was stored"
    say "A ConfigMap of 1 MiB is stored. An object of 1.7 MB is refused:"
    quote "request is too large" refusal
}

# Each list must show the write before it. Other resources are written too, so a cache needs progress to catch up.
check_consistent_lists() {
    local n
    for n in 1 2 3 4 5; do
        kubectl annotate --overwrite widget w1 "round=$n"
        kubectl annotate --overwrite namespace default "round=$n-$SECONDS"
        same "the annotation" "$n" "$(kubectl get --raw "$WIDGETS" | jq -r '.items[0].metadata.annotations.round')"
    done
}

api_curl() {
    curl --noproxy '*' -fsS --cacert "$HOME/etc/apiserver.crt" -H "Authorization: Bearer $(cut -d, -f1 "$HOME/etc/tokens")" \
        "https://10.244.0.1:6443$1" "${@:2}"
}

# Creates ConfigMaps and lists pods until the file 'stop' exists. Prints one line for each request.
write_and_list() {
    local n=0
    until [ -e stop ]; do
        n=$((n + 1))
        if api_curl /api/v1/namespaces/kube-public/configmaps -m 30 -o /dev/null --json "{\"metadata\":{\"name\":\"c$n\"}}"; then
            echo "created c$n"
        else
            echo "failed c$n"
        fi
        if api_curl /api/v1/pods -m 30 -o /dev/null; then echo listed; else echo unlisted; fi
        sleep 0.2
    done
}
