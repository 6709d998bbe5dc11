# shellcheck shell=bash
# The scenarios on a cluster from bin/cluster, without TLS and tokens.

readonly ENDPOINTS=127.0.0.1:2379,127.0.0.1:2380,127.0.0.1:2381

cluster() { "$ROOT/bin/cluster" --dir "$WORK/cluster" "$@"; }
ctl() { etcdctl --endpoints "$ENDPOINTS" --command-timeout 30s "$@"; }

# Kills the leader, runs a command while it is down, and starts it again.
without_leader() {
    local leader
    leader=$(cluster status | awk '$4 == "LEADER" { print substr($1, 4) }')
    cluster kill "$leader"
    "$@"
    cluster start "$leader"
}

# The output of the commands must be that of the page. bin/cluster's own is left out.
scenario_etcdctl() {
    local session
    session=$(block "$PAGE" etcdctl 1)
    sed -n 's/^\$ //p' <<<"$session" | sed "s|^bin/cluster .*|'$ROOT'/& --dir cluster >\&2|" >session.sh
    bash -e -o pipefail session.sh >printed
    diff <(grep -v '^\$ ' <<<"$session") <(grep . printed)
    ctl endpoint health --cluster
    same "members" "kv-1 kv-2 kv-3" "$(ctl member list -w json | jq -r '[.members[].name] | sort | join(" ")')"
    say "$(wc -l <session.sh) commands print what the manual shows."
}

scenario_perf() {
    local status=0
    cluster up --etcd-port 2379
    ctl check perf >printed 2>&1 || status=$?
    tr '\r' '\n' <printed | grep -E '^(PASS|FAIL|Slowest|Stddev)' >&3
    return "$status"
}

# follows PROGRAM CHANGE: the function CHANGE makes the change with a number, and waits until the program shows it.
follows() {
    local n
    "$2" 1
    for n in 2 4 6; do
        without_leader "$2" "$n"
        "$2" $((n + 1))
    done
    say "$1 followed 7 changes, 3 of them right after a leader was killed."
}

address_of_web() { dig @127.0.0.1 -p 5353 +short +time=2 +tries=1 web.example.test; }

change_address() {
    await 60 "a write" ctl put /skydns/test/example/web "{\"host\":\"192.0.2.$1\"}"
    await 60 "address $1" prints "192.0.2.$1" address_of_web
}

scenario_coredns() {
    local lease
    cluster up --etcd-port 2379
    cat >Corefile <<END
example.test:5353 {
    bind 127.0.0.1
    errors
    etcd {
        endpoint http://${ENDPOINTS//,/ http://}
    }
}
END
    coredns -conf Corefile >coredns.log 2>&1 &
    follows "$(coredns -version | sed -n 1p)" change_address

    lease=$(ctl lease grant 10 | cut -d' ' -f2)
    ctl put /skydns/test/example/web '{"host":"192.0.2.99"}' --lease "$lease"
    prints 192.0.2.99 address_of_web
    await 60 "the end of the record" name_is_unknown
    say "A record ended with its lease."
}

name_is_unknown() { [[ $(dig @127.0.0.1 -p 5353 web.example.test) == *NXDOMAIN* ]]; }

status_through_traefik() { curl -s -m 5 -o /dev/null -w '%{http_code}' -H "Host: $1.example.test" http://127.0.0.1:8000/ping; }

change_route() {
    await 60 "a write" ctl put traefik/http/routers/web/rule "Host(\`v$1.example.test\`)"
    await 60 "route $1" prints 200 status_through_traefik "v$1"
    prints 404 status_through_traefik "v$(($1 - 1))"
}

scenario_traefik() {
    cluster up --etcd-port 2379
    ctl put traefik/http/routers/web/service ping@internal
    traefik --global.checknewversion=false --global.sendanonymoususage=false --entrypoints.web.address=127.0.0.1:8000 \
        --ping.manualrouting --ping.entrypoint=web --providers.providersthrottleduration=100ms \
        --providers.etcd.endpoints="$ENDPOINTS" >traefik.log 2>&1 &
    follows "Traefik $(traefik version | awk '$1 == "Version:" { print $2 }')" change_route

    ctl del traefik/http/routers/web/rule
    await 60 "the end of the route" prints 404 status_through_traefik v7
    say "A deleted rule ended its route."
}
