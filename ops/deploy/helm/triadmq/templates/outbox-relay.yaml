{{- range $key, $relay := .Values.outboxRelays }}
{{- $this := dict "root" $ "component" (printf "outbox-%s" $key) "own" $relay "metricsPort" "5559" }}
{{- $resources := dict "requests" (dict "cpu" "100m" "memory" "256Mi") "limits" (dict "memory" "512Mi") }}
---
apiVersion: apps/v1
kind: Deployment
metadata:
  name: {{ include "triadmq.name" $ }}-outbox-{{ $key }}
  labels: {{- include "triadmq.labels" $this | nindent 4 }}
spec:
  replicas: {{ dig "replicas" 2 $relay }}
  # A relay with a wrong password exits within this time, so the old pods stay.
  minReadySeconds: 20
  selector:
    matchLabels: {{- include "triadmq.selector" $this | nindent 6 }}
  template:
    metadata:
      {{- include "triadmq.podMetadata" $this | nindent 6 }}
    spec:
      affinity: {{- include "triadmq.affinity" (set $this "mode" "preferred") | nindent 8 }}
      {{- include "triadmq.pod" (dict "Values" $.Values "own" $relay) | nindent 6 }}
        {{- include "triadmq.securityVolume" $relay | indent 8 }}
        {{- with $relay.volumes }}
        {{- toYaml . | nindent 8 }}
        {{- end }}
      containers:
        - name: relay
          args:
            {{- $group := printf "--group=%s" ($relay.group | default $key) }}
            {{- range concat (list "triad" "outbox" "relay" $group "--listen=0.0.0.0" "--metrics-port=5559") ($relay.args | default list) }}
            - {{ include "triadmq.value" . }}
            {{- end }}
          {{- include "triadmq.container" $ | nindent 10 }}
            {{- include "triadmq.securityMount" $relay | indent 12 }}
            {{- with $relay.volumeMounts }}
            {{- toYaml . | nindent 12 }}
            {{- end }}
          ports:
            - {name: metrics, containerPort: 5559}
          {{- with $relay.existingSecret }}
          envFrom:
            - secretRef:
                name: {{ . | quote }}
          {{- end }}
          env:
            - name: NAMESRV_ADDR
              value: {{ include "triadmq.nameServers" $ | quote }}
            - name: TRIAD_JDBC_URL
              value: {{ include "triadmq.value" $relay.url }}
            {{- if $relay.securitySecret }}
            - name: TRIAD_TLS_CA
              value: /etc/triadmq/ca.crt
            - name: TRIAD_TLS_CERT
              value: /etc/triadmq/{{ $key }}.pem
            {{- end }}
            {{- include "triadmq.userEnv" $relay | indent 12 }}
          # No probe uses /readyz: one held row would make "helm upgrade --wait" fail for the whole cluster.
          startupProbe:
            httpGet: {path: /healthz, port: metrics}
            periodSeconds: 2
            failureThreshold: 90
          livenessProbe:
            httpGet: {path: /healthz, port: metrics}
            timeoutSeconds: 5
            failureThreshold: 6
          resources: {{- toYaml ($relay.resources | default $resources) | nindent 12 }}
{{- end }}
