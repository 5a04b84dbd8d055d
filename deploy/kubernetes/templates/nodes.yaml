{{- include "quorate.checks" . }}
{{- $node := include "quorate.node" . }}
{{- /* With --reuse-values, the values are those of an earlier chart, which may lack this key. */}}
{{- $account := .Values.nodes.serviceAccount | default dict }}
{{- $accountName := $account.name | default (ternary "" $node (empty $account.annotations)) }}
{{- with $account.annotations }}
apiVersion: v1
kind: ServiceAccount
metadata:
  name: {{ $accountName }}
  labels: {{- include "quorate.labels" $ | nindent 4 }}
  annotations: {{- toYaml . | nindent 4 }}
{{- end }}
---
apiVersion: v1
kind: ConfigMap
metadata:
  name: {{ $node }}
  labels: {{- include "quorate.labels" . | nindent 4 }}
data:
  # What differs between nodes, and whether one joins, is in the environment.
  node.yaml: |
    {{- $peers := list }}
    {{- $addresses := list }}
    {{- range $n := until (int .Values.nodes.initial) }}
    {{- $address := include "quorate.address" (dict "root" $ "ordinal" $n) }}
    {{- $peers = append $peers (printf "%s-%d=%s" $node $n $address) }}
    {{- $addresses = append $addresses $address }}
    {{- end }}
    {{- $config := dict
      "cluster" (dict "name" .Values.cluster.name "secret_file" "/etc/quorate-keys/cluster.secret" "master_key_file" "/etc/quorate-keys/master.key")
      "node" (dict "data_dir" "/var/lib/quorate/data" "listen" "0.0.0.0:7101" "metrics_listen" "0.0.0.0:7201")
      "tls" (dict "ca" "/etc/quorate-keys/ca.pem") }}
    {{- toYaml (mergeOverwrite $config .Values.nodes.config) | nindent 4 }}
  start: |
    #!/bin/sh
    # Starts the node, or runs "quorate node" with the given options, such as --recover-meta.
    n=${QUORATE_NODE_ID##*-}
    case "$#: $PAUSED_NODES " in 0:*" $n "*)
      echo "node not started, because nodes.paused lists it node=$QUORATE_NODE_ID"
      trap 'exit 0' TERM
      while :; do sleep 1; done
    esac
    # Nodes of the new cluster know each other; later ones join it.
    case " {{ join " " .Values.nodes.rejoin }} " in *" $n "*) n=joins ;; esac
    if [ "$n" != joins ] && [ "$n" -lt {{ .Values.nodes.initial }} ]; then
      export QUORATE_PEERS={{ join "," $peers }}
      export QUORATE_BOOTSTRAP_ADMIN_PASSWORD_HASH_FILE=/etc/quorate-keys/admin.hash
    else
      export QUORATE_JOIN_ADDRESSES={{ join "," $addresses }}
      # A node that has joined needs none any more.
      token=/etc/quorate-keys/join.token
      [ -e "$token" ] || token=/etc/quorate-keys/cluster.secret
      export QUORATE_JOIN_TOKEN_FILE=$token
    fi
    exec quorate node --config /etc/quorate/node.yaml "$@"
---
apiVersion: v1
kind: Service
metadata:
  name: {{ $node }}
  labels: {{- include "quorate.labels" . | nindent 4 }}
spec:
  clusterIP: None
  # Nodes must find each other before they can be ready.
  publishNotReadyAddresses: true
  selector: {{- include "quorate.labels" . | nindent 4 }}
    app.kubernetes.io/component: node
  ports:
    - {name: grpc, port: 7101, targetPort: grpc}
    - {name: metrics, port: 7201, targetPort: metrics}
---
apiVersion: apps/v1
kind: StatefulSet
metadata:
  name: {{ $node }}
  labels: {{- include "quorate.labels" . | nindent 4 }}
spec:
  serviceName: {{ $node }}
  replicas: {{ .Values.nodes.replicas }}
  # A new cluster is founded only when all initial nodes run, and no node is ever ready without a majority.
  podManagementPolicy: Parallel
  # A RollingUpdate would delete a ready pod while another one is down. The job in rollout.yaml restarts the pods instead.
  updateStrategy: {type: OnDelete, rollingUpdate: null}
  selector:
    matchLabels: {{- include "quorate.labels" . | nindent 6 }}
      app.kubernetes.io/component: node
  template:
    metadata:
      labels: {{- include "quorate.labels" . | nindent 8 }}
        app.kubernetes.io/component: node
        {{- with .Values.nodes.podLabels }}
        {{- toYaml . | nindent 8 }}
        {{- end }}
      annotations:
        quorate/config: {{ toJson .Values.nodes.config | sha256sum }}
        {{- with $account.annotations }}
        # A pod gets the account's cloud role when it is created.
        quorate/service-account: {{ toJson . | sha256sum }}
        {{- end }}
        {{- with .Values.nodes.annotations }}
        {{- toYaml . | nindent 8 }}
        {{- end }}
    spec:
      {{- include "quorate.pod" . | indent 6 }}
      automountServiceAccountToken: false
      {{- with $accountName }}
      {{- include "quorate.account" . | indent 6 }}
      {{- end }}
      {{- $affinity := deepCopy (.Values.nodes.affinity | default dict) }}
      {{- if .Values.nodes.spread }}
      {{- $labels := set (include "quorate.labels" . | fromYaml) "app.kubernetes.io/component" "node" }}
      {{- $rule := dict "topologyKey" "kubernetes.io/hostname" "labelSelector" (dict "matchLabels" $labels) }}
      {{- $anti := $affinity.podAntiAffinity | default dict }}
      {{- $required := "requiredDuringSchedulingIgnoredDuringExecution" }}
      {{- $_ := set $affinity "podAntiAffinity" (set $anti $required (append (get $anti $required | default list) $rule)) }}
      {{- end }}
      topologySpreadConstraints:
        {{- with .Values.nodes.topologySpreadConstraints }}
        {{- toYaml . | nindent 8 }}
        {{- else }}
        - maxSkew: 1
          topologyKey: topology.kubernetes.io/zone
          whenUnsatisfiable: ScheduleAnyway
          labelSelector:
            matchLabels: {{- include "quorate.labels" . | nindent 14 }}
              app.kubernetes.io/component: node
        {{- end }}
      {{- include "quorate.scheduling" (dict "part" .Values.nodes "affinity" $affinity) | indent 6 }}
      containers:
        - name: node
          {{- include "quorate.container" (dict "root" . "part" .Values.nodes "successes" 15) | indent 10 }}
          command: [sh, /etc/quorate/start]
          env:
            - {name: QUORATE_NODE_ID, valueFrom: {fieldRef: {fieldPath: metadata.name}}}
            # Kubernetes 1.35 and later tell it; before, it is empty.
            - {name: QUORATE_NODE_ZONE, valueFrom: {fieldRef: {fieldPath: "metadata.labels['topology.kubernetes.io/zone']"}}}
            - {name: QUORATE_NODE_ADVERTISE, value: "$(QUORATE_NODE_ID).{{ $node }}.{{ .Release.Namespace }}.svc:7101"}
            - {name: QUORATE_TLS_CERTIFICATE, value: /etc/quorate-keys/$(QUORATE_NODE_ID).pem}
            - {name: QUORATE_TLS_PRIVATE_KEY, value: /etc/quorate-keys/$(QUORATE_NODE_ID).key}
            - {name: QUORATE_NODE_OPTS, value: {{ .Values.nodes.jvm | quote }}}
            # A node founds a cluster only if it has a writable directory here: see founding.yaml.
            - {name: QUORATE_BOOTSTRAP_MARKER_DIR, valueFrom: {configMapKeyRef: {name: {{ .Release.Name }}-founding, key: marker_dir, optional: true}}}
            {{- with .Values.nodes.paused }}
            - {name: PAUSED_NODES, value: {{ join " " . | quote }}}
            {{- end }}
            {{- with .Values.nodes.env }}
            {{- toYaml . | nindent 12 }}
            {{- end }}
          ports:
            - {name: grpc, containerPort: 7101}
            - {name: metrics, containerPort: 7201}
          volumeMounts:
            - {name: data, mountPath: /var/lib/quorate}
            - {name: config, mountPath: /etc/quorate}
            - {name: keys, mountPath: /etc/quorate-keys, readOnly: true}
            - {name: tmp, mountPath: /tmp}
            {{- with .Values.nodes.extraVolumeMounts }}
            {{- toYaml . | nindent 12 }}
            {{- end }}
      volumes:
        - {name: config, configMap: {name: {{ $node }}}}
        - {name: keys, secret: {secretName: {{ .Values.secret }}, defaultMode: 0440}}
        - {name: tmp, emptyDir: {}}
        {{- with .Values.nodes.extraVolumes }}
        {{- toYaml . | nindent 8 }}
        {{- end }}
  volumeClaimTemplates:
    - metadata:
        name: data
      spec:
        accessModes: [ReadWriteOnce]
        {{- with .Values.nodes.storage.className }}
        storageClassName: {{ . }}
        {{- end }}
        resources: {requests: {storage: {{ .Values.nodes.storage.size }}}}
---
apiVersion: policy/v1
kind: PodDisruptionBudget
metadata:
  name: {{ $node }}
  labels: {{- include "quorate.labels" . | nindent 4 }}
spec:
  maxUnavailable: 1
  selector:
    matchLabels: {{- include "quorate.labels" . | nindent 6 }}
      app.kubernetes.io/component: node
{{- if .Values.networkPolicy.enabled }}
---
apiVersion: networking.k8s.io/v1
kind: NetworkPolicy
metadata:
  name: {{ $node }}
  labels: {{- include "quorate.labels" . | nindent 4 }}
spec:
  podSelector:
    matchLabels: {{- include "quorate.labels" . | nindent 6 }}
      app.kubernetes.io/component: node
  policyTypes: [Ingress]
  ingress:
    - from:
        - podSelector:
            matchLabels: {{- include "quorate.labels" . | nindent 14 }}
      ports: [{port: grpc}]
    - from:
        - namespaceSelector:
            matchLabels: {{- include "quorate.monitoring" . | nindent 14 }}
        - podSelector:
            matchLabels: {{- include "quorate.labels" . | nindent 14 }}
              app.kubernetes.io/component: rollout
      ports: [{port: metrics}]
{{- end }}
