{{- /*
The controller should redirect HTTP to HTTPS, if need be through annotations. The console sees the controller's address for all visitors,
so they share one limit on wrong passwords. For single sign-on, publicUrl is this Ingress's address, and console.existingSecret must have
the console's own TRIAD_ACCESS_KEY and TRIAD_SECRET_KEY. A changed sso.yaml needs a restart of the console's Deployment.
*/}}
{{- $ingress := .Values.console.ingress | default dict }}
{{- if $ingress.enabled }}
{{- if not .Values.console.enabled }}
{{- fail "console.ingress needs console.enabled" }}
{{- end }}
{{- $name := printf "%s-console" (include "triadmq.name" .) }}
{{- $host := required "console.ingress needs console.ingress.host" $ingress.host }}
apiVersion: networking.k8s.io/v1
kind: Ingress
metadata:
  name: {{ $name }}
  labels: {{- include "triadmq.labels" (dict "root" . "component" "console") | nindent 4 }}
  {{- with $ingress.annotations }}
  annotations:
    {{- range $key, $value := . }}
    {{ $key | quote }}: {{ include "triadmq.text" $value | toJson }}
    {{- end }}
  {{- end }}
spec:
  {{- with $ingress.className }}
  ingressClassName: {{ . | quote }}
  {{- end }}
  {{- if dig "tls" true $ingress }}
  tls:
    - hosts: [{{ $host | quote }}]
      {{- with $ingress.tlsSecret }}
      secretName: {{ . | quote }}
      {{- end }}
  {{- end }}
  rules:
    # The console's links and its cookie start at /, so it needs a host of its own.
    - host: {{ $host | quote }}
      http:
        paths:
          - path: /
            pathType: Prefix
            backend:
              service:
                name: {{ $name }}
                port: {name: http}
{{- end }}
