#!/bin/sh
# Installs or upgrades a release of the chart with TLS and passwords. It needs helm and kubectl, and uses their current context.
# docs/operate/containers.md#kubernetes has an example.
#
# For the release mq, it creates the Secrets mq-broker, which all brokers share, mq-namesrv and mq-console with the issued files, and
# mq-admin with the user admin for the console's pod. DIR/helm-values.yaml names these four, for your own "helm upgrade" or for Argo CD.
# The script refuses a directory without the cluster key, and an existing release without these Secrets. Turn on Kubernetes' encryption
# of Secrets at rest. To change the console's password, change console.existingSecret and restart its Deployment.
set -eu
umask 077
HERE=$(cd "$(dirname "$0")" && pwd -P)

die() {
    printf 'install.sh: %s\n' "$1" >&2
    exit 2
}

usage() {
    cat <<USAGE
Usage: $0 RELEASE NAMESPACE DIR [OPTION...]
Creates certificates and passwords in DIR, stores them as Secrets, and runs "helm upgrade --install" with the OPTIONs.
A later run needs the same DIR.
USAGE
}

triad() {
    if [ -x "$HERE/../../bin/triad" ]; then "$HERE/../../bin/triad" "$@"; else command triad "$@"; fi
}

kube() {
    kubectl ${HELM_KUBECONTEXT:+"--context=$HELM_KUBECONTEXT"} --namespace="$namespace" "$@"
}

upgrade() { # helm's options
    helm upgrade --install "$release" "$HERE/triadmq" --namespace="$namespace" --timeout=30m --values="$values" "$@"
}

check_options() {
    for option in "$@"; do
        case $option in
            -n | -n?* | --namespace* | --kube*) die "$option would reach only helm; give the NAMESPACE argument, and set KUBECONFIG or HELM_KUBECONTEXT" ;;
            --dry-run*) die "$option would still store the Secrets; use helm template instead" ;;
        esac
    done
}

# The first key of a file is the newest one. Each step of a rotation keeps the newest key of the step before it.
newest_key() { # the file in Base64
    printf '%s\n' "$1" | base64 -d | sed 's/#.*//' | grep -oE '[A-Za-z0-9+/]{43,}' | head -n 1
}

# Other secrets would lock the brokers out of their stored passwords, and new ones would cut an open release's clients off.
check_existing_release() {
    stored_keys=$(kube get secret "$release-broker" --ignore-not-found --output='jsonpath={.data.cluster\.key}')
    if [ -n "$stored_keys" ]; then
        newest_key "$stored_keys" | grep -qsF -f /dev/stdin "$dir/secrets/cluster.key" ||
            die "$dir/secrets/cluster.key lacks the newest key of the Secret $release-broker; give the DIR that installed the release"
    elif helm status "$release" --namespace="$namespace" >/dev/null 2>&1; then
        die "the release $release exists without the Secret $release-broker; use helm upgrade, or follow docs/operate/security.md#secure-a-running-cluster"
    fi
}

write_values() {
    mkdir -p "$dir"
    cat >"$values" <<VALUES
# Names the Secrets of the release $release. Give this file to each "helm upgrade".
broker:
  securitySecret: $release-broker
namesrv:
  securitySecret: $release-namesrv
console:
  securitySecret: $release-console
  existingSecret: $release-admin
VALUES
}

# The chart knows the servers' names, which depend on the values.
issue_certificates() { # helm's options
    manifests=$(upgrade --dry-run=server "$@")
    [ -d "$dir/secrets" ] || triad cert init --dir="$dir" >/dev/null
    for role in broker namesrv; do
        hosts=$(printf '%s\n' "$manifests" | sed -n "s|^ *triadmq/$role-hosts: \"\(.*\)\"\$|\1|p")
        triad cert issue "$role" --for="$role" --hosts="$hosts" --dir="$dir" --force >/dev/null
    done
    triad cert issue console --for=client --conf-dir=/etc/triadmq --dir="$dir" --force >/dev/null
}

store_secret() { # name, kubectl's option for the content
    secret=$(kube create secret generic "$release-$1" "$2" --dry-run=client --output=yaml)
    printf '%s\n' "$secret" | kube apply --server-side --force-conflicts --filename=-
}

store_secrets() {
    # A user who may not read namespaces works in an existing one.
    if found=$(kube get namespace "$namespace" --ignore-not-found --output=name 2>/dev/null) && [ -z "$found" ]; then
        kube create namespace "$namespace"
    fi
    for name in broker namesrv console; do
        store_secret "$name" --from-file="$dir/issued/$name"
    done
    password=$(cat "$dir/secrets/admin.password")
    printf 'TRIAD_ACCESS_KEY=admin\nTRIAD_SECRET_KEY=%s\nTRIAD_CONSOLE_ADMIN_PASSWORD=%s\n' "$password" "$password" |
        store_secret admin --from-env-file=/dev/stdin
}

case ${1:-} in -h | --help) usage && exit 0 ;; esac
for word in "${1:-}" "${2:-}" "${3:-}"; do
    case $word in '' | -*) usage >&2 && exit 2 ;; esac
done
release=$1 namespace=$2 dir=$3 values=$3/helm-values.yaml
shift 3
check_options "$@"
check_existing_release
write_values
issue_certificates "$@"
store_secrets
upgrade "$@"
cat <<NOTES

The password of the user admin, also in the console, is in $dir/secrets/admin.password.
Keep $dir safe: triad cert, a restore and the next run of this command need it.

A first client in the namespace mounts the Secret $release-console at /etc/triadmq, and takes its variables from the Secret $release-admin.

  TriadMQ's client:   TRIAD_TLS_CA=/etc/triadmq/ca.crt TRIAD_TLS_CERT=/etc/triadmq/console.pem
  RocketMQ's client:  -Dtls.enable=true -Dtls.config.file=/etc/triadmq/console.tls.properties
                      and an AclClientRPCHook with TRIAD_ACCESS_KEY and TRIAD_SECRET_KEY

That client is the administrator. docs/operate/security.md gives each application its own user.
NOTES
