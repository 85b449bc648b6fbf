{{- $name := include "etalon.name" . -}}
# A replica becomes ready only with a quorum, so its peers must reach it before.
apiVersion: v1
kind: Service
metadata:
  name: {{ $name }}-peers
  labels: {{- include "etalon.labels" . | nindent 4 }}
  annotations: {{ toJson .Values.peers.annotations }}
spec:
  type: {{ .Values.peers.type }}
  publishNotReadyAddresses: true
  {{- if ne .Values.peers.type "ClusterIP" }}
  # Keeps the source address, by which peers get their reserved handshake slots.
  externalTrafficPolicy: Local
  {{- end }}
  {{- if .Values.ipv6 }}
  ipFamilyPolicy: PreferDualStack
  {{- end }}
  selector: {{- include "etalon.selector" . | nindent 4 }}
  ports:
    - { name: peers, port: {{ .Values.peers.port }}, targetPort: peers }
---
# Clients reach only a replica that is ready.
apiVersion: v1
kind: Service
metadata:
  name: {{ $name }}-api
  labels: {{- include "etalon.labels" . | nindent 4 }}
  annotations: {{ toJson .Values.api.annotations }}
spec:
  type: {{ .Values.api.type }}
  {{- if .Values.ipv6 }}
  ipFamilyPolicy: PreferDualStack
  {{- end }}
  selector: {{- include "etalon.selector" . | nindent 4 }}
  ports:
    - { name: api, port: {{ .Values.api.port }}, targetPort: api }
---
# For the StatefulSet and for metrics, which matter most while the replica is not ready.
apiVersion: v1
kind: Service
metadata:
  name: {{ $name }}
  labels:
    {{- include "etalon.labels" . | nindent 4 }}
    app.kubernetes.io/component: metrics
spec:
  clusterIP: None
  publishNotReadyAddresses: true
  selector: {{- include "etalon.selector" . | nindent 4 }}
  ports:
    - { name: api, port: 8001, targetPort: api }
