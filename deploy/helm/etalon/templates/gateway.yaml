{{- /* After an upgrade from an earlier chart with --reuse-values, the defaults of `gateway` are missing. */ -}}
{{- $gateway := default dict .Values.gateway -}}
{{- if $gateway.enabled -}}
{{- $_ := required "the defaults of gateway are missing: upgrade once with --reset-then-reuse-values" (and $gateway.tmpSize ($gateway.service).type ($gateway.service).port $gateway.replicas) -}}
{{- $name := printf "%s-gateway" (include "etalon.name" .) -}}
{{- /* Another name than that of the replica, whose Services would otherwise select these pods. */ -}}
{{- $selector := set (include "etalon.selector" . | fromYaml) "app.kubernetes.io/name" "etalon-gateway" -}}
{{- $labels := merge (dict) $selector (include "etalon.labels" . | fromYaml) -}}
{{- $secret := required "set gateway.secret to the name of the Secret with the key and the tokens" $gateway.secret -}}
{{- $database := required "set gateway.database.url, such as postgres://etalon@HOST/etalon" $gateway.database.url -}}
{{- if regexMatch "^[a-z]+://[^/@]*:[^/@]*@|[?&]password=" (default "" $database) -}}
{{- fail "gateway.database.url contains a password, which Helm would store: set gateway.database.passwordSecret" -}}
{{- end -}}
apiVersion: apps/v1
kind: Deployment
metadata:
  name: {{ $name }}
  labels: {{ toJson $labels }}
spec:
  replicas: {{ $gateway.replicas }}
  selector:
    matchLabels: {{ toJson $selector }}
  template:
    metadata:
      labels: {{ toJson $labels }}
    spec:
      automountServiceAccountToken: false
      enableServiceLinks: false
      imagePullSecrets: {{ toJson .Values.image.pullSecrets }}
      nodeSelector: {{ toJson $gateway.nodeSelector }}
      tolerations: {{ toJson $gateway.tolerations }}
      affinity: {{ toJson $gateway.affinity }}
      topologySpreadConstraints:
        - maxSkew: 1
          topologyKey: kubernetes.io/hostname
          whenUnsatisfiable: ScheduleAnyway
          labelSelector: { matchLabels: {{ toJson $selector }} }
      securityContext:
        {{- include "etalon.podSecurity" . | nindent 8 }}
      containers:
        - name: gateway
          {{- include "etalon.container" (dict "Chart" .Chart "Values" (dict "image" .Values.image "resources" $gateway.resources)) | nindent 10 }}
          args:
            - gateway
            - {{ print "--data=" $database | quote }}
            - --genesis=/etc/etalon/config/genesis.json
            - --key=/etc/etalon/gateway/member.key.json
            - --operator-token-file=/etc/etalon/gateway/operator.token
            - --sender-token-file=/etc/etalon/gateway/sender.token
            {{- if .Values.serviceMonitor.enabled }}
            - --reader-token-file=/etc/etalon/gateway/reader.token
            {{- end }}
            - "--host={{ ternary "::" "0.0.0.0" .Values.ipv6 }}"
            {{- if $gateway.tlsSecret }}
            - --tls-certificate=/etc/etalon/tls/tls.crt
            - --tls-key=/etc/etalon/tls/tls.key
            {{- end }}
            {{- range $gateway.args }}
            - {{ quote . }}
            {{- end }}
          env:
            - { name: ETALON_URL, value: {{ join " " $gateway.urls | required "set gateway.urls to the addresses of the replicas" | quote }} }
            - { name: TMPDIR, value: /var/tmp }
            - { name: MALLOC_ARENA_MAX, value: "8" }
            {{- with $gateway.database.passwordSecret }}
            - { name: PGPASSWORD, valueFrom: { secretKeyRef: { name: {{ toJson . }}, key: password } } }
            {{- end }}
            {{- range $variable, $value := $gateway.env }}
            - { name: {{ quote $variable }}, value: {{ quote $value }} }
            {{- end }}
          ports:
            - { name: http, containerPort: 8100 }
          # Not /v1/health: it also fails while the replicas are away, when a gateway still accepts records.
          readinessProbe:
            tcpSocket: { port: http }
            periodSeconds: 5
          # Senders still reach the pod until every node has removed it from the Service.
          lifecycle:
            preStop: { exec: { command: [sleep, "5"] } }
          volumeMounts:
            - { name: config, mountPath: /etc/etalon/config, readOnly: true }
            - { name: secret, mountPath: /etc/etalon/gateway, readOnly: true }
            - { name: tmp, mountPath: /var/tmp }
            {{- if $gateway.tlsSecret }}
            - { name: tls, mountPath: /etc/etalon/tls, readOnly: true }
            {{- end }}
      # Mode 288 is 0440.
      volumes:
        - { name: config, configMap: { name: {{ include "etalon.name" . }}, items: [{ key: genesis.json, path: genesis.json }] } }
        - { name: secret, secret: { secretName: {{ toJson $secret }}, defaultMode: 288 } }
        - { name: tmp, emptyDir: { sizeLimit: {{ toJson $gateway.tmpSize }} } }
        {{- with $gateway.tlsSecret }}
        - { name: tls, secret: { secretName: {{ toJson . }}, defaultMode: 288 } }
        {{- end }}
---
apiVersion: policy/v1
kind: PodDisruptionBudget
metadata:
  name: {{ $name }}
  labels: {{ toJson $labels }}
spec:
  maxUnavailable: 1
  selector:
    matchLabels: {{ toJson $selector }}
---
apiVersion: v1
kind: Service
metadata:
  name: {{ $name }}
  labels: {{ toJson $labels }}
  annotations: {{ toJson $gateway.service.annotations }}
spec:
  type: {{ $gateway.service.type }}
  {{- if .Values.ipv6 }}
  ipFamilyPolicy: PreferDualStack
  {{- end }}
  selector: {{ toJson $selector }}
  ports:
    - { name: http, port: {{ $gateway.service.port }}, targetPort: http }
{{- if .Values.serviceMonitor.enabled }}
---
apiVersion: monitoring.coreos.com/v1
kind: ServiceMonitor
metadata:
  name: {{ $name }}
  labels: {{ merge (dict) (default dict .Values.serviceMonitor.labels) $labels | toJson }}
spec:
  selector:
    matchLabels: {{ toJson $selector }}
  endpoints:
    - port: http
      path: /metrics
      interval: {{ .Values.serviceMonitor.interval }}
      authorization: { credentials: { name: {{ toJson $secret }}, key: reader.token } }
      {{- if $gateway.tlsSecret }}
      scheme: https
      tlsConfig: {{ toJson $gateway.monitorTlsConfig }}
      {{- end }}
      # The alert rules look for this job.
      relabelings:
        - { action: replace, targetLabel: job, replacement: etalon-gateway }
{{- end }}
{{- end }}
