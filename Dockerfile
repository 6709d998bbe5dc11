# The image for nodes and kvctl. `docker build .` also builds the jar. To use an existing jar:
#
#   mvn -DskipTests package
#   docker build --build-arg BUILD_BASE=eclipse-temurin:25-jdk --build-arg JAR=kv-service/target/canvass-kv-service.jar .
#
# BUILD_BASE needs a shell and a JDK 25, and Maven where no JAR is given. JRE_BASE needs java on the PATH, and libstdc++.
ARG BUILD_BASE=maven:3.9-eclipse-temurin-25
ARG JRE_BASE=eclipse-temurin:25-jre

# The files that rarely change: the POMs, the protocols and the build's own steps.
FROM ${BUILD_BASE} AS skeleton
WORKDIR /src
COPY . .
RUN rm -rf client/src raft-module/src kv-store/src kv-node/src kvctl/src kv-service/src kv-service/target \
    distribution docker

FROM ${BUILD_BASE} AS build
ARG JAR=""
WORKDIR /src
# Building the skeleton downloads the libraries, into a layer that outlasts changes of the source. The classic builder
# has no cache mounts.
COPY --from=skeleton /src/ ./
RUN if [ -z "$JAR" ] && command -v mvn; then \
        mvn -B -Dmaven.test.skip -pl kv-service -am package && \
        rm -r client/target raft-module/target kv-store/target kv-node/target kvctl/target kv-service/target; \
    fi
COPY . .
# The checkout's files may be readable only by their owner.
RUN docker/unpack /build "$JAR" && docker/options /build/options /app && mkdir /build/data && \
    cp docker/kvctl docker/probe.options /build && chmod -R u=rwX,go=rX /build

# The most stable layers come first, so that an upgrade downloads little.
FROM ${JRE_BASE} AS node
COPY --from=build /build/native/ /app/native/
COPY --from=build /build/dependencies/ /app/
COPY --from=build /build/snapshot-dependencies/ /app/
COPY --from=build /build/application/ /app/
COPY --from=build /build/options/ /app/

# An AOT cache fits only one JVM and class path, so it is trained on the final base image. Training needs no network.
FROM node AS train
RUN ["java", "@/app/kvctl.options", \
    "-cp", "/app/canvass.jar", "io.canvass.kv.aot.Train", "/tmp/canvass.aot", "24", "@/app/jvm.options", "-Xmx512m"]
RUN ["java", "@/app/kvctl.options", "-cp", "/app/canvass.jar", "io.canvass.kv.aot.TrainKvctl", "/tmp/kvctl.aot", "@/app/kvctl.options"]
RUN ["java", "-cp", "/app/canvass.jar", "io.canvass.kv.tools.ToolJava", "/tmp/bin/tool-java"]

FROM node
COPY --from=train /tmp/canvass.aot /tmp/kvctl.aot /app/
COPY --from=train /tmp/bin/ /app/bin/
COPY --from=build /build/probe.options /app/
COPY --from=build /build/kvctl /usr/local/bin/
COPY --from=build /build/licenses/ /licenses/
# A new volume inherits the owner of its mount point.
COPY --from=build --chown=10001:10001 /build/data/ /data/

# The data lives in a subdirectory of the volume, because a restore needs a new directory and a volume's root is rarely empty.
# A tenth of the memory is left for kvctl and the health check. Without an arena limit, glibc holds on to much freed memory.
# The health check reads the node's port from PORTFILE. The JVM decodes arguments and encodes file names by the locale.
# The node listens on all addresses, so it needs authentication or KV_SECURITY_INSECURE=true (docs/operate/security.md).
ENV SERVER_ADDRESS=0.0.0.0 \
    KV_DATADIR=/data/node \
    KV_MEMORY_TOTAL=90% \
    PORTFILE=/tmp/canvass.port \
    LC_ALL=C.UTF-8 \
    MALLOC_ARENA_MAX=2
USER 10001:10001
WORKDIR /data
VOLUME /data
# The etcd API listens only with KV_ETCD_PORT=2379.
EXPOSE 8080 9080 2379
STOPSIGNAL SIGTERM
# Each check starts a JVM, so it is not asked often. While a node starts, engines from 25.0 on ask every 5 s (--start-interval).
HEALTHCHECK --interval=30s --timeout=20s --start-period=60s --retries=3 \
    CMD ["/app/bin/tool-java", "@/app/probe.options"]
ENTRYPOINT ["java", "@/app/jvm.options", "-XX:AOTCache=/app/canvass.aot", "-jar", "/app/canvass.jar"]

# These come last, because they change with each build.
ARG VERSION=unknown
ARG REVISION=unknown
ARG CREATED=unknown
LABEL org.opencontainers.image.title="Canvass" \
      org.opencontainers.image.description="A replicated key-value store whose elections do no harm." \
      org.opencontainers.image.licenses="Apache-2.0" \
      org.opencontainers.image.version="${VERSION}" \
      org.opencontainers.image.revision="${REVISION}" \
      org.opencontainers.image.created="${CREATED}"
