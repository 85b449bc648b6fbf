# docs/how-to/deploy.md shows an installation.

# Text of the genesis file: --set-file genesis=genesis.json
genesis: ""
# Text of the config that `etalon init organization` wrote: --set-file config=config.json
# The chart replaces its paths, `listen`, and host, port, `tls` and `reads` of `api`. It keeps all other settings.
config: ""
# Time with zone, soon after the first start. From then on, empty volumes mean a lost disk, and the replica abstains until
# its earlier votes cannot matter. Never move it once the replica has run.
firstStartBefore: ""

keys:
  # Name of an existing Secret with the entry keys.json. The key never passes through Helm, which stores all values.
  secret: ""
  # Name of an existing Secret with the entry `passphrase`, if the key file is encrypted.
  passphraseSecret: ""

image:
  # Where you pushed the image of the Dockerfile.
  repository: etalon
  # Default: appVersion of the chart.
  tag: ""
  pullPolicy: IfNotPresent
  pullSecrets: []

# Listen on IPv6 as well as on IPv4.
ipv6: false

# The Service at the address that the other organizations dial.
peers:
  type: LoadBalancer
  port: 4001
  annotations: {}

api:
  # members, or open
  reads: members
  # Name of a Secret of type kubernetes.io/tls. Without it, the API is plain HTTP.
  tlsSecret: ""
  type: ClusterIP
  port: 8001
  annotations: {}

# The ledger is on `data`. The current keys and the count of starts are on `state`, so that they outlive it.
volumes:
  data: { size: 50Gi, storageClass: "" }
  state: { size: 1Gi, storageClass: "" }

resources:
  requests: { cpu: "1", memory: 1Gi }
  limits: { memory: 1Gi }

# Needs the Prometheus Operator.
serviceMonitor:
  enabled: false
  interval: 15s
  labels: {}
  # With api.tlsSecret, for example { serverName: etalon.nmi.example }
  tlsConfig: {}

nodeSelector: {}
tolerations: []
affinity: {}

# Gateways that share an archive in your PostgreSQL. They also use `genesis`, `image`, `ipv6` and `serviceMonitor`.
gateway:
  enabled: false
  replicas: 2
  # One API address for each voter. With exactly f + 1, one outage stops the gateways. With fewer, they have to believe
  # these replicas.
  urls: []
  # Name of an existing Secret with the entries member.key.json, operator.token and sender.token.
  # Enroll the member with `--allow gateway`, and never use an admin's key.
  # With `serviceMonitor`, it also needs reader.token, which holds one token for Prometheus.
  # All its entries are files in /etc/etalon/gateway, so `args` and `env` can name further ones.
  secret: ""
  database:
    # As for psql, without the password: postgres://etalon@db-1,db-2/etalon
    url: ""
    # Name of an existing Secret with the entry `password`.
    passwordSecret: ""
  # Further options of `etalon gateway`, such as [--schema=archive, --workers=1, --keep=400d]
  args: []
  # Further variables, such as { PGSSLROOTCERT: /etc/etalon/gateway/ca.pem }
  env: {}
  # Name of a Secret of type kubernetes.io/tls. Without it, the gateways serve plain HTTP.
  tlsSecret: ""
  # With tlsSecret: `tlsConfig` of their ServiceMonitor.
  monitorTlsConfig: {}
  service:
    type: ClusterIP
    port: 8100
    annotations: {}
  # Room on the disk of the node for the records of one closing. Kubernetes evicts a pod that uses more.
  tmpSize: 10Gi
  # Request as much ephemeral-storage as tmpSize.
  resources:
    requests: { cpu: "1", memory: 2Gi, ephemeral-storage: 10Gi }
    limits: { memory: 2Gi }
  nodeSelector: {}
  tolerations: []
  affinity: {}
