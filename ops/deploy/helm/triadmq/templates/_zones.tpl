{{- /*
Five nodes in three zones are placed as 2+2+1, because no zone gets more than two pods of a broker group. Before Kubernetes 1.35,
topologyKey=topology.kubernetes.io/zone spreads three nodes over three zones, but the brokers do not learn their zones. A volume stays in
its zone, so set zones on a running cluster only if its volumes are already spread evenly. Kubernetes' control plane and DNS must survive
the zone too.

While a standby's new pod has no machine, the upgrade waits and stops no broker. But if a pod of the main zone is evicted meanwhile, a new
pod takes its place; delete that pod and its volume claim once the standby has machines. A raised disruption budget lets Kubernetes evict
all learners at once, and must be set back before the next upgrade or takeover.
*/}}
{{/* Refuses layouts that the zones would not protect. Takes the root. After --reuse-values from an older chart, there are no zones. */}}
{{- define "triadmq.checkZones" -}}
{{- $zones := len (.Values.zones | default list) }}
{{- $nodes := int .Values.broker.nodes }}
{{- if ne (eq $zones 2) (eq (mod $nodes 2) 0) }}
{{- fail (printf "broker.nodes is %d with %d zones; two zones need 4 or 6 nodes, and any other layout an odd number" $nodes $zones) }}
{{- end }}
{{- if and (gt $zones 1) (or (eq $nodes 1) (eq (int .Values.namesrv.replicas) 1)) }}
{{- fail "several zones need broker.nodes and namesrv.replicas above 1" }}
{{- end }}
{{- if $zones }}
{{- if semverCompare "<1.35.0-0" .Capabilities.KubeVersion.Version }}
{{- fail (printf "zones needs Kubernetes 1.35, which tells a pod its zone, but found %s; see docs/operate/sites.md#with-helm" .Capabilities.KubeVersion.Version) }}
{{- end }}
{{- if and (eq .Values.topologyKey "topology.kubernetes.io/zone") (eq .Values.antiAffinity "required") (gt $nodes $zones) }}
{{- fail "topologyKey allows only one node in each zone; with zones, set it to kubernetes.io/hostname" }}
{{- end }}
{{- range $key, $_ := .Values.broker.settings }}
{{- if eq (lower $key) "zone" }}
{{- fail "settings: with zones, the chart sets zone itself; remove it" }}
{{- end }}
{{- end }}
{{- end }}
{{- end -}}

{{/*
The constraint that gives no zone more than its share of the pods. Takes the dict of triadmq.selector, and replicas.

With fewer zones than minDomains, Kubernetes takes maxSkew as the limit for each zone. The usual maxSkew of 1 compares the zones instead,
so a pod could not restart at the surviving site while the other site has no pods.
*/}}
{{- define "triadmq.zoneSpread" -}}
{{- $zones := len .root.Values.zones -}}
topologyKey: topology.kubernetes.io/zone
maxSkew: {{ div (add .replicas $zones -1) $zones }}
minDomains: {{ add1 $zones }}
whenUnsatisfiable: DoNotSchedule
labelSelector:
  matchLabels: {{- include "triadmq.selector" . | nindent 4 }}
{{- end -}}

{{/* Restricts a node affinity to the zones. Its terms are alternatives, so each gets the restriction. Takes a dict: zones, affinity. */}}
{{- define "triadmq.zoneAffinity" -}}
{{- $required := "requiredDuringSchedulingIgnoredDuringExecution" -}}
{{- $inZones := dict "key" "topology.kubernetes.io/zone" "operator" "In" "values" .zones -}}
{{- $terms := dig $required "nodeSelectorTerms" list .affinity | default (list dict) -}}
{{- range $term := $terms -}}
{{- $_ := set $term "matchExpressions" (append ($term.matchExpressions | default list) $inZones) -}}
{{- end -}}
{{- set .affinity $required (dict "nodeSelectorTerms" $terms) | toYaml -}}
{{- end -}}
