# shellcheck shell=bash
# The chart without a Helm release. Argo CD and OpenShift do not run here, so these functions take their steps.

# render USER OPTION...: prints a JSON array. Each pod gets the user and the disk group, as on OpenShift.
render() {
    # shellcheck disable=SC2086 # several options
    helm template kv helm/canvass -n stores --kube-version "$(kubectl version -o json | jq -r .serverVersion.gitVersion)" \
        --api-versions security.openshift.io/v1 --set "image.repository=${IMAGE%:*}" --set resources.requests.cpu=100m \
        --set auth.adminToken.existingSecret=canvass-admin $SHORT_PAUSES "${@:2}" |
        k create --dry-run=client -o json -f - |
        jq -s --argjson id "$1" '(.. | select(.runAsNonRoot? == true)) |= {runAsUser: $id, fsGroup: $id} + .'
}

has_ended() { k get "$1" -o json | jq -e '.status | .succeeded // .failed'; }

run_hook() {
    local name
    k delete -f - --ignore-not-found --timeout=2m <<<"$1" && name=$(k create -f - -o name <<<"$1") || return
    [[ $name == job* ]] || return 0
    await 180 "the end of $name" has_ended "$name"
    k logs "$name"
    [ "$(k get "$name" -o jsonpath='{.status.succeeded}')" = 1 ]
}

apply_resources() { jq '.[] | select(.metadata.annotations["helm.sh/hook"] == null)' rendered.json | k apply -f -; }

# sync_chart USER OPTION...: Argo CD runs the hooks of both an installation and an upgrade in every sync.
sync_chart() {
    local hook
    render "$@" >rendered.json || return
    while read -r hook; do
        run_hook "$hook" </dev/null || return
    done < <(jq -c 'map(select(.metadata.annotations["helm.sh/hook"] // "" | test("pre-(install|upgrade)")))
        | sort_by(.metadata.annotations["helm.sh/hook-weight"] | tonumber)[]' rendered.json)
    apply_resources
}

nodes_spec() { k get statefulset kv-canvass -o jsonpath='{.spec}'; }

scenario_gitops() {
    local before spec user=1000680000
    remove_release
    block "$GUIDE" Install | grep '^kubectl create' | adapt | bash -e
    sync_chart 10001 --set preflight.enabled=false
    await_voters 3
    create_client
    start_writer
    sync_chart "$user"
    await_voters 3
    same "the user and group" "$user 0" "$(k exec kv-canvass-0 -- sh -c 'id -u; id -g' | paste -sd ' ' -)"
    say "The nodes run as user $user, with the disks of user 10001."
    before=$(pod_ids) spec=$(nodes_spec)
    refused "is still a member" sync_chart "$user" --set preflight.enabled=false --set replicas=1
    same "the checked replicas" 3 "$(k get configmap kv-canvass-checked -o jsonpath='{.data.replicas}')"
    WITHOUT_HELM=yes runbook "Heal a damaged state" 2 | tee "$WORK/healed"
    quote "was moved to" "$WORK/healed"
    same "the StatefulSet after the repair" "$spec" "$(nodes_spec)"
    sync_chart "$user" --set preflight.enabled=false
    await_voters 3
    same "restarted pods" kv-canvass-1 "$(restarted_since "$before")"
    say "A repair without Helm and the next sync have restarted no other pod."
    stop_writer planned
}
