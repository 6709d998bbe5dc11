# shellcheck shell=bash
# Builds the images as archives in $DIR/images, under the name that the manual installs.

readonly REPOSITORY=registry.example.net/canvass

# build_image SOURCE JAR NAME: JAR is relative to SOURCE.
build_image() {
    docker build --build-arg "BUILD_BASE=${CANVASS_BUILD_BASE:-eclipse-temurin:25-jdk}" --build-arg "JAR=$2" \
        --build-arg "JRE_BASE=${CANVASS_JRE_BASE:-eclipse-temurin:25-jre}" -t "$3" "$1" >"$DIR/images/build.log" 2>&1 ||
        fail "the image could not be built: $(tail -n 30 "$DIR/images/build.log")"
}

# save_image NAME FILE: leaves no tag behind.
save_image() {
    docker save -o "$2.part" "$1"
    mv "$2.part" "$2"
    docker image rm "$1" >/dev/null
}

current_image() {
    local name=$REPOSITORY:$VERSION jar=kv-service/target/canvass-kv-service.jar
    if [ -n "${CANVASS_IMAGE:-}" ]; then
        if [ "$CANVASS_IMAGE" = "$name" ]; then
            docker save -o "$DIR/images/current.tar" "$name"
            return
        fi
        docker tag "$CANVASS_IMAGE" "$name"
    else
        if [ ! -r "$ROOT/$jar" ]; then
            require_command mvn "Install Maven 3.8 or newer."
            # The other tiers run the checks of the source.
            (cd "$ROOT" && mvn -q -B -DskipTests -Dspotless.check.skip '-P!checked-java' -pl kv-service -am package) ||
                fail "the build of the jar failed"
        fi
        build_image "$ROOT" "$jar" "$name"
    fi
    save_image "$name" "$DIR/images/current.tar"
}

# Unpacks the released chart and Dockerfile. The release gets a version of its own, so that an upgrade changes the image.
released_source() {
    local source=$WORK/released
    # The last run may have unpacked another release.
    rm -rf "$source"
    mkdir -p "$source"
    # Without .dockerignore, which would hide the jar. Each release's Dockerfile needs other folders.
    git -C "$ROOT" archive "$RELEASED" . ':!.dockerignore' ':!*/src/*' | tar -x -C "$source" ||
        fail "commit $RELEASED is not in this repository. In a shallow clone, run 'git fetch --unshallow'."
    sed -i.orig "s/^appVersion: .*/appVersion: $RELEASED_VERSION/" "$source/helm/canvass/Chart.yaml"
}

released_image() {
    local name=$REPOSITORY:$RELEASED_VERSION jar
    if [ -n "${CANVASS_RELEASED_IMAGE:-}" ]; then
        docker tag "$CANVASS_RELEASED_IMAGE" "$name"
    else
        jar=$("$ROOT/bin/lib/released-jar" "$RELEASED")
        cp "$jar" "$WORK/released/canvass-kv-service.jar"
        build_image "$WORK/released" canvass-kv-service.jar "$name"
    fi
    save_image "$name" "$DIR/images/released.tar"
}
