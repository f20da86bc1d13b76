{{/*
Fails unless the brokers and the NameServers are secure, or the values say that they are open. So an upgrade of an open release
stops before it replaces a pod. Takes the root.
*/}}
{{- define "triadmq.checkSecurity" -}}
{{- range $component := list "broker" "namesrv" }}
{{- $own := get $.Values $component }}
{{- $decided := or $.Values.allowAnonymous $own.securitySecret }}
{{- range $key := keys ($own.settings | default dict) ($own.env | default dict) }}
{{- $decided = or $decided (regexMatch "^(triadconf)?auth(entic|oriz)ationenabled$" (lower $key | replace "_" "")) }}
{{- end }}
{{- if not $decided }}
{{- fail (printf "%s.securitySecret is empty, so anybody could read and change everything. For TLS and passwords, run deploy/helm/install.sh RELEASE NAMESPACE DIR, and give later upgrades -f DIR/helm-values.yaml. To install an open cluster, or to upgrade one, add --set allowAnonymous=true. See docs/operate/containers.md#kubernetes" $component) }}
{{- end }}
{{- end }}
{{- end -}}

{{/* Continues a server's env. The image ignores this variable if the server's settings ask for security. Takes a dict: root, own. */}}
{{- define "triadmq.anonymousEnv" -}}
{{- if and .root.Values.allowAnonymous (not .own.securitySecret) }}
- name: TRIAD_ALLOW_ANONYMOUS
  value: "true"
{{- end }}
{{- end -}}

{{/* The names that the servers' certificates need, as annotations. deploy/helm/install.sh reads them. Takes the root. */}}
{{- define "triadmq.certificateHosts" -}}
{{- $prefix := include "triadmq.name" . }}
{{- $external := compact (list .Values.external.host) }}
{{- $brokers := list }}
{{- range $g := until (int .Values.broker.groups) }}
{{- $name := printf "%s-%s" $prefix (include "triadmq.group" (dict "root" $ "index" $g)) }}
{{- $brokers = append $brokers (printf "*.%s" (include "triadmq.domain" (dict "root" $ "name" $name))) }}
{{- $brokers = append $brokers (include "triadmq.domain" (dict "root" $ "name" (printf "%s-clients" $name))) }}
{{- end }}
{{- $nameServers := printf "*.%s" (include "triadmq.domain" (dict "root" . "name" (printf "%s-namesrv" $prefix))) -}}
triadmq/broker-hosts: {{ concat $brokers $external | join "," | quote }}
triadmq/namesrv-hosts: {{ prepend $external $nameServers | join "," | quote }}
{{- end -}}
