# shellcheck shell=bash
# Scenarios that begin with an installation of their own.

scenario_install() {
    install_release .
    say "$(grep -A 1 -m 1 '^CLUSTER ' "$WORK/installed")"
    start_writer
    stop_writer planned
}

images() { k get pods -l "$NODE_PODS" -o jsonpath='{.items[*].spec.containers[0].image}'; }

# upgrade_with_tokens TOKENS OPTION...: TOKENS are the names of those to declare.
upgrade_with_tokens() {
    declare_tokens "$1"
    apply_access -f tokens.json "${@:2}"
    await_voters 3
}

scenario_upgrade() {
    local before released revision
    INSTALL_OPTIONS="" install_release "$WORK/released"
    released=$(images)
    say "Installed ${released%% *}."
    start_writer
    (cd "$WORK/released" && upgrade_with_tokens "web leaked")
    before=$(pod_ids) revision=$(helm history kv -n stores -o json | jq -e 'last | .revision')
    (cd "$WORK/released" && refused "is still a member" upgrade --set replicas=1)
    same "pods replaced by the refused change" "" "$(restarted_since "$before")"

    upgrade_with_tokens "web trial" --set config.kv.raft.protocol-version=15 --set once.canary=1
    same "the canary's images" "${released% *} $IMAGE" "$(images)"
    check_tokens "trial web" "With one upgraded pod"
    helm rollback kv "$revision" -n stores --wait --wait-for-jobs --timeout=10m
    await_voters 3
    same "the images after the rollback" "$released" "$(images)"
    check_tokens "leaked web" "After a rollback to the released chart"

    guide Upgrade
    await_voters 3
    same "replaced pods" "kv-canvass-0 kv-canvass-1 kv-canvass-2" "$(restarted_since "$before")"
    same "the pods' images" "$IMAGE $IMAGE $IMAGE" "$(images)"
    check_peer_ports_closed
    upgrade_with_tokens web
    check_tokens web "After the upgrade"
    same "the token's file" helm:chart "$(ask_pod kv-canvass-0 /v1/auth/tokens/web | jq -r '.declaredBy | join(" ")')"
    helm test kv -n stores
    say "Upgraded to $IMAGE."
    stop_writer planned
    retire_release
}

# check_management_port PORT: asks each pod at the port that a ServiceMonitor would find.
check_management_port() {
    local pod
    same "the headless Service's port" "$1" "$(k get endpointslices -l kubernetes.io/service-name=kv-canvass-headless \
        -o json | jq '[.items[].ports[]? | select(.name == "management").port] | unique[]')"
    for pod in kv-canvass-{0,1,2}; do
        k exec client -- java -cp /app/canvass.jar io.canvass.kv.tools.Probe \
            "http://$pod.$POD_DOMAIN:$1/actuator/health/readiness"
    done
    say "Each pod answers Spring Boot's readiness probe on port $1, without a token."
}

scenario_management() {
    local before
    INSTALL_OPTIONS="$SHORT_PAUSES --set config.management.server.port=8081" install_release .
    retire_release
    check_management_port 8081
    before=$(pod_ids)
    start_writer
    cat >management.yaml <<END
config: {management: {server: {port: 8082}}}
memory: {heapPercent: 35}
extraEnv: [{name: JAVA_TOOL_OPTIONS, value: -Duser.timezone=UTC}]
extraInitContainers:
  - {name: agent, image: "$IMAGE", command: [touch, /tmp/agent], volumeMounts: [{name: tmp, mountPath: /tmp}]}
END
    upgrade -f management.yaml
    await_voters 3
    same "replaced pods" "kv-canvass-0 kv-canvass-1 kv-canvass-2" "$(restarted_since "$before")"
    say "The preflight passed, and the upgrade replaced all pods."
    check_management_port 8082
    k exec kv-canvass-0 -- test -e /tmp/agent
    same "the JVM's options" "-XX:MaxRAMPercentage=35 -Duser.timezone=UTC" \
        "$(k exec kv-canvass-0 -- printenv JAVA_TOOL_OPTIONS)"
    stop_writer planned
}

# bind_role ROLE: Helm runs with these rights in the namespace, and no others.
bind_role() {
    k create rolebinding "operator-$1" --clusterrole="$1" --user=operator
    export HELM_KUBEASUSER=operator
}

scenario_helm3() {
    local before
    if [ -z "$HELM3" ]; then
        say "SKIPPED: set CANVASS_HELM3."
        return 0
    fi
    PATH=$(dirname "$HELM3"):$PATH
    [[ $(helm version --short) == v3.* ]] || fail "$HELM3 is not Helm 3"
    install_release .
    retire_release
    helm test kv -n stores --logs
    say "With Helm $(helm version --short), 'helm test --logs' passed twice."
    before=$(pod_ids)
    start_writer
    bind_role edit
    guide "To a volume"
    say "With the namespace's role 'edit', an upgrade with backups and --wait succeeded."
    refused "is still a member" upgrade --set replicas=1
    break_middle_pod
    bind_role admin
    upgrade --set-json 'extraEnv=[]'
    check_corrected "$before"
    stop_writer planned
    helm uninstall kv -n stores --wait
    say "The namespace's role 'admin' made the correction, and uninstalled the release."
}

election_log() { k logs kv-canvass-0 | grep ElectionJournal; }

# Reads the log, because kvctl would use up the node's share of the CPU.
keeps_leader_for() {
    local before
    before=$(election_log) || return 1
    tail -n 1 <<<"$before" | grep -qE '(the leader of|leads) epoch [0-9]+\.( There was no leader .*)?$' || return 1
    sleep "$1"
    [ "$before" = "$(election_log)" ]
}

scenario_slow_start() {
    local begun=$SECONDS
    INSTALL_OPTIONS="--set resources.limits.cpu=100m" install_release .
    retire_release
    say "With a limit of 100m, the installation took $((SECONDS - begun)) s."
    await 120 "a leader that stays for 30 s" keeps_leader_for 30
    same "restarts" "0 0 0" "$(k get pods -l "$NODE_PODS" -o jsonpath='{.items[*].status.containerStatuses[0].restartCount}')"
    say "The leader of $(election_log | grep -oE 'epoch [0-9]+' | tail -n 1) stays, and no node was restarted."
}
