# Three nodes on one machine, for evaluation and tests: `docker compose up` (2.13 or later, or `docker-compose` 1.29).
# They listen on ports 8081 to 8083. The first run builds the image, which takes a few minutes. See
# docs/getting-started.md.
#
#   docker compose --profile monitoring up     Prometheus on port 9090, Grafana on port 3000
#   docker compose --profile chaos up chaos    pauses, disconnects and kills nodes; see docker/chaos --help
#   docker compose -f docker-compose.yml -f docker/etcd.yml up     the etcd API on ports 2379 to 2381
#
# Variables, from the environment or a .env file: CANVASS_IMAGE (use this image instead of building one), CANVASS_JAR
# and CANVASS_BUILD_BASE (see the Dockerfile), CANVASS_MEMORY (per node), CANVASS_ELECTION_TIMEOUT (raise it on a busy
# machine), CANVASS_BIND (the address to publish the ports on).

x-node: &node
  image: ${CANVASS_IMAGE:-canvass:local}
  restart: unless-stopped
  # Time to transfer leadership and finish requests. Killing a node earlier loses no data, but delays clients.
  stop_grace_period: 60s
  # Shared by the heap, the state and the log. See docs/operate/sizing.md.
  mem_limit: ${CANVASS_MEMORY:-1g}
  read_only: true
  tmpfs:
    - /tmp:size=32m,mode=1777
  cap_drop: [ALL]
  security_opt: ["no-new-privileges:true"]
  # `podman build` drops the image's check.
  healthcheck:
    test: exec /app/bin/tool-java @/app/probe.options
    interval: 30s
    timeout: 20s
    start_period: 60s
    retries: 3
  logging:
    # Set explicitly, because the engine's default driver may reject these options.
    driver: json-file
    options: {max-size: 10m, max-file: "3"}

x-environment: &environment
  KV_CLUSTER_VOTERS: "kv-1@kv-1:9080=http://kv-1:8080,kv-2@kv-2:9080=http://kv-2:8080,kv-3@kv-3:9080=http://kv-3:8080"
  KV_RAFT_ELECTIONTIMEOUT: ${CANVASS_ELECTION_TIMEOUT:-1s}
  # Anyone who can reach the ports has full access, so by default they are published only on loopback. The image
  # listens on all interfaces, which a node without authentication and TLS allows only with this setting.
  KV_SECURITY_INSECURE: "true"

services:
  kv-1:
    <<: *node
    # Only this service builds the image, because concurrent builds of one tag can fail.
    build:
      context: .
      args:
        BUILD_BASE: ${CANVASS_BUILD_BASE:-maven:3.9-eclipse-temurin-25}
        JRE_BASE: ${CANVASS_JRE_BASE:-eclipse-temurin:25-jre}
        JAR: ${CANVASS_JAR:-}
    environment:
      <<: *environment
      KV_NODE_ID: kv-1
    ports: ["${CANVASS_BIND:-127.0.0.1}:8081:8080"]
    volumes: ["kv-1:/data"]

  kv-2:
    <<: *node
    environment:
      <<: *environment
      KV_NODE_ID: kv-2
    ports: ["${CANVASS_BIND:-127.0.0.1}:8082:8080"]
    volumes: ["kv-2:/data"]

  kv-3:
    <<: *node
    environment:
      <<: *environment
      KV_NODE_ID: kv-3
    ports: ["${CANVASS_BIND:-127.0.0.1}:8083:8080"]
    volumes: ["kv-3:/data"]

  prometheus:
    profiles: [monitoring]
    image: prom/prometheus:v3.5.0
    ports: ["${CANVASS_BIND:-127.0.0.1}:9090:9090"]
    volumes:
      - ./docker/monitoring/prometheus.yml:/etc/prometheus/prometheus.yml:ro
      - ./monitoring:/etc/prometheus/rules:ro

  # Anonymous users can view the dashboards. Sign in as admin to edit them.
  grafana:
    profiles: [monitoring]
    image: grafana/grafana:12.2.0
    environment:
      GF_AUTH_ANONYMOUS_ENABLED: "true"
      GF_SECURITY_ADMIN_PASSWORD: ${GRAFANA_PASSWORD:-admin}
      GF_ANALYTICS_REPORTING_ENABLED: "false"
      GF_DASHBOARDS_DEFAULT_HOME_DASHBOARD_PATH: /var/lib/grafana/dashboards/dashboard.json
    ports: ["${CANVASS_BIND:-127.0.0.1}:3000:3000"]
    volumes:
      - ./docker/monitoring/grafana/datasource.yml:/etc/grafana/provisioning/datasources/canvass.yml:ro
      - ./docker/monitoring/grafana/dashboards.yml:/etc/grafana/provisioning/dashboards/canvass.yml:ro
      - ./monitoring/dashboard.json:/var/lib/grafana/dashboards/dashboard.json:ro

  # Access to the Docker socket is root access to the host. Use this only on a disposable machine.
  chaos:
    profiles: [chaos]
    image: docker:28-cli
    entrypoint: ["sh", "/chaos"]
    command: ["--rounds", "${CHAOS_ROUNDS:-10}"]
    network_mode: none
    volumes:
      - ./docker/chaos:/chaos:ro
      - /var/run/docker.sock:/var/run/docker.sock

volumes:
  kv-1:
  kv-2:
  kv-3:
