#!/bin/sh
# Injects or undoes a fault in the cluster of deploy/compose. Usage: compose.sh ACTION NODE HOST
set -eu
action=$1 service=$3 project=${COMPOSE_PROJECT_NAME:-triadmq}
network=${project}_default

container=$(docker ps --all --quiet --filter "label=com.docker.compose.project=$project" \
    --filter "label=com.docker.compose.service=$service" --filter label=com.docker.compose.oneoff=False)
: "${container:?project $project has no container for the service $service}"

case $action in
stop) docker kill "$container" ;;
start) docker start "$container" ;;
pause) docker pause "$container" ;;
resume) [ "$(docker inspect --format '{{.State.Paused}}' "$container")" = false ] || docker unpause "$container" ;;
isolate) docker network disconnect "$network" "$container" ;;
heal)
    docker inspect --format '{{json .NetworkSettings.Networks}}' "$container" | grep -qF "\"$network\":" ||
        docker network connect --alias "$service" "$network" "$container"
    ;;
*) echo "unknown action: $action" >&2 && exit 2 ;;
esac
