{{/*
The permission to found a cluster: a ConfigMap that exists from the start of an installation until its nodes are ready. Without it, nodes
whose volumes are all lost can't replace the cluster with an empty one.

"helm template" finds no secret, and so grants no permission. Tools such as Argo CD would grant it again with every sync.
*/}}
{{- $name := printf "%s-founding" .Release.Name }}
{{- if lookup "v1" "Secret" .Release.Namespace .Values.secret }}
apiVersion: v1
kind: ConfigMap
metadata:
  name: {{ $name }}
  labels: {{- include "quorate.labels" . | nindent 4 }}
  annotations: {helm.sh/hook: pre-install}
data: {marker_dir: /tmp/founded}

{{- /* Without --job, the rollout waits until all pods are ready. */}}
{{- $node := include "quorate.node" . }}
{{- include "quorate.rollout" (dict "root" . "name" $name "events" "post-install" "args" (list $node)
  "rules" (list
    (dict "verbs" (list "get") "apiGroups" (list "apps") "resources" (list "statefulsets") "resourceNames" (list $node))
    (dict "verbs" (list "get") "apiGroups" (list "") "resources" (list "pods") "resourceNames" (include "quorate.pods" . | fromJsonArray)))) }}
---
# This hook replaces the permission, and is then deleted. An upgrade does that for an installation that has timed out.
apiVersion: v1
kind: ConfigMap
{{- include "quorate.hook" (dict "root" . "name" $name "events" "post-install,post-upgrade,post-delete" "weight" 5) }}
{{- end }}
