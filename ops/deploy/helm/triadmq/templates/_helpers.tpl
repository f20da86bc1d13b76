{{/* The prefix of all names. A StatefulSet's name may have 52 characters, and "-broker-a" takes 9. */}}
{{- define "triadmq.name" -}}
{{- $name := ternary .Release.Name (printf "%s-triadmq" .Release.Name) (contains "triadmq" .Release.Name) -}}
{{- if not (regexMatch "^[a-z][a-z0-9-]{0,42}$" $name) -}}
{{- fail (printf "the release name gives the prefix %q; it must start with a letter, have no dot, and have at most 43 characters" $name) -}}
{{- end -}}
{{- $name -}}
{{- end -}}

{{/* Takes a dict: root, component, and for brokers group. */}}
{{- define "triadmq.selector" -}}
app.kubernetes.io/name: triadmq
app.kubernetes.io/instance: {{ .root.Release.Name | quote }}
app.kubernetes.io/component: {{ .component }}
{{- with .group }}
triadmq/broker-group: {{ . | quote }}
{{- end }}
{{- end -}}

{{- define "triadmq.labels" -}}
{{ include "triadmq.selector" . }}
app.kubernetes.io/version: {{ .root.Chart.AppVersion | quote }}
app.kubernetes.io/managed-by: {{ .root.Release.Service }}
{{- end -}}

{{/* The labels of a PrometheusRule. */}}
{{- define "triadmq.ruleLabels" -}}
{{- $labels := include "triadmq.labels" (dict "root" . "component" "monitoring") | fromYaml -}}
{{- range $key, $value := (.Values.prometheusRule | default dict).labels -}}
{{- $_ := set $labels $key (include "triadmq.text" $value) -}}
{{- end -}}
{{- toYaml $labels -}}
{{- end -}}

{{/* The DNS domain of a StatefulSet's pods. Takes a dict: root, name. */}}
{{- define "triadmq.domain" -}}
{{ .name }}.{{ .root.Release.Namespace }}.svc.{{ .root.Values.clusterDomain }}
{{- end -}}

{{/* Every NameServer by its own name: a broker must register with each, so a load balancer cannot stand in. */}}
{{- define "triadmq.nameServers" -}}
{{- $name := printf "%s-namesrv" (include "triadmq.name" .) -}}
{{- $domain := include "triadmq.domain" (dict "root" . "name" $name) -}}
{{- range $i := until (int .Values.namesrv.replicas) -}}
{{ if $i }};{{ end }}{{ $name }}-{{ $i }}.{{ $domain }}:9876
{{- end -}}
{{- end -}}

{{/* toJson keeps a large number out of scientific notation. */}}
{{- define "triadmq.text" -}}
{{ ternary . (toJson .) (kindIs "string" .) }}
{{- end -}}

{{/* "$$" keeps Kubernetes from expanding "$(NAME)". */}}
{{- define "triadmq.value" -}}
{{ include "triadmq.text" . | replace "$" "$$" | toJson }}
{{- end -}}

{{/* The user's environment entries. Takes the values of one component. */}}
{{- define "triadmq.userEnv" -}}
{{- $owned := list "brokername" "brokerip1" "dlegerselfid" "dlegerpeers" "listenport" "groupaddress" "externalgroupaddress" "externallistenport" "raftport" "grpcport" "bindaddress" "namesrvaddr" "storepathrootdir" "metricsexportertype" "metricspromexporterhost" "metricspromexporterport" -}}
{{- range $key, $value := .settings }}
{{- if has (lower $key | replace "_" "") $owned }}
{{- fail (printf "settings: the chart sets %s itself; remove it" $key) }}
{{- end }}
{{- /* "helm upgrade --reuse-values" can bring this value from an older chart. */}}
{{- if not (and (eq $key "subscription.rejectConflicts") (eq (toString $value) "auto")) }}
- name: TRIAD_CONF_{{ replace "." "__" $key }}
  value: {{ include "triadmq.value" $value }}
{{- end }}
{{- end }}
{{- range $key, $value := .env }}
- name: {{ $key | quote }}
  value: {{ include "triadmq.value" $value }}
{{- end }}
{{- end -}}

{{/* A pod's labels and annotations. Takes the dict of triadmq.selector, for servers metricsPort, and for a relay its values as own. */}}
{{- define "triadmq.podMetadata" -}}
{{- $own := .own | default (get .root.Values .component) | default dict -}}
{{- $labels := include "triadmq.labels" . | fromYaml -}}
{{- range $key, $value := $own.podLabels -}}
{{- if hasKey $labels $key -}}
{{- fail (printf "podLabels: the chart sets %s itself; remove it" $key) -}}
{{- end -}}
{{- $_ := set $labels $key (include "triadmq.text" $value) -}}
{{- end -}}
{{- $annotations := dict -}}
{{- /* With both the annotations and the PodMonitor, a Prometheus would scrape each pod twice, and count each voter twice. */ -}}
{{- if and .metricsPort (not .root.Values.podMonitor.enabled) -}}
{{- $annotations = dict "prometheus.io/scrape" "true" "prometheus.io/port" .metricsPort -}}
{{- end -}}
{{- range $key, $value := $own.podAnnotations -}}
{{- $_ := set $annotations $key (include "triadmq.text" $value) -}}
{{- end -}}
labels: {{- toYaml $labels | nindent 2 }}
{{- with $annotations }}
annotations: {{- toYaml . | nindent 2 }}
{{- end }}
{{- end -}}

{{/* Ends with the volumes, so that a caller can add one. Takes a dict: Values, own (the values of one component), and optionally token, and spread (the dict of triadmq.zoneSpread). */}}
{{- define "triadmq.pod" -}}
automountServiceAccountToken: {{ .token | default false }}
enableServiceLinks: false
securityContext: {{- toYaml .Values.podSecurityContext | nindent 2 }}
{{- with .Values.image.pullSecrets }}
imagePullSecrets:
  {{- range . }}
  - name: {{ . | quote }}
  {{- end }}
{{- end }}
{{- with .own.priorityClassName }}
priorityClassName: {{ . | quote }}
{{- end }}
{{- $constraints := .own.topologySpreadConstraints | default list }}
{{- if and .spread .Values.zones }}
{{- $constraints = append $constraints (include "triadmq.zoneSpread" .spread | fromYaml) }}
{{- end }}
{{- with $constraints }}
topologySpreadConstraints: {{- toYaml . | nindent 2 }}
{{- end }}
{{- with .own.nodeSelector | default .Values.nodeSelector }}
nodeSelector: {{- toYaml . | nindent 2 }}
{{- end }}
{{- with .own.tolerations | default .Values.tolerations }}
tolerations: {{- toYaml . | nindent 2 }}
{{- end }}
volumes:
  - name: logs
    emptyDir: {}
  - name: tmp
    emptyDir: {}
{{- end -}}

{{/* Ends with the volume mounts, so that a caller can add one. */}}
{{- define "triadmq.container" -}}
image: {{ printf "%s:%s" .Values.image.repository (.Values.image.tag | default .Chart.AppVersion | toJson | trimAll "\"") | quote }}
imagePullPolicy: {{ .Values.image.pullPolicy }}
securityContext:
  allowPrivilegeEscalation: false
  readOnlyRootFilesystem: true
  capabilities:
    drop: [ALL]
volumeMounts:
  - name: logs
    mountPath: /home/rocketmq/logs
  - name: tmp
    mountPath: /tmp
{{- end -}}

{{/* The user's affinity, and the term that keeps the pods apart. Takes the dict of triadmq.selector, and mode: required or preferred. */}}
{{- define "triadmq.affinity" -}}
{{- $term := dict "topologyKey" .root.Values.topologyKey "labelSelector" (dict "matchLabels" (include "triadmq.selector" . | fromYaml)) -}}
{{- if eq .mode "preferred" -}}
{{- $term = dict "weight" 100 "podAffinityTerm" $term -}}
{{- end -}}
{{- $affinity := (.own | default (get .root.Values .component)).affinity | default dict | deepCopy -}}
{{- if and .root.Values.zones (has .component (list "broker" "namesrv")) -}}
{{- $nodes := dict "zones" .root.Values.zones "affinity" ($affinity.nodeAffinity | default dict) -}}
{{- $_ := set $affinity "nodeAffinity" (include "triadmq.zoneAffinity" $nodes | fromYaml) -}}
{{- end -}}
{{- $apart := $affinity.podAntiAffinity | default dict -}}
{{- $key := printf "%sDuringSchedulingIgnoredDuringExecution" .mode -}}
{{- $_ := set $apart $key (prepend (get $apart $key | default list) $term) -}}
{{- set $affinity "podAntiAffinity" $apart | toYaml -}}
{{- end -}}

{{/* Takes the dict of triadmq.selector, and name. */}}
{{- define "triadmq.disruptionBudget" -}}
apiVersion: policy/v1
kind: PodDisruptionBudget
metadata:
  name: {{ .name }}
  labels: {{- include "triadmq.labels" . | nindent 4 }}
spec:
  maxUnavailable: 1
  selector:
    matchLabels: {{- include "triadmq.selector" . | nindent 6 }}
{{- end -}}

{{/* Continues the volumes of triadmq.pod. Takes the values of one component. */}}
{{- define "triadmq.securityVolume" -}}
{{- with .securitySecret }}
- name: security
  secret:
    secretName: {{ . | quote }}
    defaultMode: 0440
{{- end }}
{{- end -}}

{{/* Continues the mounts of triadmq.container. Without subPath, so that a renewed certificate reaches the running pod. */}}
{{- define "triadmq.securityMount" -}}
{{- if .securitySecret }}
- name: security
  mountPath: /etc/triadmq
  readOnly: true
{{- end }}
{{- end -}}

{{/* Continues the volumes of triadmq.pod with the user's. Takes the values of one component. */}}
{{- define "triadmq.userVolumes" -}}
{{- range .volumes }}
{{- if has .name (list "logs" "tmp" "store" "security") }}
{{- fail (printf "volumes: the chart uses the name %s itself; choose another" .name) }}
{{- end }}
{{- end }}
{{- toYaml .volumes }}
{{- end -}}

{{/*
Ends a StatefulSet's metadata and starts its spec. Takes a dict: root, name.

Kubernetes' rolling update stops a pod while another one is down, so the Job of rollout.yaml deletes the pods.
The chart of 0.8.0 keeps the strategy only if it finds the annotation.
*/}}
{{- define "triadmq.specWithStrategy" }}
  annotations:
    triadmq/update-strategy: set-by-chart
spec:
  updateStrategy:
    type: OnDelete
{{- end -}}

{{/* Services drop a pod while it stops, and not before. It keeps accepting connections until they have done so. */}}
{{- define "triadmq.preStop" -}}
lifecycle:
  preStop:
    exec:
      command: [sleep, "5"]
{{- end -}}
