#!/bin/sh
# Starts a container's process:  broker | namesrv | console [ARGUMENT...], or any other command.
# RocketMQ's forms "sh mqbroker" and "sh mqnamesrv" work too.
#
# TRIAD_CONF_key overrides a file given with -c. It is spelt as TRIAD_CONF_flushDiskType or TRIAD_CONF_FLUSH_DISK_TYPE, with __ for a dot.
# A change with "triad broker config" lasts only until the restart, unless the broker has a writable configuration file.
# TRIAD_ALLOW_ANONYMOUS=true gives a server authenticationEnabled=false, unless its settings ask for passwords or client certificates.
# Without TRIAD_CONSOLE_ADMIN_PASSWORD, the console makes a password at each start, and writes it to /tmp/console-password.
set -eu
RELEASE=$(cd "$(dirname "$0")/../.." && pwd -P)
BIN=$RELEASE/bin

die() {
    printf 'entrypoint: %s\n' "$1" >&2
    exit 2
}

# Prints the volume for "store" or "logs". The image has it below /home/rocketmq. Older tutorials mount it below /root
# or /opt, where it exists only when it is mounted.
volume() {
    for parent in /root /opt; do
        if [ -d "$parent/$1" ]; then
            [ "$1" = logs ] || [ -z "$(ls -A "/home/rocketmq/$1")" ] ||
                die "both $parent/$1 and /home/rocketmq/$1 are mounted; mount only the one that holds the messages"
            echo "$parent/$1"
            return
        fi
    done
    echo "/home/rocketmq/$1"
}

require_writable() { # directory
    { mkdir -p "$1" 2>/dev/null && [ -w "$1" ]; } ||
        die "user $(id -u) cannot write to $1; on the host, run chown -R $(id -u):$(id -g) on the mounted directory"
}

# Prints each TRIAD_CONF_ variable as a quoted KEY=VALUE argument. In the name, "__" is a dot and "_" is dropped; the
# servers ignore the case of keys. They warn of an empty value, which comes first so that it replaces no other spelling's value.
settings_from_environment() {
    awk 'BEGIN {
        for (name in ENVIRON) {
            value = ENVIRON[name]
            if (name !~ /^TRIAD_CONF_[A-Za-z0-9_.]+$/) continue
            key = substr(name, length("TRIAD_CONF_") + 1)
            gsub(/__/, ".", key)
            gsub(/_/, "", key)
            quoted = ""
            for (i = 1; i <= length(value); i++) {
                c = substr(value, i, 1)
                quoted = quoted (c == "\n" ? "\\n" : c == "\r" ? "\\r" : c == "\\" || c == "\"" ? "\\" c : c)
            }
            if (value == "") print "\"" key "=\""
            else others = others "\"" key "=" quoted "\"\n"
        }
        printf "%s", others
    }'
}

# Prints a server's arguments, and the files that they name. "@FILE" holds further arguments.
arguments_and_files() {
    for argument in "$@"; do
        printf '%s\n' "$argument"
        for file in "$argument" "${argument#-c}" "${argument#*=}"; do
            [ ! -f "$file" ] || { tr -d '\000' <"$file" | tr '\r' '\n' && echo; }
        done
        case $argument in
            @*) grep -v '^ *#' "${argument#@}" | xargs -n 1 | while read -r word; do arguments_and_files "$word"; done ;;
        esac
    done
}

# Whether the settings ask for security, or say that the server is open. The server then judges them itself.
decides_on_security() { # the server's arguments
    { cat "$SETTINGS" && arguments_and_files "$@"; } | LC_ALL=C grep -aqiE \
        '^[^#!a-z]*((authenticationEnabled|initAuthenticationUser|innerClientAuthenticationCredentials)[ =:"[:blank:]]+[^ =:"[:blank:]]|(authorizationEnabled|aclEnable)[ =:"[:blank:]]+[^ =:"[:blank:]f]|tls\.server\.need\.client\.auth[ =:"[:blank:]]+require)'
}

# Compose names the host address of its published ports in TRIAD_PUBLISHED_ON.
allows_anonymous_clients() {
    case ${TRIAD_ALLOW_ANONYMOUS:-false} in
        true) ;;
        false) printf '%s\n' "${TRIAD_PUBLISHED_ON:-}" | grep -qxE '127(\.[0-9]+){3}|::1|\[::1\]' ;;
        *) die "TRIAD_ALLOW_ANONYMOUS is '$TRIAD_ALLOW_ANONYMOUS', expected true or false" ;;
    esac
}

# Without security a server would serve only loopback, which is useless in a container. So the operator has to choose.
require_security_or_consent() { # the server's arguments
    if decides_on_security "$@"; then
        return
    elif allows_anonymous_clients; then
        echo authenticationEnabled=false >>"$SETTINGS"
        return
    fi
    case " $* " in
        *" -p "* | *" --printConfigItem "* | *" -m "* | *" --printImportantConfig "* | *" -h "* | *" --help "*) ;;
        *) die "this server has no credentials, so anybody who reaches it could read and change everything. Either give it TLS and passwords, as in docs/operate/containers.md#docker, or set TRIAD_ALLOW_ANONYMOUS=true to serve everybody" ;;
    esac
}

# Sets SETTINGS to an argument file, which keeps credentials out of the process list.
prepare_server() { # broker or namesrv, the server's arguments
    [ -n "${TRIAD_LOG_DIR:-}" ] || TRIAD_LOG_DIR=$(volume logs)/rocketmqlogs
    require_writable "$TRIAD_LOG_DIR"
    JAVA_OPT="-Djava.security.properties=$RELEASE/deploy/docker/dns.security ${JAVA_OPT:-}"
    export TRIAD_LOG_DIR JAVA_OPT
    SETTINGS=${TMPDIR:-/tmp}/triadmq-settings-$1
    (umask 077 && settings_from_environment >"$SETTINGS")
    shift
    require_security_or_consent "$@"
}

uses_default_store() { # the broker's arguments
    if [ $# = 0 ]; then
        [ "$(grep -ci '^"storePathRootDir=[^"]' "$SETTINGS")" = 0 ]
    else
        case " $* " in
            *" -p "* | *" --printConfigItem "*) ;;
            *) set -- "$@" -p ;;
        esac
        "$BIN/mqbroker" "@$SETTINGS" "$@" 2>/dev/null | grep -qx 'storePathRootDir=.*/triadmq-store'
    fi
}

broker() {
    # deploy/faults/kubectl.sh keeps a killed broker down with this file, because Kubernetes restarts its container at once.
    while [ -e /tmp/triadmq-hold ]; do sleep 1; done
    prepare_server broker "$@"
    if uses_default_store "$@"; then
        store=$(volume store)
        require_writable "$store"
        echo "storePathRootDir=$store" >>"$SETTINGS"
    fi
    exec "$BIN/mqbroker" "@$SETTINGS" "$@"
}

namesrv() {
    prepare_server namesrv "$@"
    exec "$BIN/mqnamesrv" "@$SETTINGS" "$@"
}

console() {
    if [ -z "${TRIAD_CONSOLE_ADMIN_PASSWORD:-}" ]; then
        TRIAD_CONSOLE_ADMIN_PASSWORD=$(od -An -N12 -tx1 /dev/urandom | tr -d ' \n')
        export TRIAD_CONSOLE_ADMIN_PASSWORD
        # More people can read a container's log than can run a command in the container.
        password_file=${TMPDIR:-/tmp}/console-password
        { rm -f "$password_file" && (umask 077 && echo "$TRIAD_CONSOLE_ADMIN_PASSWORD" >"$password_file"); } ||
            die "cannot write $password_file; mount a writable directory there, or set TRIAD_CONSOLE_ADMIN_PASSWORD"
        echo "TRIAD_CONSOLE_ADMIN_PASSWORD is not set, so the user admin has a new password until the next start. To show it, run one of:"
        echo "  docker compose exec console cat $password_file"
        echo "  docker exec $(uname -n) cat $password_file"
        echo "  kubectl exec $(uname -n) -- cat $password_file"
    fi
    exec "$BIN/triad" console --listen 0.0.0.0 "$@"
}

[ $# -gt 0 ] || set -- broker
case ${1##*/}:${2:-} in
    sh:-* | bash:-*) ;;
    sh:*mqbroker | sh:*mqnamesrv | bash:*mqbroker | bash:*mqnamesrv) shift ;;
esac
case ${1##*/} in
    broker | mqbroker) shift && broker "$@" ;;
    namesrv | mqnamesrv) shift && namesrv "$@" ;;
    console) shift && console "$@" ;;
    *) exec "$@" ;;
esac
