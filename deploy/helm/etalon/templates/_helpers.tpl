{{/* Leaves room for suffixes within the 63 characters of a label. */}}
{{- define "etalon.name" -}}
{{- ternary .Release.Name (printf "%s-etalon" .Release.Name) (contains "etalon" .Release.Name) | trunc 50 | trimSuffix "-" -}}
{{- end -}}

{{- define "etalon.selector" -}}
app.kubernetes.io/name: etalon
app.kubernetes.io/instance: {{ .Release.Name | quote }}
{{- end -}}

{{- define "etalon.labels" -}}
{{ include "etalon.selector" . }}
app.kubernetes.io/version: {{ .Chart.AppVersion | quote }}
app.kubernetes.io/managed-by: {{ .Release.Service }}
{{- end -}}

{{/* The config of the organization, with the paths and ports of the pod. */}}
{{- define "etalon.config" -}}
{{- $text := required "pass the config of `etalon init organization`: --set-file config=config.json" .Values.config -}}
{{- $config := mustFromJson (default "{}" $text) -}}
{{- $api := omit (default dict $config.api) "tls" -}}
{{- $_ := set $api "host" (ternary "::" "0.0.0.0" .Values.ipv6) -}}
{{- $_ = set $api "port" 8001 -}}
{{- $_ = set $api "reads" .Values.api.reads -}}
{{- if .Values.api.tlsSecret -}}
{{- $_ = set $api "tls" (dict "certificate" "/etc/etalon/tls/tls.crt" "key" "/etc/etalon/tls/tls.key") -}}
{{- end -}}
{{- $listen := list "/ip4/0.0.0.0/tcp/4001" -}}
{{- $_ = set $config "api" $api -}}
{{- $_ = set $config "listen" (ternary (append $listen "/ip6/::/tcp/4001") $listen .Values.ipv6) -}}
{{- $_ = set $config "genesis" "/etc/etalon/config/genesis.json" -}}
{{- $_ = set $config "keys" "/etc/etalon/keys/keys.json" -}}
{{- /* Folders inside the volumes: the replica closes them to others, and Kubernetes owns the mode of a volume's root. */ -}}
{{- $_ = set $config "stateDir" "/var/lib/etalon/state/replica" -}}
{{- $_ = set $config "data" "/var/lib/etalon/data/replica" -}}
{{- $_ = set $config "firstStartBefore" (required "set firstStartBefore to a time soon after the first start, such as 2026-07-01T12:00:00Z" .Values.firstStartBefore) -}}
{{- toPrettyJson $config -}}
{{- end -}}

{{- define "etalon.podSecurity" -}}
runAsNonRoot: true
runAsUser: 10001
runAsGroup: 10001
fsGroup: 10001
fsGroupChangePolicy: OnRootMismatch
seccompProfile: { type: RuntimeDefault }
{{- end -}}

{{- define "etalon.container" -}}
image: "{{ .Values.image.repository }}:{{ default .Chart.AppVersion .Values.image.tag }}"
imagePullPolicy: {{ .Values.image.pullPolicy }}
securityContext:
  readOnlyRootFilesystem: true
  allowPrivilegeEscalation: false
  capabilities: { drop: [ALL] }
resources: {{ toJson .Values.resources }}
{{- end -}}

{{- define "etalon.probe" -}}
httpGet: { path: {{ .path }}, port: api, scheme: {{ if .tls }}HTTPS{{ else }}HTTP{{ end }} }
timeoutSeconds: 5
{{- end -}}
