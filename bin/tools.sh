#!/bin/sh
# Runs the programs of RocketMQ's quick start, or a class of your own:  tools.sh CLASS [ARGUMENT...]
#
# CLASS may also be a .java file. TriadMQ's client and CLASSPATH are on the class path.
WHAT=tools.sh
SCRIPT=$0
while [ -L "$SCRIPT" ]; do
    target=$(readlink "$SCRIPT")
    case $target in
        /*) SCRIPT=$target ;;
        *) SCRIPT=$(dirname "$SCRIPT")/$target ;;
    esac
done
BIN=$(dirname "$SCRIPT")
. "$(dirname "$SCRIPT")/jvm.sh" || exit 1

PRODUCER=org.apache.rocketmq.example.quickstart.Producer
CONSUMER=org.apache.rocketmq.example.quickstart.Consumer

usage() {
    cat <<TEXT
Usage: tools.sh CLASS [ARGUMENT...]
  $PRODUCER [--count N]   sends 1000 messages to TopicTest
  $CONSUMER [--count N]   prints them; Ctrl-C ends it
  another class, or a .java file, runs with TriadMQ's client and \$CLASSPATH
NAMESRV_ADDR names the NameServers, as in: export NAMESRV_ADDR=localhost:9876
TEXT
}

case ${1:-} in
    '') usage >&2 && exit 2 ;;
    -h | --help) usage && exit 0 ;;
    "$PRODUCER") shift && exec "$BIN/triad" quickstart produce "$@" ;;
    "$CONSUMER") shift && exec "$BIN/triad" quickstart consume "$@" ;;
    org.apache.rocketmq.tools.command.MQAdminStartup) shift && exec "$BIN/triad" "$@" ;;
    org.apache.rocketmq.*)
        [ -n "${CLASSPATH:-}" ] ||
            die "$1 is not part of TriadMQ; use $PRODUCER or $CONSUMER, or put RocketMQ's jars in CLASSPATH" 2
        ;;
esac
find_home
find_java
GIVEN_OPTIONS=$(options_without "$JMX_OPTIONS" "${JAVA_OPT:-}")
set -f
# The user's jars come first, so that a program keeps its own library versions.
# shellcheck disable=SC2086 # several options
exec_java "$(java_options)" -cp "${CLASSPATH:-.}:$LIB/*" -Dlogback.configurationFile=io/triadmq/ops/logback-cli.xml \
    -Dtriad.log.level=WARN $GIVEN_OPTIONS "$@"
