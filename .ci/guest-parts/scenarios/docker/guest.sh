#!/bin/bash
# shellcheck disable=SC2034 # for steps.sh
PAGE=containers.md
export BUILDKIT_PROGRESS=plain COMPOSE_PROGRESS=plain

show_logs() {
    local container
    journalctl --boot --no-pager --lines 15 --unit docker
    docker ps --all
    for container in $(docker ps --all --format '{{.Names}}'); do
        echo "== $container"
        docker logs --tail 40 "$container"
    done
}

start_docker() {
    # Without this file, Docker can give containers public DNS servers. At the guest's own address, a lookup fails at once.
    mkdir -p /etc/docker
    echo '{"dns": ["10.0.0.5"]}' >/etc/docker/daemon.json
    systemctl start docker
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
        sleep 5
    done
}

await_healthy() { # container
    until [ "$(fact "$1" '{{.State.Health.Status}}')" = healthy ]; do
        [ "$(fact "$1" '{{.State.Running}}')" = true ] || die "$1 has exited"
        sleep 5
    done
    echo "$1 is healthy"
}

# After its stop timeout Docker sends SIGKILL, which gives the exit code 137.
require_clean_stop() { # container
    local began=$SECONDS code
    docker stop "$1"
    code=$(fact "$1" '{{.State.ExitCode}}')
    [[ $code = 0 || $code = 143 ]] || die "$1 has stopped with the exit code $code"
    echo "$1 has stopped in $((SECONDS - began)) s"
}

phase_build() {
    start_docker
    tar -xzf /input/triadmq-*.tar.gz
    use_release
    seed_class_archive "$HOME/.cache/triadmq"
    cd "$RELEASE" || return
    adapted "the base image is a minimal Debian with the host's JDK and only the C1 compiler, under the name of Temurin's image"
    docker import --change 'ENV PATH=/usr/local/sbin:/usr/local/bin:/usr/sbin:/usr/bin:/sbin:/bin' \
        --change 'ENV JAVA_OPT_EXT=-XX:TieredStopAtLevel=1' \
        /input/base-image.tar "$(sed -n 's/^ARG BASE_IMAGE=//p' deploy/docker/Dockerfile)"
    printed 'docker build'
    sync
}

# One more start covers the promises in the Dockerfile's comment. The store volume is new, because user 3000 owns the first one.
run_restricted_broker() { # image
    local heap
    docker run -d --name restricted --network mq -p 127.0.0.1:10911:10911 --stop-timeout 60 \
        --user 12345 --read-only --tmpfs /tmp --memory 1g \
        --health-cmd 'triad-probe 5557 /readyz' --health-interval 10s --health-timeout 30s --health-start-period 300s \
        -e TRIAD_ALLOW_ANONYMOUS=true -e TRIAD_CONF_metricsExporterType=PROM -e TRIAD_CONF_brokerName=restricted \
        -e NAMESRV_ADDR=namesrv:9876 -e TRIAD_ADVERTISED_ADDR=127.0.0.1 "$1" broker
    await_healthy restricted
    require_process restricted 12345:0
    heap=$(tr '\0' '\n' <"/proc/$(fact restricted '{{.State.Pid}}')/cmdline" | grep -e '^-Xmx')
    [ "$heap" = -Xmx256m ] || die "expected a quarter of the memory limit as the heap, found $heap"
    retry triad message send Restricted hello --timeout 90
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
    local image refusal
    start_docker
    use_release
    export NAMESRV_ADDR=127.0.0.1:9876
    printed 'docker network create'
    printed 'docker run -d --name namesrv'
    printed 'docker run -d --name broker'
    image=$(fact broker '{{.Config.Image}}')
    refusal=$(timeout 120 docker run --rm "$image" broker 2>&1) && die "a broker without credentials has run"
    grep -F 'this server has no credentials' <<<"$refusal"
    await_log namesrv 'boot success'
    await_log broker 'boot success'
    require_process broker 3000:3000
    retry triad message send Orders hello --timeout 90
    require_clean_stop broker
    run_restricted_broker "$image"
    docker rm --force --volumes namesrv broker restricted
    sync
}

# Prints the service whose metrics say that it leads, or nothing.
leading_service() {
    local service address
    for service in broker-n{0..2}; do
        address=$(fact "triadmq-$service-1" '{{range .NetworkSettings.Networks}}{{.IPAddress}}{{end}}')
        if ask_broker "$address" /metrics | grep -E '^triad_leader[{].*[}] 1' >/dev/null; then
            echo "$service"
            return
        fi
    done
}

kill_leader_under_load() {
    local leader
    start_load
    await_acks 200
    until leader=$(leading_service) && [ -n "$leader" ]; do sleep 3; done
    docker compose kill "$leader"
    require_fact "triadmq-$leader-1" '{{.State.ExitCode}}' 137
    await_acks 200
    docker start "triadmq-$leader-1"
    await_healthy "triadmq-$leader-1"
    await_acks 100
    stop_load
}

phase_compose() {
    start_docker
    use_release
    cd "$RELEASE" || return
    printed 'cd deploy/compose'
    adapted "compose.yaml has longer timeouts, and lacks Prometheus and Grafana, whose images the guest cannot pull"
    cp /input/compose.yaml .
    printed 'export TRIAD_HOST='
    printed 'triad cert init'
    printed 'triad cert issue broker'
    printed 'triad cert issue namesrv'
    printed 'triad cert issue console'
    printed 'sudo chown'
    printed 'docker compose up'
    retry printed 'docker compose exec console triad status'
    printed 'docker compose exec console cat'
    # shellcheck source=/dev/null
    . cluster/client/client.env
    export NAMESRV_ADDR='10.0.0.5:9876;10.0.0.5:9877'
    create_load_topic
    retry is_refused_without_credentials
    kill_leader_under_load
    read_back
    docker compose down -v
    sync
}

phase_image_check() {
    start_docker
    TRIAD_CLI_OPTS=-XX:TieredStopAtLevel=1 /input/image /input/adapted.tar.gz
}
