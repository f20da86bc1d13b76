{{- /*
The StatefulSets use OnDelete, and this Job deletes their outdated pods. It continues for up to 24 hours after Helm has timed out, and
another "helm upgrade" resumes it. It replaces a pod at once if that is not scheduled or its container does not run; if the broker group
has a leader, the pods that wait for "triad node add" must have machines first. Of the running pods it stops one of each StatefulSet at a
time: learners first, when the broker group has a leader; then voters, when the check of safe-to-stop passes with the available pods; and
the leader last. It stops a NameServer when another available one knows all its brokers. It replaces the only NameServer, or a broker
group's only voter, at once and with downtime.

A voter is available after 10 s of readiness, and a NameServer after 30 s. A broker without a vote is never ready, so it only has to
answer. While an updated pod is not scheduled, the Job stops no running pod, because the scheduler could give away the only place where
that pod's volume fits. While an updated pod is unavailable, the Job stops no ready pod and no running learner. It stops no running pod of
a broker group without a leader, so delete those pods yourself if the new values repair it. The Job ends when no pod is outdated and all
pass these checks.

A change of broker.nodes or broker.groups restarts no other pod, unless a zone's share of the pods changes. Lowering broker.nodes fails
while the removed nodes vote, and the log of the Job rollout-prepare gives the reason. Before a rollback to a revision with another volume
size, delete the StatefulSets with --cascade=orphan.

The Job's Role lists pods, deletes the release's server pods, and reads and patches its StatefulSets. The Job must reach the API server,
and ports 10911 and 9876 of the pods. It uses ca.crt and broker.pem of broker.securitySecret, and needs no user. A sidecar that never
exits keeps it from finishing; configure that with rollout.podAnnotations. "helm uninstall" leaves the hooks and one ConfigMap, which this
command deletes: kubectl delete job,rolebinding,role,serviceaccount,configmap -l app.kubernetes.io/instance=RELEASE
*/}}
{{- /* After "helm upgrade --reuse-values" from the 0.2.0 chart, there are no rollout values. */}}
{{- $values := .Values.rollout | default dict }}
{{- if dig "enabled" true $values }}
{{- $prefix := include "triadmq.name" . }}
{{- $name := printf "%s-rollout" $prefix }}
{{- $labels := include "triadmq.labels" (dict "root" . "component" "rollout") }}
{{- $sizes := dict (printf "%s-namesrv" $prefix) .Values.namesrv.replicas }}
{{- range $g := until (int .Values.broker.groups) }}
{{- $_ := set $sizes (printf "%s-%s" $prefix (include "triadmq.group" (dict "root" $ "index" $g))) $.Values.broker.nodes }}
{{- end }}
{{- $image := deepCopy .Values.image }}
{{- if $values.imageTag }}
{{- $_ := set $image "tag" $values.imageTag }}
{{- end }}
{{- $certified := ternary "namesrv" "broker" (empty .Values.broker.securitySecret) }}
{{- $security := get .Values $certified }}
{{- $tls := dict "TRIAD_TLS" "insecure" }}
{{- if $security.securitySecret }}
{{- /* The Job dials IP addresses, which no certificate names. */}}
{{- $tls = dict "TRIAD_TLS" "any-name" "TRIAD_TLS_CA" "/etc/triadmq/ca.crt" "TRIAD_TLS_CERT" (printf "/etc/triadmq/%s.pem" $certified) }}
{{- end }}
{{- $hook := dict "helm.sh/hook" "pre-upgrade,pre-rollback" "helm.sh/hook-weight" "-1" "argocd.argoproj.io/hook" "PreSync" "argocd.argoproj.io/sync-wave" "-1" }}
{{- $metadata := dict "name" $name "labels" (fromYaml $labels) "annotations" $hook | toYaml }}
apiVersion: v1
kind: ServiceAccount
metadata: {{- $metadata | nindent 2 }}
---
apiVersion: rbac.authorization.k8s.io/v1
kind: Role
metadata: {{- $metadata | nindent 2 }}
rules:
  - apiGroups: [apps]
    resources: [statefulsets]
    verbs: [get, patch]
    resourceNames: {{ keys $sizes | sortAlpha | toJson }}
  - apiGroups: [""]
    resources: [pods]
    verbs: [list]
  - apiGroups: [""]
    resources: [pods]
    verbs: [delete]
    resourceNames:
      {{- range $set, $size := $sizes }}
      {{- range until (int $size) }}
      - {{ $set }}-{{ . }}
      {{- end }}
      {{- end }}
---
apiVersion: rbac.authorization.k8s.io/v1
kind: RoleBinding
metadata: {{- $metadata | nindent 2 }}
roleRef: {apiGroup: rbac.authorization.k8s.io, kind: Role, name: {{ $name }}}
subjects:
  - {kind: ServiceAccount, name: {{ $name }}, namespace: {{ .Release.Namespace | quote }}}
{{- range $prepare := list true false }}
---
apiVersion: batch/v1
kind: Job
metadata:
  name: {{ $name }}{{ if $prepare }}-prepare{{ end }}
  labels: {{- $labels | nindent 4 }}
  annotations:
    helm.sh/hook: {{ ternary "pre-upgrade,pre-rollback" "post-upgrade,post-rollback" $prepare }}
    {{- /* Argo CD would run a post-upgrade hook only when all pods are ready, so it could never replace a broken one. */}}
    argocd.argoproj.io/hook: {{ ternary "PreSync" "Sync" $prepare }}
spec:
  backoffLimit: {{ ternary 0 6 $prepare }}
  activeDeadlineSeconds: 86400
  ttlSecondsAfterFinished: 86400
  template:
    metadata:
      {{- include "triadmq.podMetadata" (dict "root" $ "component" "rollout") | nindent 6 }}
    spec:
      restartPolicy: Never
      serviceAccountName: {{ $name }}
      {{- include "triadmq.pod" (dict "Values" $.Values "own" $values "token" true) | nindent 6 }}
        {{- include "triadmq.securityVolume" $security | indent 8 }}
        {{- if $values.volumes }}
        {{- include "triadmq.userVolumes" $values | nindent 8 }}
        {{- end }}
      containers:
        - name: rollout
          args: [triad, upgrade, pods{{ if $prepare }}, --prepare{{ end }}{{ range $set, $size := $sizes }}, {{ $set }}={{ $size }}{{ end }}]
          {{- include "triadmq.container" (dict "Values" (dict "image" $image) "Chart" $.Chart) | nindent 10 }}
            {{- include "triadmq.securityMount" $security | indent 12 }}
            {{- with $values.volumeMounts }}
            {{- toYaml . | nindent 12 }}
            {{- end }}
          env:
            {{- include "triadmq.userEnv" (dict "env" (mergeOverwrite $tls ($values.env | default dict))) | indent 12 }}
          resources: {{- toYaml ($values.resources | default $.Values.console.resources) | nindent 12 }}
{{- end }}
{{- end }}
