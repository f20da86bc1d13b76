{{/* The variables of a broker and of its restore. Ends with env, so that a caller can add one. Takes a dict: root, group, name, externalPort. */}}
{{- define "triadmq.brokerEnv" -}}
{{- $root := .root }}
{{- $group := .group }}
{{- $name := .name }}
{{- $externalPort := .externalPort }}
{{- $domain := include "triadmq.domain" . }}
{{- with $root.Values.broker.existingSecret }}
envFrom:
  - secretRef:
      name: {{ . | quote }}
{{- end }}
env:
  - name: POD_NAME
    valueFrom:
      fieldRef:
        fieldPath: metadata.name
  # The broker finds its node id by looking for this name in dLegerPeers.
  - name: TRIAD_ADVERTISED_ADDR
    value: $(POD_NAME).{{ $domain }}
  # Leaders spread over the Kubernetes nodes.
  - name: TRIAD_MACHINE_NAME
    valueFrom:
      fieldRef:
        fieldPath: spec.nodeName
  {{- if $root.Values.zones }}
  # Kubernetes copies this label from the node when it schedules the pod.
  - name: TRIAD_CONF_zone
    valueFrom:
      fieldRef:
        fieldPath: metadata.labels['topology.kubernetes.io/zone']
  {{- end }}
  - name: NAMESRV_ADDR
    value: {{ include "triadmq.nameServers" $root | quote }}
  - name: TRIAD_CONF_brokerName
    value: {{ $group | quote }}
  - name: TRIAD_CONF_dLegerPeers
    valueFrom:
      configMapKeyRef:
        name: {{ include "triadmq.name" $root }}-topology
        key: {{ $group | quote }}
  {{- if $root.Values.broker.groupAddress }}
  - name: TRIAD_CONF_groupAddress
    value: {{ include "triadmq.domain" (dict "root" $root "name" (printf "%s-clients" $name)) }}:10911
  {{- end }}
  {{- with $root.Values.external.host }}
  - name: TRIAD_CONF_externalGroupAddress
    value: {{ printf "%s:%d" . $externalPort | quote }}
  {{- end }}
  {{- with $root.Values.broker.archiveUrl }}
  - name: TRIAD_CONF_archiveUrl
    value: {{ . | quote }}
  {{- end }}
  {{- with $root.Values.broker.archiveLocalHours }}
  {{- $_ := required "broker.archiveLocalHours needs broker.archiveUrl" $root.Values.broker.archiveUrl }}
  - name: TRIAD_CONF_archiveLocalTime
    value: {{ int . | quote }}
  {{- end }}
  - name: TRIAD_CONF_grpcPort
    value: {{ if $root.Values.broker.grpc }}"8081"{{ else }}"0"{{ end }}
  - name: TRIAD_CONF_metricsExporterType
    value: PROM
  {{- include "triadmq.anonymousEnv" (dict "root" $root "own" $root.Values.broker) | indent 2 }}
  {{- include "triadmq.userEnv" $root.Values.broker | indent 2 }}
{{- end -}}

{{/* Takes a dict: restore, archiveUrl. */}}
{{- define "triadmq.checkRestore" -}}
{{- $place := "/*([?].*)?$" }}
{{- if .restore.url }}
{{- if or (not .archiveUrl) (eq (regexReplaceAll $place .archiveUrl "") (regexReplaceAll $place .restore.url "")) }}
{{- fail "broker.restore.url needs a new broker.archiveUrl, with another bucket or prefix" }}
{{- end }}
{{- else if .restore.time }}
{{- fail "broker.restore.time needs broker.restore.url" }}
{{- end }}
{{- /* An age such as 10m would be another moment in each pod, and a time without a zone would be the container's. */}}
{{- if and .restore.time (not (regexMatch "^[0-9]{4}-[0-9]{2}-[0-9]{2}[T ][0-9:.,]+ ?[-+A-Za-z]" .restore.time)) }}
{{- fail "broker.restore.time must be a date and a time with its zone, such as 2026-12-17T10:00+0800" }}
{{- end }}
{{- end -}}

{{/* A broker group's name, by the rule of "triad init --broker-name". Takes a dict: root, index. */}}
{{- define "triadmq.group" -}}
{{- $first := .root.Values.broker.name | default "broker-a" -}}
{{- $group := ternary $first (printf "%s-%c" (trimSuffix "-a" $first) (add 97 .index)) (eq .index 0) -}}
{{- if has $group (list "namesrv" "namesrv-external" "console" "groups") -}}
{{- fail (printf "broker.name: the chart uses the name %s itself; choose another" $group) -}}
{{- end -}}
{{- if gt (len (printf "%s-%s" (include "triadmq.name" .root) $group)) 52 -}}
{{- fail "broker.name and the release name give a StatefulSet a name of more than 52 characters; shorten one of them" -}}
{{- end -}}
{{- $group -}}
{{- end -}}

{{/* With another name, Helm would delete the running brokers and start empty ones. Takes the root. */}}
{{- define "triadmq.checkName" -}}
{{- $prefix := include "triadmq.name" . }}
{{- $topology := lookup "v1" "ConfigMap" .Release.Namespace (printf "%s-topology" $prefix) }}
{{- /* The ConfigMap outlives "helm uninstall", so only a broker group that has a StatefulSet counts. */}}
{{- $running := list }}
{{- range $group, $_ := omit ($topology.data | default dict) "groups" }}
{{- if lookup "apps/v1" "StatefulSet" $.Release.Namespace (printf "%s-%s" $prefix $group) }}
{{- $running = append $running $group }}
{{- end }}
{{- end }}
{{- $first := include "triadmq.group" (dict "root" . "index" 0) }}
{{- if and $running (not (hasKey $topology.data $first)) }}
{{- fail (printf "broker.name is %s, but this release runs %s, and a store cannot be renamed; set broker.name=%s" $first (join ", " $running) (first $running)) }}
{{- end }}
{{- end -}}

{{/* A quantity in whole MiB. The API server rewrites quantities: 1.5Gi becomes 1536Mi. */}}
{{- define "triadmq.mebibytes" -}}
{{- $units := dict "m" 0.001 "" 1 "k" 1e3 "M" 1e6 "G" 1e9 "T" 1e12 "P" 1e15 "Ki" 1024 "Mi" 1048576 "Gi" 1073741824 "Ti" 1099511627776 "Pi" 1125899906842624 -}}
{{- $number := regexFind "^[0-9.]+" . -}}
{{- divf (mulf $number (get $units (trimPrefix $number .))) 1048576 | int64 -}}
{{- end -}}

{{/* Kubernetes would refuse the change only after Helm has applied a part of the upgrade. Takes a dict: root, name. */}}
{{- define "triadmq.checkStorage" -}}
{{- $wanted := .root.Values.broker.storage.size }}
{{- range dig "spec" "volumeClaimTemplates" list (lookup "apps/v1" "StatefulSet" .root.Release.Namespace .name) }}
{{- $present := toString .spec.resources.requests.storage }}
{{- if and (eq .metadata.name "store") (ne (include "triadmq.mebibytes" $present) (include "triadmq.mebibytes" $wanted)) }}
{{- fail (printf "broker.storage.size is %s, but the StatefulSet %s has %s, which Kubernetes cannot change. Enlarge the volume claims, delete the StatefulSet with --cascade=orphan, and upgrade again; see docs/operate/containers.md#enlarging-the-volumes" $wanted $.name $present) }}
{{- end }}
{{- end }}
{{- end -}}
