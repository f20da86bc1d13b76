# A monitored three-node broker group on one machine:  docker compose up -d --build
#
#   NameServers  127.0.0.1:9876;127.0.0.1:9877
#   gRPC         127.0.0.1:8081;127.0.0.1:8091;127.0.0.1:8101
#   console      http://127.0.0.1:8080   (user admin; password: docker compose exec console cat /tmp/console-password)
#   Grafana      http://127.0.0.1:3000
#   Prometheus   http://127.0.0.1:9090
#
# Containers on the network triadmq_default use namesrv-0:9876;namesrv-1:9876, or broker-n0:8081 for gRPC.
# The servers need no credentials while their ports are published on loopback. For clients on other machines, set TRIAD_HOST to
# this machine's address and TRIAD_BIND to 0.0.0.0, and add compose.secure.yaml; see docs/operate/containers.md#docker.
#
# This file needs Compose 2 or newer. The brokers listen on 10911, 10921 and 10931, and create a topic at its first use. On any other
# TRIAD_BIND than loopback, the servers refuse to start without credentials, unless TRIAD_ALLOW_ANONYMOUS is true. TRIAD_BROKER_HEAP sets
# each broker's heap, and TRIAD_CONSOLE_ADMIN_PASSWORD the console's password.
name: triadmq

x-triadmq: &triadmq
  image: triadmq:0.9.0
  # No registry has this image; the service namesrv-0 builds it.
  pull_policy: never
  init: true
  restart: unless-stopped
  logging:
    driver: local

# A server without credentials starts only if its ports are published on loopback, or with TRIAD_ALLOW_ANONYMOUS=true.
# Neither variable turns off any security that a server's settings ask for.
x-access: &access
  TRIAD_PUBLISHED_ON: ${TRIAD_BIND:-127.0.0.1}
  TRIAD_ALLOW_ANONYMOUS: ${TRIAD_ALLOW_ANONYMOUS:-false}

x-namesrv: &namesrv
  <<: *triadmq
  command: [namesrv]
  environment:
    <<: *access
    MAX_POSSIBLE_HEAP: 128m
    # The published port. Its clients get the brokers' external addresses.
    TRIAD_CONF_externalListenPort: "19876"
    TRIAD_CONF_metricsExporterType: PROM
  healthcheck:
    test: [CMD, triad-probe, "9876"]
    interval: 5s
    timeout: 5s
    start_period: 60s

x-broker-environment: &broker-environment
  <<: *access
  NAMESRV_ADDR: namesrv-0:9876;namesrv-1:9876
  MAX_POSSIBLE_HEAP: ${TRIAD_BROKER_HEAP:-512m}
  # Clients outside connect to this address and the published ports. Containers use the service names.
  TRIAD_CONF_externalAddress: ${TRIAD_HOST:-127.0.0.1}
  TRIAD_CONF_brokerName: broker-a
  TRIAD_CONF_dLegerPeers: n0-broker-n0:10912;n1-broker-n1:10922;n2-broker-n2:10932
  TRIAD_CONF_mappedFileSizeCommitLog: "134217728"
  TRIAD_CONF_metricsExporterType: PROM

x-broker: &broker
  <<: *triadmq
  command: [broker]
  depends_on: [namesrv-0, namesrv-1]
  # To restart one broker without failed sends:  docker compose exec broker-n0 triad node prepare-stop && docker compose restart broker-n0
  # A broker may take 50 s to close its store.
  stop_grace_period: 60s
  healthcheck:
    test: [CMD, triad-probe, "5557", /readyz]
    interval: 5s
    timeout: 5s
    start_period: 120s

services:
  namesrv-0:
    <<: *namesrv
    build:
      context: ../..
      dockerfile: deploy/docker/Dockerfile
    ports:
      - ${TRIAD_BIND:-127.0.0.1}:9876:19876

  namesrv-1:
    <<: *namesrv
    depends_on: [namesrv-0]
    ports:
      - ${TRIAD_BIND:-127.0.0.1}:9877:19876

  broker-n0:
    <<: *broker
    environment:
      <<: *broker-environment
      TRIAD_ADVERTISED_ADDR: broker-n0
      TRIAD_CONF_dLegerSelfId: n0
      TRIAD_CONF_listenPort: "10911"
      TRIAD_CONF_grpcPort: "8081"
    ports:
      - ${TRIAD_BIND:-127.0.0.1}:10909:10909
      - ${TRIAD_BIND:-127.0.0.1}:10911:10911
      - ${TRIAD_BIND:-127.0.0.1}:8081:8081
    volumes:
      - store-n0:/home/rocketmq/store
      - logs-n0:/home/rocketmq/logs

  broker-n1:
    <<: *broker
    environment:
      <<: *broker-environment
      TRIAD_ADVERTISED_ADDR: broker-n1
      TRIAD_CONF_dLegerSelfId: n1
      TRIAD_CONF_listenPort: "10921"
      TRIAD_CONF_grpcPort: "8091"
    ports:
      - ${TRIAD_BIND:-127.0.0.1}:10919:10919
      - ${TRIAD_BIND:-127.0.0.1}:10921:10921
      - ${TRIAD_BIND:-127.0.0.1}:8091:8091
    volumes:
      - store-n1:/home/rocketmq/store
      - logs-n1:/home/rocketmq/logs

  broker-n2:
    <<: *broker
    environment:
      <<: *broker-environment
      TRIAD_ADVERTISED_ADDR: broker-n2
      TRIAD_CONF_dLegerSelfId: n2
      TRIAD_CONF_listenPort: "10931"
      TRIAD_CONF_grpcPort: "8101"
    ports:
      - ${TRIAD_BIND:-127.0.0.1}:10929:10929
      - ${TRIAD_BIND:-127.0.0.1}:10931:10931
      - ${TRIAD_BIND:-127.0.0.1}:8101:8101
    volumes:
      - store-n2:/home/rocketmq/store
      - logs-n2:/home/rocketmq/logs

  console:
    <<: *triadmq
    command: [console]
    depends_on: [namesrv-0, namesrv-1]
    environment:
      NAMESRV_ADDR: namesrv-0:9876;namesrv-1:9876
      TRIAD_CONSOLE_ADMIN_PASSWORD: ${TRIAD_CONSOLE_ADMIN_PASSWORD:-}
    ports:
      - 127.0.0.1:8080:8080
    healthcheck:
      test: [CMD, triad-probe, "8080", /healthz]
      interval: 5s
      timeout: 5s
      start_period: 60s

  prometheus:
    image: prom/prometheus:v3.5.0
    restart: unless-stopped
    ports:
      - 127.0.0.1:9090:9090
    volumes:
      - ./prometheus.yml:/etc/prometheus/prometheus.yml:ro
      - ../monitoring/alerts.yml:/etc/prometheus/alerts.yml:ro
      - prometheus:/prometheus

  grafana:
    image: grafana/grafana:12.1.0
    restart: unless-stopped
    depends_on: [prometheus]
    environment:
      # Read-only without an account, so no default password exists.
      GF_AUTH_ANONYMOUS_ENABLED: "true"
      GF_AUTH_ANONYMOUS_ORG_ROLE: Viewer
      GF_AUTH_DISABLE_LOGIN_FORM: "true"
      GF_SECURITY_DISABLE_INITIAL_ADMIN_CREATION: "true"
      GF_DASHBOARDS_DEFAULT_HOME_DASHBOARD_PATH: /etc/grafana/dashboards/triadmq.json
    ports:
      - 127.0.0.1:3000:3000
    volumes:
      - ./grafana/datasources.yml:/etc/grafana/provisioning/datasources/triadmq.yml:ro
      - ./grafana/dashboards.yml:/etc/grafana/provisioning/dashboards/triadmq.yml:ro
      - ../monitoring/triadmq-dashboard.json:/etc/grafana/dashboards/triadmq.json:ro

volumes:
  store-n0:
  store-n1:
  store-n2:
  logs-n0:
  logs-n1:
  logs-n2:
  prometheus:
