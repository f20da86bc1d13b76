#!/bin/bash
# Sourced by the agent. The steps that the scenarios share. A wait has no limit of its own, because its phase has one.

die() { # message
    echo "$1" >&2
    exit 1
}

reboot_afterwards() {
    touch /run/reboot-afterwards
}

# Prints the first command of the page $PAGE that starts with the text.
command_of_page() { # start
    local command
    while IFS= read -r command; do
        [[ $command != "$1"* ]] || { printf '%s\n' "$command" && return; }
    done <<<"$(awk -f /input/parts/commands.awk "/input/$PAGE")"
    die "$PAGE has no command that starts with: $1"
}

# Runs a command of the page in this shell.
printed() { # start
    local command
    command=$(command_of_page "$1") || exit
    echo "\$ $command"
    eval "$command" || return
    echo "as printed: $command"
}

adapted() { # what differs from the page, and why
    echo "adapted: $*"
}

# For commands with a fixed timeout, which a cold JVM can miss under emulation.
retry() { # command...
    local attempt
    for attempt in 1 2 3; do
        "$@" && return
        echo "attempt $attempt has failed: $*"
        sleep 1
    done
    return 1
}

# The release in the home directory is the one on the operator's own machine.
use_release() {
    local unpacked=("$HOME"/triadmq-*/)
    export RELEASE=${unpacked[0]%/}
    export PATH=$RELEASE/bin:$PATH
}

seed_class_archive() { # cache directory of the release on the PATH
    /input/parts/load seed /input/classes.jsa "$1"
}

# Prints the HTTP response, or nothing. This saves the start of a JVM.
http() { # host:port, method and path, [header], [body]
    local body=${4:-}
    {
        printf '%s\r\n' "$2 HTTP/1.0" "Host: $1" "Origin: http://$1" "Connection: close" "Content-Length: ${#body}" ${3:+"$3"} '' >&3 &&
            printf %s "$body" >&3 && timeout 30 cat <&3
    } 2>/dev/null 3<>"/dev/tcp/${1/://}" || true
}

is_ok() { # host:port, path
    [[ $(http "$1" "GET $2") = HTTP/1.?' 200'* ]]
}

leads() { # a broker's host
    http "$1:5557" 'GET /metrics' | grep -E '^triad_leader[{].*[}] 1' >/dev/null
}

# A JVM silently starts without an archive that it cannot read or trust.
require_class_archive() { # process id, cache directory
    grep -qF " $2/classes/" "/proc/$1/maps" || die "the process $1 uses no class archive from $2"
    echo "the process $1 uses the class archive in $2"
}

create_load_topic() {
    retry triad topic create Load --queues 4
    retry triad group create load
}

start_load() {
    : >/run/acks
    /input/parts/load send "$PHASE" 2>/run/load.log > >(tee /run/acks >"$RECORD") &
    load=$!
}

await_acks() { # how many more
    local wanted=$(($(wc -l </run/acks) + $1))
    while [ "$(wc -l </run/acks)" -lt "$wanted" ]; do
        kill -0 "$load" || die "the load has ended"
        sleep 0.3
    done
    echo "$(wc -l </run/acks) messages are acknowledged, and $(grep -c '^not acknowledged' /run/load.log || true) sends have failed"
}

stop_load() {
    kill "$load"
    wait "$load" || true
}

read_back() {
    echo "reading the topic"
    /input/parts/load read 2>/run/load.log >"$RECORD"
}

# The client keeps its certificate, so only the broker's authentication can refuse it. A timeout is no refusal.
is_refused_without_credentials() {
    local answer
    answer=$(env -u TRIAD_ACCESS_KEY -u TRIAD_SECRET_KEY triad message send Load anonymous --timeout 30 2>&1) &&
        die "a client without credentials has sent a message: $answer"
    echo "without credentials: $answer"
    grep -qF TRIAD_ACCESS_KEY <<<"$answer"
}
