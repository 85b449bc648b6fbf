apiVersion: v1
kind: ConfigMap
metadata:
  name: {{ include "etalon.name" . }}
  labels: {{- include "etalon.labels" . | nindent 4 }}
data:
  config.json: |
    {{- include "etalon.config" . | nindent 4 }}
  genesis.json: {{ required "pass the genesis file: --set-file genesis=genesis.json" .Values.genesis | toJson }}
