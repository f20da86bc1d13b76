{{- /*
Each broker group is a StatefulSet with a volume per pod, anti-affinity and a disruption budget of one pod, so a drain of a Kubernetes
node waits until the previous pod votes and has caught up. The preStop hook runs "triad node prepare-stop", so with groupAddress=false a
leader's pod takes about 45 s to stop. A Service has only ready pods, so RocketMQ's consumers cannot read through it without a majority.
broker.nodes is an odd number up to 9, or 4 or 6 with two zones. "helm uninstall" keeps the volumes.
*/}}
{{- /* After "helm upgrade --reuse-values" from an older chart, there are no restore values. */}}
{{- $restore := .Values.broker.restore | default dict }}
{{- include "triadmq.checkRestore" (dict "restore" $restore "archiveUrl" .Values.broker.archiveUrl) }}
{{- include "triadmq.checkSecurity" . }}
{{- include "triadmq.checkName" . }}
{{- include "triadmq.checkZones" . }}
{{- range $g := until (int .Values.broker.groups) }}
{{- $group := include "triadmq.group" (dict "root" $ "index" $g) }}
{{- $name := printf "%s-%s" (include "triadmq.name" $) $group }}
{{- $this := dict "root" $ "component" "broker" "group" $group "name" $name "mode" $.Values.antiAffinity "metricsPort" "5557" "replicas" $.Values.broker.nodes }}
{{- include "triadmq.checkStorage" $this }}
---
apiVersion: v1
kind: Service
metadata:
  name: {{ $name }}
  labels: {{- include "triadmq.labels" $this | nindent 4 }}
spec:
  clusterIP: None
  # A node becomes ready only after an election, for which the nodes must already resolve each other.
  publishNotReadyAddresses: true
  selector: {{- include "triadmq.selector" $this | nindent 4 }}
  ports:
    - {name: vip, port: 10909}
    - {name: client, port: 10911}
    - {name: raft, port: 10912}
    - {name: metrics, port: 5557}
    {{- if $.Values.broker.grpc }}
    - {name: grpc, port: 8081}
    {{- end }}
---
# One address for the group's ready nodes. Each of them forwards to the leader.
apiVersion: v1
kind: Service
metadata:
  name: {{ $name }}-clients
  labels: {{- include "triadmq.labels" $this | nindent 4 }}
spec:
  selector: {{- include "triadmq.selector" $this | nindent 4 }}
  ports:
    - {name: vip, port: 10909}
    - {name: client, port: 10911}
    {{- if $.Values.broker.grpc }}
    - {name: grpc, port: 8081}
    {{- end }}
{{- $externalPort := add $.Values.external.firstBrokerPort $g }}
{{- $_ := set $this "externalPort" $externalPort }}
{{- if $.Values.external.host }}
---
apiVersion: v1
kind: Service
metadata:
  name: {{ $name }}-external
  labels: {{- include "triadmq.labels" $this | nindent 4 }}
spec:
  type: NodePort
  selector: {{- include "triadmq.selector" $this | nindent 4 }}
  ports:
    - {name: client, port: 10911, nodePort: {{ $externalPort }}}
    {{- /* Any node serves all broker groups, so the first group's port is enough. */}}
    {{- if and $.Values.broker.grpc $.Values.external.grpcPort (eq $g 0) }}
    - {name: grpc, port: 8081, nodePort: {{ int $.Values.external.grpcPort }}}
    {{- end }}
{{- end }}
---
apiVersion: apps/v1
kind: StatefulSet
metadata:
  name: {{ $name }}
  labels: {{- include "triadmq.labels" $this | nindent 4 }}
{{- include "triadmq.specWithStrategy" $this }}
  serviceName: {{ $name }}
  replicas: {{ $.Values.broker.nodes }}
  # One node alone never becomes ready.
  podManagementPolicy: Parallel
  minReadySeconds: 10
  selector:
    matchLabels: {{- include "triadmq.selector" $this | nindent 6 }}
  template:
    metadata:
      {{- include "triadmq.podMetadata" $this | nindent 6 }}
    spec:
      {{- include "triadmq.pod" (dict "Values" $.Values "own" $.Values.broker "spread" $this) | nindent 6 }}
        {{- include "triadmq.securityVolume" $.Values.broker | indent 8 }}
        {{- if $.Values.broker.volumes }}
        {{- include "triadmq.userVolumes" $.Values.broker | nindent 8 }}
        {{- end }}
      {{- with $.Values.broker.serviceAccountName }}
      serviceAccountName: {{ . | quote }}
      {{- end }}
      {{- if $.Values.broker.shareProcessNamespace }}
      shareProcessNamespace: true
      {{- end }}
      # The preStop hook gives up after about 105 s. A broker may then take 50 s to close its store.
      terminationGracePeriodSeconds: 180
      affinity: {{- include "triadmq.affinity" $this | nindent 8 }}
      {{- if $restore.url }}
      # Runs before every start of the pod, and restores only before the broker group's first one.
      initContainers:
        - name: restore
          args:
            - triad
            - backup
            - restore
            - {{ include "triadmq.value" $restore.url }}
            - --if-new
            {{- with $restore.time }}
            - {{ printf "--time=%s" . | quote }}
            {{- end }}
            {{- if $restore.dropOldest }}
            - --drop-oldest
            {{- end }}
            {{- if $.Values.broker.securitySecret }}
            - --config=/etc/triadmq/broker.security.properties
            {{- end }}
          {{- include "triadmq.container" $ | nindent 10 }}
            {{- include "triadmq.securityMount" $.Values.broker | indent 12 }}
            {{- with $.Values.broker.volumeMounts }}
            {{- toYaml . | nindent 12 }}
            {{- end }}
            - name: store
              mountPath: /home/rocketmq/store
          {{- include "triadmq.brokerEnv" $this | trim | nindent 10 }}
            - name: TRIAD_CONF_storePathRootDir
              value: /home/rocketmq/store
          terminationMessagePolicy: FallbackToLogsOnError
          resources: {{- toYaml $.Values.broker.resources | nindent 12 }}
      {{- end }}
      containers:
        - name: broker
          args: [broker{{ if $.Values.broker.securitySecret }}, -c, /etc/triadmq/broker.security.properties{{ end }}]
          {{- include "triadmq.container" $ | nindent 10 }}
            {{- include "triadmq.securityMount" $.Values.broker | indent 12 }}
            {{- with $.Values.broker.volumeMounts }}
            {{- toYaml . | nindent 12 }}
            {{- end }}
            - name: store
              mountPath: /home/rocketmq/store
          ports:
            - {name: vip, containerPort: 10909}
            - {name: client, containerPort: 10911}
            - {name: raft, containerPort: 10912}
            - {name: metrics, containerPort: 5557}
            {{- if $.Values.broker.grpc }}
            - {name: grpc, containerPort: 8081}
            {{- end }}
          {{- include "triadmq.brokerEnv" $this | trim | nindent 10 }}
          # The pause lets the Services drop the pod. The stop goes on if the command fails, or if an older image lacks it.
          lifecycle:
            preStop:
              exec:
                command:
                  - sh
                  - -c
                  - sleep 5; exec triad node prepare-stop --wait 10{{ if $.Values.broker.securitySecret }} -c /etc/triadmq/broker.security.properties{{ end }}
          # Recovering a large store may take up to 30 minutes.
          startupProbe:
            httpGet: {path: /healthz, port: metrics}
            periodSeconds: 5
            timeoutSeconds: 5
            failureThreshold: 360
          # Not /readyz: restarting the survivors of a lost majority would not bring it back.
          livenessProbe:
            httpGet: {path: /healthz, port: metrics}
            periodSeconds: 10
            timeoutSeconds: 5
            failureThreshold: 6
          readinessProbe:
            httpGet: {path: /readyz, port: metrics}
            periodSeconds: 5
            timeoutSeconds: 5
            failureThreshold: 2
          resources: {{- toYaml $.Values.broker.resources | nindent 12 }}
  volumeClaimTemplates:
    - apiVersion: v1
      kind: PersistentVolumeClaim
      metadata:
        name: store
      spec:
        accessModes: [ReadWriteOnce]
        {{- with $.Values.broker.storage.className }}
        storageClassName: {{ . | quote }}
        {{- end }}
        resources:
          requests:
            storage: {{ $.Values.broker.storage.size }}
{{- if gt (int $.Values.broker.nodes) 1 }}
---
{{ include "triadmq.disruptionBudget" $this }}
{{- end }}
{{- end }}
