{{/* Rejects values that would harm the cluster. values.schema.json has the rules for single values. */}}
{{- define "quorate.checks" }}
{{- $node := include "quorate.node" . }}
{{- $initial := int .Values.nodes.initial }}
{{- $replicas := int .Values.nodes.replicas }}

{{- if not (regexMatch "^[a-z][a-z0-9-]{0,24}$" .Release.Name) }}
{{- fail "the release's name must be 1 to 25 lower-case letters, digits and dashes, a letter first: nodes are named after it" }}
{{- end }}
{{- if lt $replicas $initial }}
{{- fail (printf "nodes.replicas (%d) is less than nodes.initial (%d), which would stop voters: raise nodes.replicas, or lower both for a new cluster" $replicas $initial) }}
{{- end }}
{{- range .Values.nodes.rejoin }}
{{- if ge (int .) $initial }}
{{- fail (printf "nodes.rejoin has %d, which is not below nodes.initial (%d): remove it, since such nodes always join with a token" (int .) $initial) }}
{{- end }}
{{- end }}

{{- /* These checks compare with the installed objects, which "helm template" can't see. */}}
{{- if .Release.IsUpgrade }}
{{- with lookup "v1" "ConfigMap" .Release.Namespace $node }}
{{- $peers := len (splitList "," (regexFind "QUORATE_PEERS=.*" .data.start)) }}
{{- if ne $peers $initial }}
{{- fail (printf "nodes.initial can't change from %d to %d, because it names the nodes that founded the cluster: set nodes.replicas to add or remove nodes" $peers $initial) }}
{{- end }}
{{- end }}
{{- with lookup "apps/v1" "StatefulSet" .Release.Namespace $node }}
{{- if lt $replicas (sub (int .spec.replicas) 1) }}
{{- fail (printf "nodes.replicas can't fall from %d to %d at once, because a group could lose its quorum: drain and remove one node at a time, as docs/operating/KUBERNETES.md describes" (int .spec.replicas) $replicas) }}
{{- end }}
{{- end }}
{{- end }}
{{- end }}
