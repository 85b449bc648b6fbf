{{- $name := include "etalon.name" . -}}
{{- $live := include "etalon.probe" (dict "path" "/v1/live" "tls" .Values.api.tlsSecret) -}}
apiVersion: apps/v1
kind: StatefulSet
metadata:
  name: {{ $name }}
  labels: {{- include "etalon.labels" . | nindent 4 }}
spec:
  # Never more: two processes with one key contradict each other.
  replicas: 1
  serviceName: {{ $name }}
  # With the default policy, an update waits for a pod that is not ready, even if the update would repair it.
  podManagementPolicy: Parallel
  selector:
    matchLabels: {{- include "etalon.selector" . | nindent 6 }}
  template:
    metadata:
      labels: {{- include "etalon.labels" . | nindent 8 }}
      annotations:
        checksum/config: {{ include (print .Template.BasePath "/configmap.yaml") . | sha256sum | quote }}
    spec:
      automountServiceAccountToken: false
      enableServiceLinks: false
      terminationGracePeriodSeconds: 60
      imagePullSecrets: {{ toJson .Values.image.pullSecrets }}
      nodeSelector: {{ toJson .Values.nodeSelector }}
      tolerations: {{ toJson .Values.tolerations }}
      affinity: {{ toJson .Values.affinity }}
      securityContext:
        {{- include "etalon.podSecurity" . | nindent 8 }}
      initContainers:
        # Some storage drivers open all files to fsGroup at each mount. The replica refuses such a key file.
        - name: close-keys
          {{- include "etalon.container" . | nindent 10 }}
          command: [sh, -c, 'if [ -d "$0" ]; then chmod -R go= "$0"; fi', /var/lib/etalon/state/replica]
          workingDir: /
          volumeMounts:
            - { name: state, mountPath: /var/lib/etalon/state }
      containers:
        - name: replica
          {{- include "etalon.container" . | nindent 10 }}
          args: [start, /etc/etalon/config/config.json]
          env:
            - { name: ETALON_GENESIS, value: /etc/etalon/config/genesis.json }
            {{- if .Values.keys.passphraseSecret }}
            - { name: ETALON_PASSPHRASE_FILE, value: /etc/etalon/passphrase/passphrase }
            {{- end }}
          ports:
            - { name: peers, containerPort: 4001 }
            - { name: api, containerPort: 8001 }
          startupProbe:
            {{- $live | nindent 12 }}
            periodSeconds: 5
            failureThreshold: 120
          livenessProbe:
            {{- $live | nindent 12 }}
            periodSeconds: 10
            failureThreshold: 6
          readinessProbe:
            {{- include "etalon.probe" (dict "path" "/v1/ready" "tls" .Values.api.tlsSecret) | nindent 12 }}
            periodSeconds: 5
            failureThreshold: 2
          volumeMounts:
            - { name: config, mountPath: /etc/etalon/config, readOnly: true }
            - { name: keys, mountPath: /etc/etalon/keys, readOnly: true }
            - { name: state, mountPath: /var/lib/etalon/state }
            - { name: data, mountPath: /var/lib/etalon/data }
            - { name: tmp, mountPath: /tmp }
            {{- if .Values.api.tlsSecret }}
            - { name: tls, mountPath: /etc/etalon/tls, readOnly: true }
            {{- end }}
            {{- if .Values.keys.passphraseSecret }}
            - { name: passphrase, mountPath: /etc/etalon/passphrase, readOnly: true }
            {{- end }}
      # Mode 288 is 0440.
      volumes:
        - { name: config, configMap: { name: {{ $name }} } }
        - { name: tmp, emptyDir: {} }
        - name: keys
          secret: { secretName: {{ required "set keys.secret to the name of the Secret with keys.json" .Values.keys.secret | toJson }}, defaultMode: 288 }
        {{- with .Values.api.tlsSecret }}
        - { name: tls, secret: { secretName: {{ toJson . }}, defaultMode: 288 } }
        {{- end }}
        {{- with .Values.keys.passphraseSecret }}
        - { name: passphrase, secret: { secretName: {{ toJson . }}, defaultMode: 288 } }
        {{- end }}
  volumeClaimTemplates:
    {{- range $volume := list "data" "state" }}
    {{- $settings := index $.Values.volumes $volume }}
    - metadata: { name: {{ $volume }} }
      spec:
        accessModes: [ReadWriteOnce]
        {{- with $settings.storageClass }}
        storageClassName: {{ toJson . }}
        {{- end }}
        resources: { requests: { storage: {{ toJson $settings.size }} } }
    {{- end }}
