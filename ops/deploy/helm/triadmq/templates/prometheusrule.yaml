{{- /*
Brokers and NameServers have the job triadmq, and relays the job outbox-relay, which TriadNodeDown does not watch. Releases in one
namespace need different cluster names. Each alert has the brokers' namespace, also if it belongs to a team, so create an
AlertmanagerConfig in that namespace. The chart installs neither Prometheus nor Grafana.
*/}}
{{- $values := .Values.prometheusRule | default dict }}
{{- if $values.enabled }}
{{- $rules := $values.rules | default (.Files.Get "files/alerts.yml") | fromYaml }}
{{- if not $rules.groups }}
{{- fail "prometheusRule found no rule groups; give a rules file with --set-file prometheusRule.rules=FILE" }}
{{- end }}
apiVersion: monitoring.coreos.com/v1
kind: PrometheusRule
metadata:
  name: {{ include "triadmq.name" . }}
  labels: {{- include "triadmq.ruleLabels" . | nindent 4 }}
spec:
  groups: {{- toYaml $rules.groups | nindent 4 }}
{{- end }}
