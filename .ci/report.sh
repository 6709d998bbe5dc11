# shellcheck shell=bash
# Reads the test reports that Maven has written since a file was touched. Source this file in the repository's root.

minutes() { printf '%d min %02d s' $(($1 / 60)) $(($1 % 60)); }

# reports_since FILE [ACTION OF FIND]...
reports_since() { find . -path '*/target/*-reports/TEST-*.xml' -newer "$@"; }

# Prints the seconds, the number of tests, the number of skipped tests and the name of each class.
test_classes() {
    # shellcheck disable=SC2016 # The program is awk's.
    reports_since "$1" -exec awk '
        function attribute(name) {
            match($0, " " name "=\"[^\"]*")
            return substr($0, RSTART + length(name) + 3, RLENGTH - length(name) - 3)
        }
        /<testsuite / { print attribute("time"), attribute("tests"), attribute("skipped"), attribute("name"); nextfile }' {} +
}

skipped_tests() { test_classes "$1" | awk '$3 > 0 { print "SKIPPED: " $3 " of " $2 " tests in " $4 }'; }

summarize_tests() {
    test_classes "$1" | sort -rn | awk '
        { tests += $2 }
        NR <= 15 { slowest = slowest sprintf("%7.1f s  %s\n", $1, $4) }
        END { printf "%d tests in %d classes. The slowest:\n%s", tests, NR, slowest }'
    skipped_tests "$1"
}

# Prints the classes above the gate's ceiling, except those in the column "In the gate" of testing.md.
# A suite reports the time of its classes again, but no tests.
slow_tests() {
    local promised
    promised=$(sed -n '/^## Guarantees/,/^## /p' docs/design/testing.md | awk -F'|' '/^\|/ { printf "%s", $3 }')
    test_classes "$1" | PROMISED=$promised awk '
        { class = $4; sub(/[$].*/, "", class); seconds[class] += $1; tests[class] += $2 }
        END {
            for (class in seconds) {
                name = class
                sub(/.*[.]/, "", name)
                if (seconds[class] > 15 && tests[class] > 0 && !index(ENVIRON["PROMISED"], "`" name "`"))
                    printf "SLOW: %.1f s in %s. Shorten it to 15 s, or tag it full.\n", seconds[class], class
            }
        }' | sort -rn -k 2
}
