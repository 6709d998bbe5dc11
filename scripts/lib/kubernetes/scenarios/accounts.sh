# shellcheck shell=bash
# An application signs in with its service account. See Shop.java.

# The test's pod, with the lines that the manual adds to an application.
create_shop_pod() {
    sed -e "s|IMAGE|$IMAGE|" -e 's|name: client$|name: shop|' -e '/volumeMounts:/,$d' "$PARTS/client.yaml" >shop.yaml
    sed -n '/^spec:$/,/^```$/p' "$ROOT/$SIGN_IN" | sed '$d' >projected.yaml
    kubectl patch --local -f shop.yaml --patch-file projected.yaml -o yaml | k create -f -
    await_ready shop
    tar -C "$WORK" -c shop | k exec -i shop -- tar -C /tmp -x
}

shop_has() { tail -n 1 "$WORK/shop.log" | grep "^color=$1 held=true"; }
shop_values() { grep -o "$1=[0-9a-z]*" "$WORK/shop.log" | sort -u; }
is_refused() { ! with_token "$1" whoami; }

scenario_accounts() {
    local first stranger
    need_release
    retire_release
    bash -e -c "$(block "$SIGN_IN" Kubernetes)"
    await_voters 3
    kvctl put shop/config/color green
    create_shop_pod
    first=$(k exec shop -- cat /var/run/canvass/token)
    k exec shop -- java -XX:+UseSerialGC -XX:TieredStopAtLevel=1 -Xmx128m -cp '/tmp/shop:/tmp/shop/*' Shop \
        "--canvass.nodes=http://$SERVICE:8080" --spring.config.import=canvass:shop/config/ \
        --spring.main.web-application-type=none >"$WORK/shop.log" 2>&1 &
    await 180 "the application's configuration and lock" shop_has green
    say "The application has no secret: $(shop_has green)"

    stranger=$(kubectl create token default -n default --audience canvass)
    say "Another namespace's account, and the application's token for the API server:"
    is_refused "$stranger" >"$WORK/refusal" 2>&1
    quote "matches no identity" "$WORK/refusal"
    is_refused "$(k create token shop)" >"$WORK/refusal" 2>&1
    quote "is for the audience" "$WORK/refusal"

    # Kubernetes issues no token for less than ten minutes.
    sleep 570
    await 180 "the end of the first token" is_refused "$first" >"$WORK/refusal" 2>&1
    quote "expired at" "$WORK/refusal"
    kvctl put shop/config/color blue
    await 60 "the new configuration" shop_has blue
    same "the lock's states" held=true "$(shop_values held)"
    [ "$(shop_values jwt | wc -l)" -gt 1 ] || fail "the token was not renewed"
    say "After its first token has expired: $(shop_has blue)"
}
