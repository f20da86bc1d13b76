{{- /*
external.host opens ports 10911 and 19876 to every source, because a NodePort hides the client's address, and external.grpcPort adds 8081.
A load balancer or Ingress controller outside the pod network needs an ipBlock in the list "console". A policy of your own must allow port
8081 between all broker pods.
*/}}
{{- $values := .Values.networkPolicy | default dict }}
{{- if $values.enabled }}
{{- $release := dict "matchLabels" (dict "app.kubernetes.io/name" "triadmq" "app.kubernetes.io/instance" .Release.Name) }}
{{- /* After "helm upgrade --reuse-values" from an older chart, the defaults of values.yaml are missing. */}}
{{- $anyPod := list (dict "namespaceSelector" dict) }}
apiVersion: networking.k8s.io/v1
kind: NetworkPolicy
metadata:
  name: {{ include "triadmq.name" . }}
  labels: {{- include "triadmq.labels" (dict "root" . "component" "network") | nindent 4 }}
spec:
  podSelector: {{- toYaml $release | nindent 4 }}
  # Egress stays open for DNS, the API server, the archive, databases and the identity provider.
  policyTypes: [Ingress]
  ingress:
    # All ports: Raft, registration, forwarded requests, the console, the relays and the rollout Jobs.
    - from: {{- prepend ($values.peers | default list) (dict "podSelector" $release) | toYaml | nindent 8 }}
    {{- /* Kubernetes reads an empty "from" as everybody, so an empty list gets no rule. */}}
    {{- with dig "clients" (list (dict "podSelector" dict)) $values }}
    - from: {{- toYaml . | nindent 8 }}
      ports:
        - port: 9876
        - port: 10909
        - port: 10911
        {{- if $.Values.broker.grpc }}
        - port: 8081
        {{- end }}
    {{- end }}
    {{- with dig "metrics" $anyPod $values }}
    - from: {{- toYaml . | nindent 8 }}
      ports:
        - port: 5557
        - port: 5558
        - port: 5559
    {{- end }}
    {{- with and .Values.console.enabled (dig "console" $anyPod $values) }}
    - from: {{- toYaml . | nindent 8 }}
      ports:
        - port: 8080
    {{- end }}
    {{- if .Values.external.host }}
    # A NodePort hides the client's address, so this rule admits every source.
    - ports:
        - port: 19876
        - port: 10911
        {{- if and .Values.broker.grpc .Values.external.grpcPort }}
        - port: 8081
        {{- end }}
    {{- end }}
{{- end }}
