#!/bin/bash
# Sourced in the guest. Runs a Kubernetes cluster whose only node is the guest. It has no network card, so one token serves all parts.
NODE=10.0.0.5
PODS=10.244.0.0/24
SERVICES=10.96.0.0/24
STATE=/var/lib/cluster
export KUBECONFIG=$STATE/kubeconfig PATH=/input/bin:$PATH

start_part() { # program, arguments...
    "$@" >"$STATE/$1.log" 2>&1 &
    parts[$!]=$1
}

await() { # command...
    local pid
    until "$@" >/dev/null 2>&1; do
        for pid in "${!parts[@]}"; do
            kill -0 "$pid" || die "${parts[pid]} has exited"
        done
        sleep 3
    done
}

start_control_plane() {
    local token=$SRANDOM$SRANDOM
    echo "$token,admin,admin,system:masters" >$STATE/tokens.csv
    cat >"$KUBECONFIG" <<YAML
apiVersion: v1
kind: Config
clusters: [{name: guest, cluster: {server: "https://$NODE:6443", certificate-authority: $STATE/apiserver.crt}}]
users: [{name: admin, user: {token: "$token"}}]
contexts: [{name: guest, context: {cluster: guest, user: admin}}]
current-context: guest
YAML
    start_part etcd --data-dir=$STATE/etcd
    start_part kube-apiserver --etcd-servers=http://127.0.0.1:2379 --advertise-address=$NODE --cert-dir=$STATE \
        --token-auth-file=$STATE/tokens.csv --authorization-mode=RBAC --service-cluster-ip-range=$SERVICES \
        --service-account-issuer=https://kubernetes.default.svc --service-account-key-file=/input/service-accounts.key \
        --service-account-signing-key-file=/input/service-accounts.key --kubelet-preferred-address-types=InternalIP
    await kubectl get --raw /readyz
    start_part kube-controller-manager --kubeconfig="$KUBECONFIG" --leader-elect=false --secure-port=0 --root-ca-file=$STATE/apiserver.crt
    start_part kube-scheduler --kubeconfig="$KUBECONFIG" --leader-elect=false --secure-port=0
}

start_node() {
    mkdir -p $STATE/cni
    cat >$STATE/cni/pods.conflist <<JSON
{"cniVersion": "1.0.0", "name": "pods",
 "plugins": [{"type": "ptp", "ipam": {"type": "host-local", "subnet": "$PODS", "routes": [{"dst": "0.0.0.0/0"}]}}]}
JSON
    cat >$STATE/containerd.toml <<TOML
version = 2
[plugins."io.containerd.grpc.v1.cri"]
sandbox_image = "localhost/pause:latest"
cni = {bin_dir = "/input/bin", conf_dir = "$STATE/cni"}
TOML
    cat >$STATE/kubelet.yaml <<YAML
apiVersion: kubelet.config.k8s.io/v1beta1
kind: KubeletConfiguration
authentication: {anonymous: {enabled: true}, webhook: {enabled: false}}
authorization: {mode: AlwaysAllow}
clusterDNS: [$NODE]
clusterDomain: cluster.local
YAML
    start_part containerd --config=$STATE/containerd.toml
    await ctr version
    start_part kubelet --config=$STATE/kubelet.yaml --kubeconfig="$KUBECONFIG" --node-ip=$NODE
}

# The guest's resolv.conf names this DNS server too, so a client in the guest finds the servers as a pod would.
start_services() {
    ip route add $SERVICES dev lan
    start_part kube-proxy --kubeconfig="$KUBECONFIG" --cluster-cidr=$PODS --conntrack-max-per-core=0
    cat >$STATE/Corefile <<COREFILE
. {
    bind $NODE
    errors
    kubernetes cluster.local in-addr.arpa {
        kubeconfig $KUBECONFIG guest
        ttl 30
    }
    cache 30
}
COREFILE
    start_part coredns -conf $STATE/Corefile
}

# The directories belong to root, as a new disk does. Unlike a hostPath, a local volume gets the pod's fsGroup.
add_volumes() {
    local number
    for number in 0 1 2; do
        mkdir -p "/srv/volume-$number"
        cat <<YAML
---
apiVersion: v1
kind: PersistentVolume
metadata: {name: volume-$number}
spec:
  capacity: {storage: 50Gi}
  accessModes: [ReadWriteOnce]
  local: {path: /srv/volume-$number}
  nodeAffinity: {required: {nodeSelectorTerms: [{matchExpressions: [{key: kubernetes.io/hostname, operator: Exists}]}]}}
YAML
    done | kubectl create --validate=false --filename=-
}

start_cluster() {
    parts=()
    mkdir -p $STATE
    start_control_plane
    start_node
    start_services
    add_volumes
    await kubectl wait --for=condition=Ready "node/$HOSTNAME" --timeout=60s
    await getent hosts kubernetes.default.svc.cluster.local
    kubectl get nodes --output=wide
}
