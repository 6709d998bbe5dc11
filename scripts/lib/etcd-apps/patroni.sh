# shellcheck shell=bash
# Two Patroni members on the secured cluster, with rights to their prefix only. The first has the manual's token. The
# second has a client certificate, and finds the nodes in the member list.

readonly PATRONI=/run/patroni PATRONI_TTL=20

start_member() {
    local n=$1 programs=(/usr/lib/postgresql/*/bin)
    {
        block "$PAGE" Patroni 2 | sed "s|/etc/patroni|$PATRONI|; s|TOKEN|$(cat patroni-token)|" | if [ "$n" = 1 ]; then
            cat
        else
            sed -E '/username|password|use_proxies/d; s/(hosts: [^,]*).*/\1/'
            printf '  %s\n' "cert: $PATRONI/pg2.crt" "key: $PATRONI/pg2.key"
        fi
        cat <<END
name: pg$n
watchdog: {mode: "off"}
restapi: {listen: "127.0.0.1:800$n", connect_address: "127.0.0.1:800$n"}
bootstrap:
  dcs: {ttl: $PATRONI_TTL, loop_wait: 2, retry_timeout: 9}
  initdb: [no-sync, {auth: trust}]
postgresql:
  listen: 127.0.0.1:543$n
  connect_address: 127.0.0.1:543$n
  data_dir: $PATRONI/pg$n
  bin_dir: ${programs[-1]}
  pgpass: $PATRONI/pgpass$n
  parameters: {unix_socket_directories: $PATRONI}
  authentication: {superuser: {username: postgres}, replication: {username: replicator, password: replicator}}
END
    } >"$PATRONI/pg$n.yaml"
    (
        env -C "$PATRONI" "HOME=$PATRONI" setpriv --reuid postgres --regid postgres --init-groups patroni "pg$n.yaml" >>"pg$n.log" 2>&1 &
        echo $! >"pg$n.pid"
    )
}

sql() { psql -h 127.0.0.1 -p "543$1" -U postgres -Atc "$2"; }
has_role() { curl -fs -m 5 -o /dev/null "http://127.0.0.1:800$1/$2"; }

scenario_patroni() {
    local begun
    start_secured_cluster
    recipe Patroni 1
    install -d -o postgres "$PATRONI"
    openssl req -x509 -newkey ec -pkeyopt ec_paramgen_curve:P-256 -nodes -subj /CN=pg2 -CA ca.crt -CAkey ca.key \
        -addext basicConstraints=CA:false -keyout pg2.key -out pg2.crt
    admin_curl -X PUT https://kv-1.example.net:8443/v1/auth/certificates/pg2 --json '{"certificate":"subject:CN=pg2","roles":["patroni"]}'
    install -o postgres -m 600 ca.crt pg2.crt pg2.key "$PATRONI"
    start_member 1
    await 120 "the primary" has_role 1 primary
    start_member 2
    await 120 "the replica" has_role 2 replica
    sql 1 "create table kept as select 42 as answer"
    await 60 "the row on the replica" prints 42 sql 2 "table kept"

    for _ in 1 2 3; do kill_leader; done
    # If the lease were no longer renewed, it would end within this time.
    sleep $((PATRONI_TTL + 2))
    has_role 1 primary
    ! grep -iE 'demot|promot' pg?.log || fail "a member changed its role"
    say "$(patroni --version): the primary stayed while 3 leaders of Canvass were killed."

    begun=$SECONDS
    kill -KILL "$(cat pg1.pid)" "$(head -n 1 "$PATRONI/pg1/postmaster.pid")"
    await 120 "the failover" has_role 2 primary
    say "The primary was killed. The replica took over after $((SECONDS - begun)) s, with a TTL of $PATRONI_TTL s."
    await 60 "a write on the new primary" sql 2 "update kept set answer = answer + 1"
    same "the leader key on /v1" pg2 "$(admin_curl "https://kv-2.example.net:8443/v1/kv64/$(printf /service/demo/leader | base64 | tr -d =)")"

    start_member 1
    await 120 "the old primary as a replica" prints 43 sql 1 "table kept"
    await 60 "the replica" has_role 1 replica
    await 60 "a switchover" switch_over
    await 120 "the first primary" has_role 1 primary
    say "The old primary returned as a replica, and a switchover made it the primary again."
    require_no_error_in_logs
}

switch_over() {
    patronictl -c "$PATRONI/pg1.yaml" switchover --force --candidate pg1 >switchover.txt
    cat switchover.txt
    grep -q Successfully switchover.txt
}
