# HTTP. The API itself is io.canvass.kv.api; what has no property is in its server.TomcatSettings.
server:
  # Beyond this machine only with authentication, or where the operator says so: kv.security (docs/security.md).
  address: 127.0.0.1
  # On Kubernetes, Boot would believe X-Forwarded-For of anyone in a private network: limits and the audit go by that address.
  forward-headers-strategy: none
  # A key of 1024 bytes may be 3072 characters of percent-encoding, and If-Match may list revisions.
  max-http-request-header-size: 16KB
  tomcat:
    # An idle connection costs a file descriptor and some buffers, not a thread.
    max-connections: 10000
    accept-count: 1024
    # Requests under way at once whose buffers, about 60 KB each, are kept to be used again. With Tomcat's 200, each one
    # beyond makes and throws away its own.
    processor-cache: 512
    # The time for a request's headers, and the longest pause within a body.
    connection-timeout: 20s
    keep-alive-timeout: 60s
    # A client that speaks for hours on one connection is what we hope for.
    max-keep-alive-requests: -1
    # After a refusal, so much of the body is still read to keep the connection; beyond, it is closed.
    max-swallow-size: 2MB
spring:
  config:
    # The files beside the jar, where the main class found them.
    import: "${canvass.beside-jar:}"
  lifecycle:
    # For the requests under way when this node stops: longer than one may take (kv.request.timeout).
    timeout-per-shutdown-phase: 20s
  threads:
    virtual:
      enabled: true
  mvc:
    # Otherwise a PUT by `curl -d` is taken for a form, and an empty value is stored (KV-API.md, section 9).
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

# Health, probes, metrics: OPERATIONS.md, sections 1 to 3. What a group shows is public; all else keeps Boot's default.
management:
  # Traces, by OTLP: docs/monitoring.md.
  tracing:
    export:
      enabled: false
  opentelemetry:
    resource-attributes:
      "[service.name]": canvass
      "[service.instance.id]": "${kv.node.id:kv-1}"
  metrics:
    distribution:
      # Requests by route, as our other histograms.
      slo:
        http.server.requests: 1ms,2500us,5ms,10ms,25ms,50ms,100ms,250ms,500ms,1s,2500ms,5s,10s
  endpoints:
    web:
      exposure:
        include: health,info,prometheus,raft
  endpoint:
    health:
      show-details: when-authorized
      group:
        cluster:
          include: raft,storage,security
          show-details: always
        liveness:
          include: livenessState,raftLoop
          additional-path: "server:/livez"
        readiness:
          include: readinessState,raftReady
          additional-path: "server:/readyz"

# The description of the API, /v3/api-docs: openapi.yaml as it is, without what could be guessed from Java signatures.
springdoc:
  api-docs:
    version: openapi_3_1
  paths-to-match: /none
  override-with-generic-response: false
  # It would take away what only a description mentions.
  remove-broken-reference-definitions: false
  enable-default-api-docs: true

# Logs: our own lines, and the warnings of everybody else.
logging:
  # For whoever asks for JSON: logging.structured.format.console=ecs (docs/monitoring.md).
  structured:
    ecs:
      service:
        name: canvass
        # As kv.node.id is by default.
        node-name: "${kv.node.id:kv-1}"
    json:
      rename:
        # Of the audit; event alone is an object there.
        event: event.action
  pattern:
    # The id of a request in brackets, on the lines of one.
    console: "%d{yyyy-MM-dd'T'HH:mm:ss.SSSXXX} %-5level %logger{0}%replace( [%X{http.request.id}]){' \\[\\]', ''}: %msg%n%wEx"
  group:
    # The documented logger name for following a forwarded write.
    "[io.canvass.kv.cluster]": io.canvass.kv.replica, io.canvass.kv.upkeep, io.canvass.kv.lease
  level:
    root: warn
    io.canvass: info
    # Who changed what, and who was refused what (docs/security.md).
    canvass.audit: info
    # Says what the failure report says, before it and at greater length.
    org.springframework.boot.web.server.servlet.context.AnnotationConfigServletWebServerApplicationContext: error
    # That the description of the API is served is meant so.
    org.springdoc.core.events.SpringDocAppInitializer: error
    # springdoc warns that it cannot copy the API description, and then serves the original, which is correct.
    org.springdoc.core.utils.SpringDocUtils: error
    # Anyone can ask for paths that are not there, as often as they like.
    org.springframework.web.servlet.PageNotFound: error
    # Anyone can send an Accept header that cannot be read.
    org.springframework.boot.webmvc.autoconfigure.WelcomePageHandlerMapping: error
    # Oversized and broken frames at the peer port are counted and refused; no stack trace for each.
    io.grpc.netty.shaded: error
