{{/* What the pods have in common. Defaults of newer values are here, because --reuse-values ignores this chart's values.yaml. */}}

{{- define "quorate.labels" -}}
app.kubernetes.io/name: quorate
app.kubernetes.io/instance: {{ .Release.Name }}
{{- end }}

{{- define "quorate.node" -}}
{{ .Release.Name }}-node
{{- end }}

{{/* The names of the storage nodes' pods, as a JSON array. */}}
{{- define "quorate.pods" }}
{{- $names := list }}
{{- range until (int .Values.nodes.replicas) }}
{{- $names = append $names (printf "%s-%d" (include "quorate.node" $) .) }}
{{- end }}
{{- toJson $names }}
{{- end }}

{{/* A storage node's address: release and ordinal. */}}
{{- define "quorate.address" -}}
{{- $node := include "quorate.node" .root -}}
{{ $node }}-{{ .ordinal }}.{{ $node }}.{{ .root.Release.Namespace }}.svc:7101
{{- end }}

{{/* A list of maps as one map. A later entry replaces an earlier one, and null removes it. */}}
{{- define "quorate.overlay" }}
{{- $result := dict }}
{{- range . }}
{{- range $key, $value := . }}
{{- $result = ternary (omit $result $key) (set $result $key $value) (kindIs "invalid" $value) }}
{{- end }}
{{- end }}
{{- toYaml $result }}
{{- end }}

{{/* The labels of the namespaces that may read metrics. */}}
{{- define "quorate.monitoring" }}
{{- $labels := .Values.networkPolicy.monitoring }}
{{- if and (kindIs "map" $labels) (empty $labels) }}
{{- $labels = dict "kubernetes.io/metadata.name" "monitoring" }}
{{- end }}
{{- include "quorate.overlay" (list $labels) }}
{{- end }}

{{/* Where a pod runs: part, which has its values, and affinity. */}}
{{- define "quorate.scheduling" }}
{{- range $key, $value := set (pick .part "nodeSelector" "tolerations" "priorityClassName") "affinity" .affinity }}
{{- if $value }}
{{ toYaml (dict $key $value) }}
{{- end }}
{{- end }}
{{- end }}

{{- define "quorate.pod" }}
enableServiceLinks: false
{{- $context := dict "runAsNonRoot" true "fsGroupChangePolicy" "OnRootMismatch" "seccompProfile" (dict "type" "RuntimeDefault") }}
{{- $ids := ternary dict (dict "runAsUser" 10001 "runAsGroup" 10001 "fsGroup" 10001) (default false .Values.openShift) }}
securityContext: {{- include "quorate.overlay" (list $context $ids .Values.podSecurityContext) | nindent 2 }}
terminationGracePeriodSeconds: 100
{{- with .Values.imagePullSecrets }}
imagePullSecrets: {{- toYaml . | nindent 2 }}
{{- end }}
{{- end }}

{{/* A pod's optional service account. If the chart did not own the older field too, Kubernetes would restore a removed name from it. */}}
{{- define "quorate.account" }}
serviceAccountName: {{ . }}
serviceAccount: {{ . }}
{{- end }}

{{/* The image of a container, and its privileges. */}}
{{- define "quorate.image" }}
image: "{{ .Values.image.repository }}:{{ .Values.image.tag | default .Chart.AppVersion }}"
imagePullPolicy: {{ .Values.image.pullPolicy }}
{{- $context := dict "allowPrivilegeEscalation" false "readOnlyRootFilesystem" true "capabilities" (dict "drop" (list "ALL")) }}
securityContext: {{- include "quorate.overlay" (list $context .Values.containerSecurityContext) | nindent 2 }}
{{- end }}

{{/* Of a server's container: metrics port, which also answers probes. */}}
{{- define "quorate.container" }}
{{- $scheme := ternary "HTTP" "HTTPS" (default false .part.config.plaintext) }}
{{- include "quorate.image" .root }}
{{- /* These two probes would kill a paused pod. */}}
{{- if not .part.paused }}
startupProbe:
  httpGet: {path: /livez, port: metrics, scheme: {{ $scheme }}}
  periodSeconds: 2
  failureThreshold: 150
livenessProbe:
  httpGet: {path: /livez, port: metrics, scheme: {{ $scheme }}}
  periodSeconds: 10
  timeoutSeconds: 5
  failureThreshold: 6
{{- end }}
readinessProbe:
  httpGet: {path: /readyz, port: metrics, scheme: {{ $scheme }}}
  periodSeconds: 2
  timeoutSeconds: 5
  # Of a node: time to get its leaderships back and warm up before the next one is restarted.
  successThreshold: {{ .successes | default 1 }}
resources: {{- toYaml .part.resources | nindent 2 }}
{{- end }}
