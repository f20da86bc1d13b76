# Adds TLS and passwords to compose.yaml. docs/operate/containers.md#docker has the commands that create the files in ./cluster.
x-namesrv: &namesrv
  command: [namesrv, -c, /etc/triadmq/namesrv.security.properties]
  volumes:
    - ./cluster/issued/namesrv:/etc/triadmq:ro

x-broker: &broker
  command: [broker, -c, /etc/triadmq/broker.security.properties]
  volumes:
    - ./cluster/issued/broker:/etc/triadmq:ro

services:
  namesrv-0: *namesrv
  namesrv-1: *namesrv
  broker-n0: *broker
  broker-n1: *broker
  broker-n2: *broker

  console:
    # The administrator's user and password.
    env_file: ./cluster/client/client.env
    environment:
      TRIAD_TLS_CA: /etc/triadmq/ca.crt
      TRIAD_TLS_CERT: /etc/triadmq/console.pem
    volumes:
      - ./cluster/issued/console:/etc/triadmq:ro
