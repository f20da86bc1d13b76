#!/bin/bash
# shellcheck disable=SC2034 # for steps.sh
PAGE=containers.md
export COMPOSE_PROGRESS=plain
# shellcheck source=../../image.sh
. /input/parts/image.sh

show_logs() {
    local container
    journalctl --boot --no-pager --lines 15 --unit docker
    docker ps --all
    for container in $(docker ps --all --format '{{.Names}}'); do
        echo "== $container"
        docker logs --tail 40 "$container"
    done
}

fact() { # container, template
    docker inspect --format "$2" "$1"
}

require_fact() { # container, template, expected value
    local found
    found=$(fact "$1" "$2")
    [ "$found" = "$3" ] || die "$1: expected $2 to be $3, found $found"
    echo "$1: $2 is $3"
}

await_log() { # container, text
    until docker logs "$1" 2>&1 | grep -F "$2" >/dev/null; do
        [ "$(fact "$1" '{{.State.Running}}')" = true ] || die "$1 has exited"
        sleep 2
    done
}

await_healthy() { # container
    until [ "$(fact "$1" '{{.State.Health.Status}}')" = healthy ]; do
        [ "$(fact "$1" '{{.State.Running}}')" = true ] || die "$1 has exited"
        sleep 2
    done
    echo "$1 is healthy"
}

# After its stop timeout Docker sends SIGKILL, which gives the exit code 137.
require_clean_exit() { # container
    local code
    code=$(fact "$1" '{{.State.ExitCode}}')
    [[ $code = 0 || $code = 143 ]] || die "$1 has stopped with the exit code $code"
    echo "$1 has stopped by itself"
}

require_clean_stop() { # container
    local began=$SECONDS
    docker stop "$1"
    echo "the stop has taken $((SECONDS - began)) s of the guest's clock"
    require_clean_exit "$1"
}

require_refusal() { # text, command that starts a server...
    local output
    output=$(timeout 60 "${@:2}" 2>&1) && die "expected a refusal from: ${*:2}"
    grep -F "$1" <<<"$output" || die "expected '$1', found: $output"
}

# Prints a line for each kind of request that a port serves to a client with no certificate and no password.
served_without_certificate() { # host, ports...
    java -XX:TieredStopAtLevel=1 -XX:+UseSerialGC -cp /input/parts io.triadmq.chaos.deploy.AnonymousClient "$@"
}

phase_build() {
    build_image
    sync
}

# One more start covers the promises in the Dockerfile's comment. The store volume is new, because user 3000 owns the first one.
run_restricted_broker() { # image
    local heap
    # A new broker group would wait for the stopped one, which the NameServer remembers.
    docker rm --force --volumes namesrv
    printed 'docker run -d --name namesrv'
    docker run -d --name restricted --network mq -p 127.0.0.1:10911:10911 --stop-timeout 60 \
        --user 12345 --read-only --tmpfs /tmp --memory 1g \
        --health-cmd 'triad-probe 5557 /readyz' --health-interval 5s --health-start-period 120s \
        -e TRIAD_ALLOW_ANONYMOUS=true -e TRIAD_CONF_metricsExporterType=PROM -e TRIAD_CONF_brokerName=restricted \
        -e NAMESRV_ADDR=namesrv:9876 -e TRIAD_ADVERTISED_ADDR=127.0.0.1 "$1" broker
    await_healthy restricted
    require_process restricted 12345:0
    require_class_archive "$(fact restricted '{{.State.Pid}}')" /opt/triadmq/cache
    heap=$(tr '\0' '\n' <"/proc/$(fact restricted '{{.State.Pid}}')/cmdline" | grep -e '^-Xmx')
    [ "$heap" = -Xmx256m ] || die "expected a quarter of the memory limit as the heap, found $heap"
    retry triad message send Restricted hello --timeout 30
    require_clean_stop restricted
    require_fact restricted '{{.State.OOMKilled}}' false
}

require_process() { # container, uid:gid
    local found
    found=$(stat -c %u:%g "/proc/$(fact "$1" '{{.State.Pid}}')/")
    [ "$found" = "$2" ] || die "$1: expected its process to run as $2, found $found"
    echo "$1 runs as $2"
}

phase_run() {
    local image
    start_docker
    use_release
    export NAMESRV_ADDR=127.0.0.1:9876
    printed 'docker network create'
    printed 'docker run -d --name namesrv'
    printed 'docker run -d --name broker'
    image=$(fact broker '{{.Config.Image}}')
    require_refusal 'this server has no credentials' docker run --rm "$image" broker
    mkdir store-of-root
    require_refusal 'chown -R 3000:3000' docker run --rm -e TRIAD_ALLOW_ANONYMOUS=true -v "$PWD/store-of-root:/home/rocketmq/store" "$image"
    await_log namesrv 'boot success'
    await_log broker 'boot success'
    require_process broker 3000:3000
    retry triad message send Orders hello --timeout 30
    # The control for the same client against the secure cluster.
    served_without_certificate 127.0.0.1 9876 10911 | grep -x '9876 brokers'
    require_clean_stop broker
    run_restricted_broker "$image"
    docker rm --force --volumes namesrv broker restricted
    sync
}

address_of() { # service
    fact "triadmq-$1-1" '{{range .NetworkSettings.Networks}}{{.IPAddress}}{{end}}'
}

leading_service() {
    local node=0
    until leads "$(address_of "broker-n$node")"; do node=$(((node + 1) % 3)); done
    echo "broker-n$node"
}

kill_leader_under_load() {
    local leader
    start_load
    await_acks 200
    leader=$(leading_service)
    docker compose kill "$leader"
    docker wait "triadmq-$leader-1"
    require_fact "triadmq-$leader-1" '{{.State.ExitCode}}' 137
    await_acks 200
    docker compose start "$leader"
    await_healthy "triadmq-$leader-1"
    await_acks 100
    stop_load
}

# On another address than loopback, compose.yaml alone must start no server.
require_refusal_without_secure_file() {
    local service
    for service in namesrv-0 broker-n0; do
        require_refusal 'this server has no credentials' docker compose --file compose.yaml run --rm --no-deps "$service"
    done
}

require_prometheus_targets() {
    local target targets
    targets=$(sed -n 's/^ *- \(.*:[0-9]\+\)$/\1/p' prometheus.yml | grep .)
    for target in $targets; do
        is_ok "$(address_of "${target%:*}"):${target#*:}" /metrics || die "$target, a target in prometheus.yml, serves no metrics"
        echo "$target serves metrics"
    done
}

require_console_sign_in() {
    local console=127.0.0.1:8080 form cookie
    ! is_ok $console /topics || die "the console shows the topics without a sign-in"
    form="user=admin&password=$(docker compose exec console cat /tmp/console-password)"
    cookie=$(http $console 'POST /sign-in' 'Content-Type: application/x-www-form-urlencoded' "$form" |
        sed -n 's/^set-cookie: \([^;]*\).*/\1/ip')
    [[ $(http $console 'GET /topics' "Cookie: $cookie") = HTTP/1.?' 200'*'>Load<'* ]] || return
    echo "the console shows the topic after a sign-in"
}

use_compose_cluster() {
    # shellcheck source=/dev/null
    . cluster/client/client.env
    export NAMESRV_ADDR='10.0.0.5:9876;10.0.0.5:9877'
}

phase_compose() {
    local served service
    start_docker
    use_release
    cd "$RELEASE" || return
    printed 'cd deploy/compose'
    adapted "compose.yaml has electionTimeout=2000, transactionCheckInterval=5000, and longer intervals of the health checks"
    adapted "compose.yaml lacks Prometheus and Grafana, whose images the guest cannot pull"
    cp /input/compose.yaml .
    printed 'export TRIAD_HOST='
    env | grep -E '^(TRIAD_HOST|TRIAD_BIND|COMPOSE_FILE)=' >.env
    require_refusal_without_secure_file
    printed 'triad cert init'
    printed 'triad cert issue broker'
    printed 'triad cert issue namesrv'
    printed 'triad cert issue console'
    printed 'sudo chown'
    printed 'docker compose up'
    retry printed 'docker compose exec console triad status'
    printed 'docker compose exec console cat'
    use_compose_cluster
    create_load_topic
    retry is_refused_without_credentials
    served=$(served_without_certificate 10.0.0.5 9876 10909 10911)
    [ -z "$served" ] || die "a client without a certificate was served: $served"
    kill_leader_under_load
    read_back
    docker compose stop
    for service in $(docker compose config --services); do
        require_clean_exit "triadmq-$service-1"
    done
    docker compose down
    sync
}

# The variables come from .env now, and the messages from the volumes that "docker compose down" has kept.
phase_compose_again() {
    start_docker
    use_release
    cd "$RELEASE/deploy/compose" || return
    docker compose up -d --wait
    use_compose_cluster
    read_back
    require_prometheus_targets
    retry require_console_sign_in
    docker compose down -v
    [ -z "$(docker volume ls --quiet --filter name=triadmq_)" ] || die "docker compose down -v has kept a volume"
    sync
}

phase_image_check() {
    start_docker
    TRIAD_CLI_OPTS=-XX:TieredStopAtLevel=1 /input/image /input/adapted.tar.gz
}
