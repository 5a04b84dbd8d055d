{{/* Hooks that keep pods with replicas, and restart the outdated pods of storage nodes. Their objects, and so their rights, exist only during an upgrade. */}}

{{/* The metadata of a hook's object: root, name, events, weight. */}}
{{- define "quorate.hook" }}
metadata:
  name: {{ .name }}
  labels: {{- include "quorate.labels" .root | nindent 4 }}
  annotations:
    helm.sh/hook: {{ .events }}
    helm.sh/hook-weight: {{ .weight | quote }}
    helm.sh/hook-delete-policy: before-hook-creation,hook-succeeded
    helm.sh/hook-output-log-policy: hook-failed
{{- end }}

{{/* A job that runs quorate kubernetes-rollout with a role of its own: root, name, events, rules, args. Optional: retries, and
ca for a job that mounts the cluster's authority. */}}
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
  backoffLimit: {{ hasKey . "retries" | ternary .retries 2 }}
  template:
    metadata:
      labels: {{- include "quorate.labels" .root | nindent 8 }}
        app.kubernetes.io/component: rollout
        {{- with ($values.rollout).podLabels }}
        {{- toYaml . | nindent 8 }}
        {{- end }}
      {{- with ($values.rollout).annotations }}
      annotations: {{- toYaml . | nindent 8 }}
      {{- end }}
    spec:
      {{- include "quorate.pod" .root | indent 6 }}
      serviceAccountName: {{ .name }}
      restartPolicy: Never
      {{- include "quorate.scheduling" (dict "part" $values.nodes "affinity" (pick ($values.nodes.affinity | default dict) "nodeAffinity")) | indent 6 }}
      containers:
        - name: rollout
          {{- include "quorate.image" .root | indent 10 }}
          args: {{ toJson (prepend .args "kubernetes-rollout") }}
          resources: {requests: {cpu: 100m, memory: 256Mi}, limits: {memory: 256Mi}}
      {{- if .ca }}
          volumeMounts: [{name: ca, mountPath: /etc/quorate-keys, readOnly: true}]
      volumes:
        - {name: ca, secret: {secretName: {{ $values.secret }}, optional: true, items: [{key: ca.pem, path: ca.pem}]}}
      {{- end }}
{{- end }}

{{- $node := include "quorate.node" . }}
{{- $set := dict "apiGroups" (list "apps") "resources" (list "statefulsets") "resourceNames" (list $node) }}
{{- $pods := dict "apiGroups" (list "") "resourceNames" (include "quorate.pods" . | fromJsonArray) }}

{{- $installed := dict }}
{{- if .Release.IsUpgrade }}
{{- $installed = lookup "apps/v1" "StatefulSet" .Release.Namespace $node }}
{{- end }}

{{- /* An upgrade that begins or ends a pause has no rollout, which would wait in vain for the lost pods. */}}
{{- $recovers := not (empty .Values.nodes.paused) }}
{{- with $installed }}
{{- range (first .spec.template.spec.containers).env }}
{{- $recovers = or $recovers (eq .name "PAUSED_NODES") }}
{{- end }}
{{- end }}
{{- $job := printf "%s-rollout" .Release.Name }}
{{- include "quorate.rollout" (dict "root" . "name" $job "events" (ternary "post-rollback" "post-upgrade,post-rollback" $recovers)
  "args" (list "--job" $job $node)
  "rules" (list
    (dict "verbs" (list "get") "apiGroups" (list "batch") "resources" (list "jobs") "resourceNames" (list $job))
    (merge (dict "verbs" (list "get")) $set)
    (merge (dict "verbs" (list "get") "resources" (list "pods")) $pods)
    (merge (dict "verbs" (list "create") "resources" (list "pods/eviction")) $pods))) }}

{{- /*
A rollback renders nothing: it runs the hooks that are stored with its target. So every revision has this hook, with its own number of
pods. An upgrade skips it only if it is known to remove no pod, which "helm template" can't know.
*/}}
{{- $events := "pre-upgrade,pre-rollback" }}
{{- if and $installed (le (int $installed.spec.replicas) (int .Values.nodes.replicas)) }}
{{- $events = "pre-rollback" }}
{{- end }}
{{- $tls := not .Values.nodes.config.plaintext }}
{{- $url := printf "%s://POD.%s.%s.svc:7201/placement" (ternary "https" "http" $tls) $node .Release.Namespace }}
{{- $args := list (printf "--check-size=%d" (int .Values.nodes.replicas)) (printf "--placement-url=%s" $url) }}
{{- if $tls }}
{{- $args = append $args "--node-ca=/etc/quorate-keys/ca.pem" }}
{{- end }}
{{- include "quorate.rollout" (dict "root" . "name" (printf "%s-check" .Release.Name) "events" $events "retries" 0 "ca" $tls
  "args" (append $args $node)
  "rules" (list (merge (dict "verbs" (list "get")) $set))) }}

{{- /* Server-side apply can't replace the strategy RollingUpdate: it keeps the defaults below it, which OnDelete forbids. */}}
{{- if and $installed (ne $installed.spec.updateStrategy.type "OnDelete") }}
{{- include "quorate.rollout" (dict "root" . "name" (printf "%s-take-over" .Release.Name) "events" "pre-upgrade"
  "args" (list "--take-over" $node)
  "rules" (list (merge (dict "verbs" (list "patch")) $set))) }}
{{- end }}
