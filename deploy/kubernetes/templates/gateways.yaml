{{- $name := printf "%s-gateway" .Release.Name -}}
{{- /* An upgrade with --reuse-values lacks the defaults of this chart. */ -}}
{{- $etcd := .Values.gateways.etcd | default dict -}}
apiVersion: v1
kind: ConfigMap
metadata:
  name: {{ $name }}
  labels: {{- include "quorate.labels" . | nindent 4 }}
data:
  gateway.yaml: |
    {{- $nodes := list }}
    {{- range $n := until (int .Values.nodes.initial) }}
    {{- $nodes = append $nodes (include "quorate.address" (dict "root" $ "ordinal" $n)) }}
    {{- end }}
    {{- $upstream := dict "certificate" "/etc/quorate-keys/gateway.pem" "private_key" "/etc/quorate-keys/gateway.key" "ca" "/etc/quorate-keys/ca.pem" }}
    {{- $tls := pick $upstream "certificate" "private_key" }}
    {{- if .Values.gateways.tlsSecret }}
    {{- $tls = dict "certificate" "/etc/quorate-tls/tls.crt" "private_key" "/etc/quorate-tls/tls.key" }}
    {{- end }}
    {{- $config := dict
      "cluster" (dict "name" .Values.cluster.name "secret_file" "/etc/quorate-keys/cluster.secret" "master_key_file" "/etc/quorate-keys/master.key")
      "gateway" (dict "listen" "0.0.0.0:8443" "metrics_listen" "0.0.0.0:8201")
      "nodes" $nodes
      "tls" $tls
      "upstream_tls" $upstream
      "limits" (dict "shutdown_wait_ms" 10000) }}
    {{- if $etcd.enabled }}
    {{- $_ := set $config "etcd" (dict "listen" "0.0.0.0:2379") }}
    {{- end }}
    {{- if .Values.gateways.issuerSecret }}
    {{- $_ := mergeOverwrite $config (dict "auth" (dict "issuer_secrets" "/etc/quorate-issuers")) }}
    {{- end }}
    {{- if .Values.gateways.issuerCaSecret }}
    {{- $_ := mergeOverwrite $config (dict "auth" (dict "issuer_ca" "/etc/quorate-issuer-ca/ca.crt")) }}
    {{- end }}
    {{- with .Values.gateways.kubernetesIssuer }}
    {{- $cluster := dict "issuer" . "api_server" "kubernetes.default.svc:443" "ca" "/etc/quorate-kubernetes/ca.crt" "token_file" "/etc/quorate-kubernetes/token" }}
    {{- $_ := mergeOverwrite $config (dict "auth" (dict "kubernetes" $cluster)) }}
    {{- end }}
    {{- with .Values.gateways.trustedProxies }}
    {{- $_ := mergeOverwrite $config (dict "auth" (dict "trusted_proxies" .)) }}
    {{- end }}
    {{- toYaml (mergeOverwrite $config .Values.gateways.config) | nindent 4 }}
{{- if .Values.gateways.kubernetesIssuer }}
---
# It needs no role: Kubernetes lets every service account read the issuer's public keys.
apiVersion: v1
kind: ServiceAccount
metadata:
  name: {{ $name }}
  labels: {{- include "quorate.labels" . | nindent 4 }}
{{- end }}
---
apiVersion: v1
kind: Service
metadata:
  name: {{ $name }}
  labels: {{- include "quorate.labels" . | nindent 4 }}
  {{- with .Values.gateways.service.annotations }}
  annotations: {{- toYaml . | nindent 4 }}
  {{- end }}
spec:
  type: {{ .Values.gateways.service.type }}
  {{- with .Values.gateways.service.externalTrafficPolicy }}
  externalTrafficPolicy: {{ . }}
  {{- end }}
  selector: {{- include "quorate.labels" . | nindent 4 }}
    app.kubernetes.io/component: gateway
  ports:
    - {name: https, port: {{ .Values.gateways.service.port }}, targetPort: https}
    {{- if $etcd.enabled }}
    - {name: etcd, port: {{ $etcd.port | default 2379 }}, targetPort: etcd}
    {{- end }}
---
apiVersion: apps/v1
kind: Deployment
metadata:
  name: {{ $name }}
  labels: {{- include "quorate.labels" . | nindent 4 }}
spec:
  replicas: {{ .Values.gateways.replicas }}
  selector:
    matchLabels: {{- include "quorate.labels" . | nindent 6 }}
      app.kubernetes.io/component: gateway
  template:
    metadata:
      labels: {{- include "quorate.labels" . | nindent 8 }}
        app.kubernetes.io/component: gateway
        {{- with .Values.gateways.podLabels }}
        {{- toYaml . | nindent 8 }}
        {{- end }}
      annotations:
        quorate/config: {{ toJson .Values.gateways.config | sha256sum }}
        {{- with .Values.gateways.trustedProxies }}
        quorate/trusted-proxies: {{ toJson . | sha256sum }}
        {{- end }}
        {{- with .Values.gateways.kubernetesIssuer }}
        quorate/kubernetes-issuer: {{ . | quote }}
        {{- end }}
        {{- with .Values.gateways.annotations }}
        {{- toYaml . | nindent 8 }}
        {{- end }}
    spec:
      {{- include "quorate.pod" . | indent 6 }}
      automountServiceAccountToken: false
      {{- if .Values.gateways.kubernetesIssuer }}
      {{- include "quorate.account" $name | indent 6 }}
      {{- end }}
      topologySpreadConstraints:
        {{- with .Values.gateways.topologySpreadConstraints }}
        {{- toYaml . | nindent 8 }}
        {{- else }}
        - maxSkew: 1
          topologyKey: kubernetes.io/hostname
          whenUnsatisfiable: ScheduleAnyway
          labelSelector:
            matchLabels: {{- include "quorate.labels" . | nindent 14 }}
              app.kubernetes.io/component: gateway
        {{- end }}
      {{- include "quorate.scheduling" (dict "part" .Values.gateways "affinity" .Values.gateways.affinity) | indent 6 }}
      containers:
        - name: gateway
          {{- include "quorate.container" (dict "root" . "part" .Values.gateways) | indent 10 }}
          args: [gateway, --config, /etc/quorate/gateway.yaml]
          env:
            - {name: QUORATE_GATEWAY_OPTS, value: {{ .Values.gateways.jvm | quote }}}
            {{- with .Values.gateways.env }}
            {{- toYaml . | nindent 12 }}
            {{- end }}
          ports:
            - {name: https, containerPort: 8443}
            - {name: metrics, containerPort: 8201}
            {{- if $etcd.enabled }}
            - {name: etcd, containerPort: 2379}
            {{- end }}
          volumeMounts:
            - {name: config, mountPath: /etc/quorate}
            - {name: keys, mountPath: /etc/quorate-keys, readOnly: true}
            {{- if .Values.gateways.tlsSecret }}
            - {name: tls, mountPath: /etc/quorate-tls, readOnly: true}
            {{- end }}
            {{- if .Values.gateways.issuerSecret }}
            - {name: issuers, mountPath: /etc/quorate-issuers, readOnly: true}
            {{- end }}
            {{- if .Values.gateways.issuerCaSecret }}
            - {name: issuer-ca, mountPath: /etc/quorate-issuer-ca, readOnly: true}
            {{- end }}
            {{- if .Values.gateways.kubernetesIssuer }}
            - {name: kubernetes, mountPath: /etc/quorate-kubernetes, readOnly: true}
            {{- end }}
            - {name: tmp, mountPath: /tmp}
            {{- with .Values.gateways.extraVolumeMounts }}
            {{- toYaml . | nindent 12 }}
            {{- end }}
      volumes:
        - {name: config, configMap: {name: {{ $name }}}}
        # Without the keys of storage nodes.
        - name: keys
          secret:
            secretName: {{ .Values.secret }}
            defaultMode: 0440
            items:
              {{- range list "cluster.secret" "master.key" "ca.pem" "gateway.pem" "gateway.key" }}
              - {key: {{ . }}, path: {{ . }}}
              {{- end }}
        {{- with .Values.gateways.tlsSecret }}
        - {name: tls, secret: {secretName: {{ . }}, defaultMode: 0440}}
        {{- end }}
        {{- with .Values.gateways.issuerSecret }}
        - {name: issuers, secret: {secretName: {{ . | quote }}, defaultMode: 0440}}
        {{- end }}
        {{- with .Values.gateways.issuerCaSecret }}
        # The secret may also have the authority's private key.
        - {name: issuer-ca, secret: {secretName: {{ . | quote }}, defaultMode: 0440, items: [{key: ca.crt, path: ca.crt}]}}
        {{- end }}
        {{- if .Values.gateways.kubernetesIssuer }}
        - name: kubernetes
          projected:
            sources:
              - serviceAccountToken: {path: token}
              - configMap: {name: kube-root-ca.crt, items: [{key: ca.crt, path: ca.crt}]}
        {{- end }}
        - {name: tmp, emptyDir: {}}
        {{- with .Values.gateways.extraVolumes }}
        {{- toYaml . | nindent 8 }}
        {{- end }}
---
apiVersion: policy/v1
kind: PodDisruptionBudget
metadata:
  name: {{ $name }}
  labels: {{- include "quorate.labels" . | nindent 4 }}
spec:
  maxUnavailable: 1
  selector:
    matchLabels: {{- include "quorate.labels" . | nindent 6 }}
      app.kubernetes.io/component: gateway
{{- if .Values.networkPolicy.enabled }}
---
apiVersion: networking.k8s.io/v1
kind: NetworkPolicy
metadata:
  name: {{ $name }}
  labels: {{- include "quorate.labels" . | nindent 4 }}
spec:
  podSelector:
    matchLabels: {{- include "quorate.labels" . | nindent 6 }}
      app.kubernetes.io/component: gateway
  policyTypes: [Ingress]
  ingress:
    - ports: [{port: https}]
    {{- if $etcd.enabled }}
    - ports: [{port: etcd}]
    {{- end }}
    - from:
        - namespaceSelector:
            matchLabels: {{- include "quorate.monitoring" . | nindent 14 }}
      ports: [{port: metrics}]
{{- end }}
