{{/* Hooks that restart the outdated pods of storage nodes. Their objects, and so their rights, exist only during an upgrade. */}}

{{/* The metadata of a hook's object: root, name, events, weight. */}}
{{- define "quorate.hook" }}
metadata:
  name: {{ .name }}
  labels: {{- include "quorate.labels" .root | nindent 4 }}
  annotations:
    helm.sh/hook: {{ .events }}
    helm.sh/hook-weight: {{ .weight | quote }}
    helm.sh/hook-delete-policy: before-hook-creation,hook-succeeded
{{- end }}

{{/* A job that runs quorate kubernetes-rollout with a role of its own: root, name, events, rules, args. */}}
{{- define "quorate.rollout" }}
{{- $values := .root.Values }}
---
apiVersion: v1
kind: ServiceAccount
{{- include "quorate.hook" (set . "weight" 1) }}
---
apiVersion: rbac.authorization.k8s.io/v1
kind: Role
{{- include "quorate.hook" (set . "weight" 2) }}
rules: {{- toYaml .rules | nindent 2 }}
---
apiVersion: rbac.authorization.k8s.io/v1
kind: RoleBinding
{{- include "quorate.hook" (set . "weight" 3) }}
roleRef: {apiGroup: rbac.authorization.k8s.io, kind: Role, name: {{ .name }}}
subjects: [{kind: ServiceAccount, name: {{ .name }}, namespace: {{ .root.Release.Namespace | quote }}}]
---
apiVersion: batch/v1
kind: Job
{{- include "quorate.hook" (set . "weight" 4) }}
spec:
  backoffLimit: 2
  template:
    metadata:
      labels: {{- include "quorate.labels" .root | nindent 8 }}
        app.kubernetes.io/component: rollout
      {{- with ($values.rollout).annotations }}
      annotations: {{- toYaml . | nindent 8 }}
      {{- end }}
    spec:
      {{- include "quorate.pod" .root | indent 6 }}
      serviceAccountName: {{ .name }}
      restartPolicy: Never
      {{- with $values.nodes.nodeSelector }}
      nodeSelector: {{- toYaml . | nindent 8 }}
      {{- end }}
      {{- with $values.nodes.tolerations }}
      tolerations: {{- toYaml . | nindent 8 }}
      {{- end }}
      containers:
        - name: rollout
          {{- include "quorate.image" .root | indent 10 }}
          args: {{ toJson (prepend .args "kubernetes-rollout") }}
          resources: {requests: {cpu: 100m, memory: 256Mi}, limits: {memory: 256Mi}}
{{- end }}

{{- $node := include "quorate.node" . }}
{{- $set := dict "apiGroups" (list "apps") "resources" (list "statefulsets") "resourceNames" (list $node) }}
{{- $names := list }}
{{- range until (int .Values.nodes.replicas) }}
{{- $names = append $names (printf "%s-%d" $node .) }}
{{- end }}
{{- $pods := dict "apiGroups" (list "") "resourceNames" $names }}

{{- $job := printf "%s-rollout" .Release.Name }}
{{- include "quorate.rollout" (dict "root" . "name" $job "events" "post-upgrade,post-rollback"
  "args" (list "--job" $job $node)
  "rules" (list
    (dict "verbs" (list "get") "apiGroups" (list "batch") "resources" (list "jobs") "resourceNames" (list $job))
    (merge (dict "verbs" (list "get")) $set)
    (merge (dict "verbs" (list "get") "resources" (list "pods")) $pods)
    (merge (dict "verbs" (list "create") "resources" (list "pods/eviction")) $pods))) }}

{{- /* Server-side apply can't replace the strategy RollingUpdate: it keeps the defaults below it, which OnDelete forbids. */}}
{{- $installed := dict }}
{{- if .Release.IsUpgrade }}
{{- $installed = lookup "apps/v1" "StatefulSet" .Release.Namespace $node }}
{{- end }}
{{- if and $installed (ne $installed.spec.updateStrategy.type "OnDelete") }}
{{- include "quorate.rollout" (dict "root" . "name" (printf "%s-take-over" .Release.Name) "events" "pre-upgrade"
  "args" (list "--take-over" $node)
  "rules" (list (merge (dict "verbs" (list "patch")) $set))) }}
{{- end }}
