# Tomcat options that have no Spring property are set in io.canvass.kv.server.tomcat.TomcatSettings.
server:
  # Listening on other addresses requires authentication or kv.security.insecure (docs/operate/security.md).
  address: 127.0.0.1
  # On Kubernetes, Boot would trust X-Forwarded-For from any private address. Rate limits and audits need the real one.
  forward-headers-strategy: none
  # A key of 1024 bytes may be 3072 characters of percent-encoding, and If-Match may list revisions.
  max-http-request-header-size: 16KB
  tomcat:
    # An idle connection costs a file descriptor and no thread or buffer. The node lowers this limit to fit (docs/operate/sizing.md).
    max-connections: 12000
    # Linux's default maximum. A client whose connection does not fit waits a second or more before it tries again.
    accept-count: 4096
    # The number of request buffers (about 45 KB each) kept for reuse. A node with a small heap keeps fewer.
    processor-cache: 512
    # The longest pause while a request is being received.
    connection-timeout: 20s
    keep-alive-timeout: 60s
    # Long-lived connections are preferred, so their requests are not limited.
    max-keep-alive-requests: -1
    # How much of a rejected request's body Tomcat reads to keep the connection open.
    max-swallow-size: 2MB
spring:
  config:
    # The configuration files that the main class found next to the jar.
    import: "${canvass.beside-jar:}"
  lifecycle:
    # Time for requests to finish at shutdown. It must exceed kv.request.timeout.
    timeout-per-shutdown-phase: 20s
  threads:
    virtual:
      enabled: true
  mvc:
    # Otherwise Spring would parse a PUT from `curl -d` as a form, and an empty value would be stored.
    formcontent:
      filter:
        enabled: false
    hiddenmethod:
      filter:
        enabled: false
  servlet:
    # Bodies are bytes.
    encoding:
      enabled: false
    multipart:
      enabled: false
  web:
    resources:
      # No static files: an unknown path is 404 at once.
      add-mappings: false

# Health, probes and metrics (docs/operate/monitoring.md). Only the probes need no token, so they show no details.
management:
  # OTLP trace export is off by default (docs/operate/monitoring.md).
  tracing:
    export:
      enabled: false
  opentelemetry:
    resource-attributes:
      "[service.name]": canvass
      "[service.instance.id]": "${kv.node.id:kv-1}"
  metrics:
    observations:
      # Keeps the released metric http_server_requests_active_seconds.
      include-active-long-task-timer: true
    distribution:
      # The buckets of the other latency histograms, from 1 ms on.
      slo:
        http.server.requests: 1ms,2500us,5ms,10ms,25ms,50ms,100ms,250ms,500ms,1s,2500ms,5s,10s
        kv.etcd.requests: 1ms,2500us,5ms,10ms,25ms,50ms,100ms,250ms,500ms,1s,2500ms,5s,10s
  endpoints:
    web:
      exposure:
        include: health,info,prometheus,raft
  health:
    # The groups below need these two, also if Boot's probes or its default indicators are turned off.
    livenessstate:
      enabled: true
    readinessstate:
      enabled: true
  endpoint:
    health:
      show-details: always
      group:
        cluster:
          include: raft,storage,security
          show-details: always
        liveness:
          include: livenessState,raftLoop
          additional-path: "server:/livez"
          show-components: never
          show-details: never
        readiness:
          include: readinessState,raftReady
          additional-path: "server:/readyz"
          show-components: never
          show-details: never

# Canvass logs at info level, and libraries at warn level.
logging:
  # Used for JSON logs: logging.structured.format.console=ecs (docs/operate/monitoring.md).
  structured:
    ecs:
      service:
        name: canvass
        # kv-1 is the default of kv.node.id.
        node-name: "${kv.node.id:kv-1}"
    json:
      rename:
        # Renames the audit log's field, because ECS defines event as an object.
        event: event.action
  pattern:
    # Lines logged during a request show its ID in brackets.
    console: "%d{yyyy-MM-dd'T'HH:mm:ss.SSSXXX} %-5level %logger{0}%replace( [%X{http.request.id}]){' \\[\\]', ''}: %msg%n%wEx"
  group:
    # The documented logger name for following a forwarded write.
    "[io.canvass.kv.cluster]": >-
      io.canvass.kv.node.replication, io.canvass.kv.node.maintenance.state, io.canvass.kv.node.lease
  level:
    root: warn
    io.canvass: info
    # The audit log of changes and denied requests (docs/operate/security.md).
    canvass.audit: info
    # Its warning duplicates the startup failure report.
    org.springframework.boot.web.server.servlet.context.AnnotationConfigServletWebServerApplicationContext: error
    # Any client could flood the log by requesting unknown paths.
    org.springframework.web.servlet.PageNotFound: error
    # Any client could flood the log with malformed Accept headers.
    org.springframework.boot.webmvc.autoconfigure.WelcomePageHandlerMapping: error
    # Any client could flood the log with unknown HTTP/2 settings.
    org.apache.coyote.http2: error
    # Invalid frames on the peer port are rejected and counted, and need no stack trace.
    io.grpc.netty.shaded: error
    # The same holds for the etcd port.
    io.netty: error
