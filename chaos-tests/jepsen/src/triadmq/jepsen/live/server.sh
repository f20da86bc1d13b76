#!/bin/sh
# Controls one server of the node whose directory holds this file: server.sh start|kill|pause|resume broker|namesrv
set -eu
cd "$(dirname "$0")"
action=$1
server=$2
pid=$(cat "$server.pid" 2>/dev/null || true)

# Linux reuses the pid of a dead server, so the process must also work in this directory.
is_running() {
    [ -n "$pid" ] && [ "$(readlink "/proc/$pid/cwd")" = "$(pwd -P)" ]
}

signal() {
    kill -s "$1" "$pid" || ! is_running
}

# A killed JVM holds its ports and its store's lock until its last thread has ended. A zombie counts as 1 thread.
has_threads() {
    set -- "/proc/$pid/task"/*
    [ $# -gt 1 ]
}

if is_running; then
    case $action in
        pause) signal STOP ;;
        resume) signal CONT ;;
        kill)
            signal KILL
            while is_running || has_threads; do sleep 0.1; done
            rm "$server.pid"
            ;;
    esac
elif [ "$action" = start ]; then
    JAVA_OPT_EXT=$(cat "$server.options") TRIAD_HOME=$PWD TRIAD_LOG_DIR=$PWD/logs TRIAD_CLASS_ARCHIVE=off \
        setsid "bin/mq$server" -c "$server.properties" </dev/null >>"$server.out" 2>&1 &
    echo $! >"$server.pid"
fi
