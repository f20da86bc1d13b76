#!/bin/sh
# Injects or undoes a fault on a server from triad init. Usage: systemd.sh ACTION NODE HOST RAFT_PORT
set -eu
action=$1 unit=triadmq-$2 host=$3 port=$4
table=triad_verify

# ssh joins its arguments into text for the remote shell, so each word is quoted for that shell.
remote() {
    text='sudo -n'
    for word; do
        text="$text '$(printf '%s\n' "$word" | sed "s/'/'\\\\''/g")'"
    done
    ssh -o BatchMode=yes -o ConnectTimeout=10 -- "$host" "$text"
}

case $port in '' | *[!0-9]*) echo "not a port: $port" >&2 && exit 2 ;; esac

case $action in
stop)
    remote systemctl kill --signal=KILL "$unit"
    remote systemctl stop "$unit" # cancels the automatic restart
    ;;
start) remote systemctl start "$unit" ;;
pause) remote systemctl kill --signal=STOP "$unit" ;;
resume) remote systemctl kill --signal=CONT "$unit" ;;
isolate)
    # Drops only Raft traffic, so ssh and clients still reach the host. All members must use this Raft port.
    rules="tcp dport $port drop; tcp sport $port drop;"
    remote nft "add table inet $table;
        add chain inet $table incoming { type filter hook input priority -10; $rules };
        add chain inet $table outgoing { type filter hook output priority -10; $rules }"
    ;;
heal) remote nft "add table inet $table; delete table inet $table" ;;
*) echo "unknown action: $action" >&2 && exit 2 ;;
esac
