# shellcheck shell=bash
# The part `libraries` of .ci/run. Source this file after .ci/steps.sh.

# Prints the classes in the column "Test" of internals.md. Those of tests/e2e need clusters, and are left to the tiers.
library_test_classes() {
    local name
    for name in PinnedVersionsTest $(awk -F'|' '/^\|/ { print $5 }' docs/design/internals.md | tr -c 'A-Za-z0-9' '\n' |
        grep -vx Test | sort -u); do
        [ -n "$(git ls-files "tests/e2e/*/$name.java")" ] || echo "$name"
    done
}

# This also builds the server's jar.
library_tests() {
    local classes name
    classes=$(library_test_classes)
    verify --fail-at-end -pl kv-service,spring-boot-starter -am -Dmaven.test.redirectTestOutputToFile \
        "-Dtest=$(grep -v 'IT$' <<<"$classes" | paste -sd, -)" -Dsurefire.failIfNoSpecifiedTests=false \
        "-Dit.test=$(grep 'IT$' <<<"$classes" | paste -sd, -)" -Dfailsafe.failIfNoSpecifiedTests=false
    for name in $classes; do
        [ -n "$(reports_since "$TIER_BEGUN" -name "*.$name.xml")" ] ||
            fail "docs/design/internals.md names the test $name, which did not run"
    done
}
