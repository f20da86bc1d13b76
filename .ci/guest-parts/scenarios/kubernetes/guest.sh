#!/bin/bash
# shellcheck disable=SC2034 # for steps.sh
PAGE=containers.md
# shellcheck source=../../image.sh
. /input/parts/image.sh
# shellcheck source=cluster.sh
. /input/parts/scenarios/kubernetes/cluster.sh

BROKERS=mq-triadmq-broker-a
DOMAIN=queues.svc.cluster.local

show_logs() {
    tail --verbose --lines 8 "$STATE"/*.log
    tail --verbose --lines 30 /var/log/containers/*.log
    kubectl --request-timeout=5s -n queues get pods,events
}

phase_build() {
    build_image
    adapted "containerd imports the image, because the guest has no registry; the pods' pause image is the base image with sleep"
    docker tag "$(docker images --quiet triadmq)" "REGISTRY/$(docker images --format '{{.Repository}}:{{.Tag}}' triadmq)"
    # shellcheck disable=SC2154 # build_image sets it
    printf '%s\n' "FROM $base_image" 'ENTRYPOINT ["sleep", "infinity"]' | docker build --tag localhost/pause -
    docker save REGISTRY/triadmq localhost/pause | ctr --namespace k8s.io images import -
    sync
}

install_chart() {
    printed "echo 'image:"
    adapted "my-values.yaml also has values for one small node: antiAffinity=preferred, one NameServer, 1 GiB per broker, electionTimeout=2000"
    cat >>my-values.yaml <<'YAML'
antiAffinity: preferred
namesrv: {replicas: 1}
broker:
  settings: {electionTimeout: 2000}
  resources: {requests: {memory: 1Gi}, limits: {memory: 1Gi}}
YAML
    printed 'deploy/helm/install.sh'
    printed 'kubectl -n queues wait'
    kubectl -n queues rollout status deployment/mq-triadmq-console
    retry printed 'kubectl -n queues exec deployment/mq-triadmq-console -- triad status'
}

use_chart_cluster() {
    # shellcheck source=/dev/null
    . cluster/client/client.env
    export NAMESRV_ADDR=mq-triadmq-namesrv-0.mq-triadmq-namesrv.$DOMAIN:9876
}

leading_pod() {
    local node=0
    until leads "$BROKERS-$node.$BROKERS.$DOMAIN"; do node=$(((node + 1) % 3)); done
    echo "$BROKERS-$node"
}

delete_leader_under_load() {
    local leader began
    start_load
    await_acks 200
    leader=$(leading_pod)
    began=$SECONDS
    kubectl -n queues delete pod "$leader"
    echo "the deletion has taken $((SECONDS - began)) s of the guest's clock"
    await_acks 200
    # The new pod has another address, and the old volume.
    await kubectl -n queues wait --for=condition=Ready "pod/$leader" --timeout=60s
    await_acks 100
    stop_load
}

# A restart would hide a crash or a failed liveness probe.
require_undisturbed_pods() {
    local restarts hooks
    kubectl -n queues get pods --output=wide
    restarts=$(kubectl -n queues get pods --output='jsonpath={..restartCount}')
    [[ $restarts != *[1-9]* ]] || die "the kubelet has restarted a container"
    hooks=$(kubectl -n queues get events --field-selector=reason=FailedPreStopHook --no-headers --ignore-not-found)
    [ -z "$hooks" ] || die "a preStop hook has failed: $hooks"
}

phase_chart() {
    start_cluster
    use_release
    cd "$RELEASE" || return
    install_chart
    use_chart_cluster
    create_load_topic
    retry is_refused_without_credentials
    delete_leader_under_load
    read_back
    require_undisturbed_pods
}
