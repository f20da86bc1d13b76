#!/bin/sh
# Injects or undoes a fault in a release of the Helm chart. Usage: kubectl.sh ACTION NODE HOST
set -eu
: "${KUBE_CONTEXT:?set it to the kubectl context of the cluster}"

# The host is POD.SERVICE.NAMESPACE.svc.DOMAIN.
action=$1 pod=${3%%.*} rest=${3#*.*.}
namespace=${rest%%.*}

kube() {
    kubectl --context="$KUBE_CONTEXT" --namespace="$namespace" "$@"
}

case $action in
stop) kube delete "pod/$pod" --grace-period=1 ;;
start) kube get "statefulset/${pod%-*}" ;; # the StatefulSet replaces the pod by itself
isolate)
    kube apply -f - <<POLICY
apiVersion: networking.k8s.io/v1
kind: NetworkPolicy
metadata:
  name: "triad-verify-$pod"
spec:
  podSelector:
    matchLabels:
      statefulset.kubernetes.io/pod-name: "$pod"
  policyTypes: [Ingress, Egress]
POLICY
    ;;
heal) kube delete "networkpolicy/triad-verify-$pod" --ignore-not-found ;;
*) echo "unknown action: $action" >&2 && exit 2 ;;
esac
