{{/* What the pods have in common. */}}

{{- define "quorate.labels" -}}
app.kubernetes.io/name: quorate
app.kubernetes.io/instance: {{ .Release.Name }}
{{- end }}

{{- define "quorate.node" -}}
{{ .Release.Name }}-node
{{- end }}

{{/* A storage node's address: release and ordinal. */}}
{{- define "quorate.address" -}}
{{- $node := include "quorate.node" .root -}}
{{ $node }}-{{ .ordinal }}.{{ $node }}.{{ .root.Release.Namespace }}.svc:7101
{{- end }}

{{- define "quorate.pod" }}
enableServiceLinks: false
securityContext:
  runAsNonRoot: true
  runAsUser: 10001
  runAsGroup: 10001
  fsGroup: 10001
  fsGroupChangePolicy: OnRootMismatch
  seccompProfile: {type: RuntimeDefault}
terminationGracePeriodSeconds: 60
{{- with .Values.imagePullSecrets }}
imagePullSecrets: {{- toYaml . | nindent 2 }}
{{- end }}
{{- end }}

{{/* The image of a container, and its privileges. */}}
{{- define "quorate.image" }}
image: "{{ .Values.image.repository }}:{{ .Values.image.tag | default .Chart.AppVersion }}"
imagePullPolicy: {{ .Values.image.pullPolicy }}
securityContext:
  allowPrivilegeEscalation: false
  readOnlyRootFilesystem: true
  capabilities: {drop: [ALL]}
{{- end }}

{{/* Of a server's container: metrics port, which also answers probes. */}}
{{- define "quorate.container" }}
{{- $scheme := ternary "HTTP" "HTTPS" (default false .part.config.plaintext) }}
{{- include "quorate.image" .root }}
startupProbe:
  httpGet: {path: /livez, port: metrics, scheme: {{ $scheme }}}
  periodSeconds: 2
  failureThreshold: 150
livenessProbe:
  httpGet: {path: /livez, port: metrics, scheme: {{ $scheme }}}
  periodSeconds: 10
  timeoutSeconds: 5
  failureThreshold: 6
readinessProbe:
  httpGet: {path: /readyz, port: metrics, scheme: {{ $scheme }}}
  periodSeconds: 2
  timeoutSeconds: 5
  # Of a node: time to get its leaderships back and warm up before the next one is restarted.
  successThreshold: {{ .successes | default 1 }}
resources: {{- toYaml .part.resources | nindent 2 }}
{{- end }}
