# shellcheck shell=bash
# For scripts that run a class of raft-module's tests. Needs common.sh and ROOT.

readonly RAFT_MODULE=$ROOT/raft-module
readonly RAFT_LIBRARIES=$RAFT_MODULE/target/test-class-path

# Compiles the module if it changed.
build_raft_tests() {
    if [ -r "$RAFT_LIBRARIES" ] &&
        [ -z "$(find "$RAFT_MODULE/src" "$RAFT_MODULE/pom.xml" -newer "$RAFT_LIBRARIES" -name '*[ax][vm][al]' -print | sed -n 1p)" ]; then
        return 0
    fi
    echo "Building ..." >&2
    require_command mvn "Install Maven 3.8 or newer."
    (cd "$ROOT" && mvn -q -B -pl raft-module -am test-compile \
        org.apache.maven.plugins:maven-dependency-plugin:3.11.0:build-classpath -Dmdep.outputFile=target/test-class-path) ||
        fail "the build failed"
}

raft_class_path() {
    printf '%s' "$RAFT_MODULE/target/classes:$RAFT_MODULE/target/test-classes:$(cat "$RAFT_LIBRARIES")"
}
