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
{{- range .Values.nodes.paused }}
{{- if ge (int .) $replicas }}
{{- fail (printf "nodes.paused has %d, but there is no such pod: list numbers below nodes.replicas (%d)" (int .) $replicas) }}
{{- end }}
{{- end }}
{{- range $part := list "nodes" "gateways" "rollout" }}
{{- range $label, $_ := (index $.Values $part | default dict).podLabels }}
{{- if regexMatch "^app.kubernetes.io/(name|instance|component)$" $label }}
{{- fail (printf "%s.podLabels has %s, by which the chart selects its pods: use another label" $part $label) }}
{{- end }}
{{- end }}
{{- end }}
{{- include "quorate.volumeChecks" .Values.nodes }}
{{- if .Release.IsUpgrade }}
{{- include "quorate.upgradeChecks" . }}
{{- end }}
{{- end }}

{{/* Kubernetes can accept a StatefulSet with wrong volumes, and then fail to replace its pods. */}}
{{- define "quorate.volumeChecks" }}
{{- $names := list "data" "config" "keys" "tmp" }}
{{- range .extraVolumes }}
{{- if has .name $names }}
{{- fail (printf "nodes.extraVolumes has %s, which is the name of another volume: rename it" .name) }}
{{- end }}
{{- $names = append $names .name }}
{{- end }}
{{- $paths := list "/var/lib/quorate" "/var/lib/quorate/data" "/etc/quorate" "/etc/quorate-keys" "/tmp" }}
{{- range .extraVolumeMounts }}
{{- if not (has .name $names) }}
{{- fail (printf "nodes.extraVolumeMounts has %s, but there is no such volume: add it to nodes.extraVolumes" .name) }}
{{- end }}
{{- if has (clean .mountPath) $paths }}
{{- fail (printf "nodes.extraVolumeMounts would hide %s: choose another mountPath" .mountPath) }}
{{- end }}
{{- $paths = append $paths (clean .mountPath) }}
{{- end }}
{{- end }}

{{/* These checks compare with the installed objects, which "helm template" can't see. */}}
{{- define "quorate.upgradeChecks" }}
{{- $node := include "quorate.node" . }}
{{- $nodes := .Values.nodes }}
{{- $initial := int $nodes.initial }}
{{- $replicas := int $nodes.replicas }}

{{- with lookup "v1" "ConfigMap" .Release.Namespace $node }}
{{- $peers := len (splitList "," (regexFind "QUORATE_PEERS=.*" .data.start)) }}
{{- if ne $peers $initial }}
{{- fail (printf "nodes.initial can't change from %d to %d, because it names the nodes that founded the cluster: set nodes.replicas to add or remove nodes" $peers $initial) }}
{{- end }}
{{- $config := index .data "node.yaml" | fromYaml }}
{{- $name := (($nodes.config).cluster).name | default $.Values.cluster.name | toString }}
{{- if ne (toString $config.cluster.name) $name }}
{{- fail (printf "cluster.name can't change from %v to %s, because the nodes would reject their volumes: set cluster.name=%[1]v" $config.cluster.name $name) }}
{{- end }}
{{- if ne $config.node.data_dir ((($nodes.config).node).data_dir | default "/var/lib/quorate/data") }}
{{- fail (printf "nodes.config.node.data_dir can't change, because the nodes would start empty: set it to %s" $config.node.data_dir) }}
{{- end }}
{{- end }}

{{- with lookup "apps/v1" "StatefulSet" .Release.Namespace $node }}
{{- if lt $replicas (sub (int .spec.replicas) 1) }}
{{- fail (printf "nodes.replicas can't fall from %d to %d at once, because a group could lose its quorum: drain and remove one node at a time, as docs/operating/KUBERNETES.md describes" (int .spec.replicas) $replicas) }}
{{- end }}

{{- /* Kubernetes rejects these too, but only after Helm has changed other objects. It rewrites 1024Mi as 1Gi, so only equal units are compared. */}}
{{- $claim := (first .spec.volumeClaimTemplates).spec }}
{{- $before := toString $claim.resources.requests.storage }}
{{- $size := toString $nodes.storage.size }}
{{- if and (ne $before $size) (eq (trimAll "0123456789" $before) (trimAll "0123456789" $size)) }}
{{- fail (printf "nodes.storage.size can't change from %s to %s in an existing StatefulSet: follow \"Enlarge the volumes\" in docs/operating/KUBERNETES.md" $before $size) }}
{{- end }}
{{- if ne (default "" $claim.storageClassName) (default "" $nodes.storage.className) }}
{{- fail (printf "nodes.storage.className can't change, because volumes keep their class: set it to %q" (default "" $claim.storageClassName)) }}
{{- end }}

{{- /* A secret without the first node's certificate is not the source of the certificates. */}}
{{- range $n := untilStep (int (max .spec.replicas $initial)) $replicas 1 }}
{{- $files := (lookup "v1" "Secret" $.Release.Namespace $.Values.secret).data | default dict }}
{{- range list (printf "%s-%d.pem" $node $n) (printf "%s-%d.key" $node $n) "join.token" }}
{{- if and (hasKey $files (printf "%s-0.pem" $node)) (not (hasKey $files .)) }}
{{- fail (printf "%s-%d can't join, because the secret %s lacks %s: follow \"Add a node\" in docs/operating/KUBERNETES.md" $node $n $.Values.secret .) }}
{{- end }}
{{- end }}
{{- end }}
{{- end }}
{{- end }}
