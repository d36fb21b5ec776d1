spring:
  application:
    name: distsync-sample
  config:
    import: "optional:sync:"
  jackson:
    deserialization:
      accept-float-as-int: false
      # Otherwise, a misspelt field would be ignored and the intended field cleared.
      fail-on-unknown-properties: true
    mapper:
      allow-coercion-of-scalars: false
    factory:
      constraints:
        read:
          # A state is at most a few kilobytes.
          max-document-length: 65536
  data:
    redis:
      repositories:
        enabled: false
  # These two settings apply only in PostgreSQL mode. The other modes have no data source.
  datasource:
    hikari:
      connection-timeout: 5000
  sql:
    init:
      mode: always
  servlet:
    multipart:
      # The sample has no uploads. With multipart support, a malformed form would cause a server error.
      enabled: false

# To share the state between nodes, use --sync.mode=redis, which needs Redis (default: localhost:6379), or
# --sync.mode=kafka, which also needs Kafka (default: localhost:9092). The other modes never connect to Kafka.
# --sync.mode=jdbc needs a PostgreSQL database in --spring.datasource.url.
sync:
  mode: local
  prefix: "distsync-sample:"
  config:
    prefixes: banner
  cache:
    caches:
      products:
        # The sample's database has no transactions or replicas that could return an old row.
        settling-time: 0s
  jobs:
    # Ctrl-C interrupts the job at once, and another node repeats the run.
    stop-timeout: 0s

sample:
  report:
    period: 30s
    duration: 15s

logging:
  pattern:
    # Logs the trace id, span id and request id on every node that a request affects.
    correlation: "[%X{traceId:-}-%X{spanId:-}] [%X{request-id:-}] "
  level:
    # Kafka clients log all their settings at INFO and every failed connection attempt at WARN.
    # The library logs each outage once.
    org.apache.kafka.clients: error
    org.apache.kafka.common: warn

server:
  port: 8080
  shutdown: graceful
  tomcat:
    # Also limits how long a write waits for a client that does not read.
    connection-timeout: 10s

management:
  tracing:
    sampling:
      probability: 1.0
    baggage:
      remote-fields: request-id
      correlation:
        fields: request-id
      tag-fields: request-id
  metrics:
    tags:
      # The dashboard uses this tag to distinguish applications.
      application: ${spring.application.name}
  endpoints:
    web:
      exposure:
        # The sample has no login, so these endpoints only read, and hide all values. The profile "operator" opens them.
        include: health, info, metrics, prometheus, sync, syncconfig, syncadmin, syncbackup, syncconsole
  endpoint:
    health:
      show-components: always
      show-details: always
      probes:
        enabled: true
      group:
        readiness:
          include: readinessState, sync
  health:
    # The "sync" indicator checks the store in every mode. Spring Boot's Redis indicator would report DOWN in local mode,
    # because a Redis client is on the class path but no server is running.
    redis:
      enabled: false
