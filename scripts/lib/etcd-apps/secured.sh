# shellcheck shell=bash
# The cluster of docs/operate/secure-cluster.md with the etcd port, on 127.0.0.11 to 127.0.0.13.

admin_curl() { curl -fsS -m 20 --cacert ca.crt -H "Authorization: Bearer $(cat admin-token)" "$@"; }
is_ready() { curl -fs -m 5 -o /dev/null --cacert ca.crt "https://kv-$1.example.net:8443/readyz"; }

# start_secured_cluster [SETTING]...
start_secured_cluster() {
    local n
    "$ROOT/bin/kvctl" init --dir . kv-{1,2,3}.example.net
    cp admin/{ca.crt,ca.key,admin-token} .
    "$ROOT/bin/cluster" command --dir none >command.txt
    printf '%s\n' "$@" --spring.config.additional-location=file:etcd.yaml | grep . >>command.txt
    for n in 1 2 3; do
        echo "127.0.0.1$n kv-$n.example.net" >>/etc/hosts
        block "$PAGE" "Turn it on" 1 >"kv-$n/etcd.yaml"
    done
    for n in 1 2 3; do launch "$n"; done
    for n in 1 2 3; do await 180 "kv-$n" is_ready "$n"; done
}

launch() (
    mapfile -t words <command.txt
    cd "kv-$1" || exit
    "${words[@]}" "--server.address=127.0.0.1$1" "--kv.peer.host=127.0.0.1$1" >>log 2>&1 &
    echo $! >pid
)

# Kills the leader, and starts it again when the others have a new one.
kill_leader() {
    local n
    n=$(admin_curl https://kv-1.example.net:8443/v1/cluster | jq -er '.leader.id | ltrimstr("kv-")')
    echo "$(date +%T) Killing kv-$n"
    kill -KILL "$(cat "kv-$n/pid")"
    await 60 "a new leader" admin_curl -o /dev/null "https://kv-$((n % 3 + 1)).example.net:8443/v1/kv?prefix=none/"
    launch "$n"
    await 180 "kv-$n" is_ready "$n"
}

require_no_error_in_logs() {
    ! grep -E '^\S+ +ERROR ' kv-?/log || fail "a node logged an error"
}
