# shellcheck shell=bash
# Builds the artifacts of scripts/release from SOURCE into STAGE.

readonly JAR=kv-service/target/canvass-kv-service.jar
readonly JAR_SBOM=kv-service/target/classes/META-INF/sbom/application.cdx.json

build_artifacts() {
    ARCHIVE=canvass-$VERSION-linux-$(uname -m).tar.gz CHART=canvass-$VERSION.tgz
    echo "Building the jars ..."
    build_jars
    build_archive
    [ -z "$WITH_IMAGE" ] || build_image
    complete_sboms
    cp -R "$SOURCE/helm/canvass" "$WORK/chart"
    describe_chart "$WORK/chart"
    pack "$WORK/chart" --prefix=canvass/ | gzip -n >"$STAGE/$CHART"
}

# The libraries stay a folder, because their bundle must contain their signatures.
build_jars() {
    local repository=$STAGE/maven
    # Deploy to a folder, not to the user's local repository or a remote one.
    (cd "$SOURCE" && mvn -q -B -Prelease -Dmaven.test.skip -Dmaven.install.skip \
        "-DaltDeploymentRepository=release::file://$repository" \
        -pl bom,kv-service,test-support,spring-boot-starter -am deploy)
    cp "$SOURCE/$JAR" "$STAGE/canvass-kv-service-$VERSION.jar"
    cp "$SOURCE/$JAR_SBOM" "$STAGE/canvass-kv-service-$VERSION.cdx.json"
    # The metadata has the time of the build, and a fixed version resolves without it. The jar of tests is empty.
    find "$repository" \( -name 'maven-metadata.xml*' -o -name '*-tests.jar*' \) -delete
}

build_archive() {
    CANVASS_JAR=$SOURCE/$JAR "$SOURCE/bin/archive" "$STAGE" >/dev/null
    tar -xzf "$STAGE/$ARCHIVE" -C "$WORK"
    write_sbom "dir:$WORK/canvass" "${ARCHIVE%.tar.gz}"
}

build_image() {
    local name
    name=canvass-image-$VERSION-linux-$(uname -m)
    echo "Building the image ..."
    docker build --quiet --build-arg "BUILD_BASE=${CANVASS_BUILD_BASE:-eclipse-temurin:25-jdk}" \
        --build-arg "JRE_BASE=${CANVASS_JRE_BASE:-eclipse-temurin:25-jre}" \
        --build-arg "JAR=$JAR" --build-arg "VERSION=$VERSION" --build-arg "REVISION=$COMMIT" \
        --build-arg "CREATED=$(git -C "$SOURCE" log -1 --format=%cd --date=format-local:%Y-%m-%dT%H:%M:%SZ)" \
        --label "org.opencontainers.image.url=$URL" --label "org.opencontainers.image.source=$SCM" \
        --tag "$IMAGE:$VERSION" "$SOURCE" >/dev/null
    docker save "$IMAGE:$VERSION" >"$STAGE/$name.tar"
    write_sbom "docker-archive:$STAGE/$name.tar" "$name"
    gzip -n -1 "$STAGE/$name.tar"
}

# write_sbom SOURCE NAME: unlike the jar's SBOM, it has the Java runtime and the base image's packages.
write_sbom() {
    SYFT_CHECK_FOR_APP_UPDATE=false SYFT_FILE_METADATA_SELECTION=none syft scan --quiet "$1" \
        --source-name canvass --source-version "$VERSION" --output "cyclonedx-json=$STAGE/$2.cdx.json"
}

# Prints the version of the Netty in gRPC's jar.
netty_version() (
    local jar=$JAVA_HOME/bin/jar grpc versions=META-INF/io.grpc.netty.shaded.io.netty.versions.properties
    cd "$WORK" &&
        grpc=$("$jar" --list --file "$SOURCE/$JAR" | grep /grpc-netty-shaded-) &&
        "$jar" --extract --file "$SOURCE/$JAR" "$grpc" &&
        "$jar" --extract --file "$grpc" "$versions" &&
        sed -n 's/^netty-common\.version=//p' "$versions" | grep .
)

complete_sboms() {
    local file netty
    netty=$(netty_version) || fail "gRPC's jar does not name its version of Netty, which the SBOMs need"
    for file in "$STAGE"/*.cdx.json; do
        edit "$file" jq --slurpfile jar "$SOURCE/$JAR_SBOM" --arg netty "$netty" \
            --from-file "$SOURCE/scripts/lib/release/embedded-libraries.jq"
    done
}
