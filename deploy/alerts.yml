# Alerts for replicas and gateways of etalon. docs/how-to/monitor.md explains what to do about each.
groups:
  - name: etalon
    rules:
      - alert: EtalonNothingBecomesFinal
        expr: etalon_voting_replicas < etalon_votes_needed
        for: 1m
        labels: { severity: critical }
        annotations:
          summary: "{{ $value }} replicas vote, which is no quorum. `etalon status` names the missing organizations."
      - alert: EtalonClientsAreNotServed
        expr: etalon_waiting_transactions > 0 and increase(etalon_finalized_height[1m]) == 0
        for: 1m
        labels: { severity: critical }
        annotations:
          summary: "{{ $value }} transactions wait at {{ $labels.instance }}, and no block becomes final."
      - alert: EtalonReplicaDown
        expr: up{job="etalon"} == 0
        for: 1m
        labels: { severity: critical }
        annotations:
          summary: "The replica at {{ $labels.instance }} does not answer. See whether its process runs."
      - alert: EtalonReplicaHalted
        expr: etalon_running == 0
        labels: { severity: critical }
        annotations:
          summary: "The replica at {{ $labels.instance }} halted. `etalon status` shows the reason."
      - alert: EtalonKeyUsedTwice
        expr: etalon_twins > 0
        labels: { severity: critical }
        annotations:
          summary: "Two processes use the key of one replica. Stop both."
      - alert: EtalonTakeover
        expr: etalon_takeover_due_seconds
        labels: { severity: critical }
        annotations:
          summary: "Votes have given {{ $labels.organization }} a new admin. `etalon status` shows when all its keys are retired."
      - alert: EtalonSandboxUnavailable
        expr: etalon_sandbox_available == 0
        labels: { severity: warning }
        annotations:
          summary: "The replica at {{ $labels.instance }} cannot run deployed code, and will halt at the first call."
      - alert: EtalonReplicaBehind
        expr: etalon_finalized_height < on (instance) max by (instance) (etalon_peer_finalized_height) - 100
        for: 5m
        labels: { severity: warning }
        annotations:
          summary: "The replica at {{ $labels.instance }} is more than 100 blocks behind its peers."
      - alert: EtalonPeerSilent
        expr: etalon_peer_silent_seconds > 60
        for: 1m
        labels: { severity: warning }
        annotations:
          summary: "{{ $labels.instance }} has not heard from replica {{ $labels.replica }} of {{ $labels.organization }} for {{ $value }} s."
      - alert: EtalonPeerVotesMissing
        expr: etalon_peer_accepted_height < on (instance) group_left max by (instance) (etalon_peer_accepted_height) - 100
        for: 5m
        labels: { severity: warning }
        annotations:
          summary: "{{ $labels.instance }} gets no votes of replica {{ $labels.replica }} of {{ $labels.organization }}. Its newest one is for height {{ $value }}."
      - alert: EtalonClockWrong
        expr: abs(etalon_clock_ahead_seconds) > 1
        for: 1m
        labels: { severity: warning }
        annotations:
          summary: "The clock of {{ $labels.instance }} differs by {{ $value }} s from those of most peers."
      - alert: EtalonDiskSlow
        expr: rate(etalon_wal_sync_seconds_total[5m]) / rate(etalon_wal_syncs_total[5m]) > 0.1
        for: 5m
        labels: { severity: warning }
        annotations:
          summary: "One sync of the disk of {{ $labels.instance }} takes {{ $value }} s."
      - alert: EtalonDiskNearlyFull
        expr: etalon_disk_free_bytes < 1e9
        for: 1m
        labels: { severity: warning }
        annotations:
          summary: "{{ $value | humanize1024 }}B are free on the disk of {{ $labels.instance }}. Clients are refused soon."
      - alert: EtalonCertificateExpires
        expr: etalon_certificate_expiry_seconds - time() < 14 * 86400
        labels: { severity: warning }
        annotations:
          summary: "The TLS certificate of {{ $labels.instance }} expires in {{ $value | humanizeDuration }}."
      - alert: EtalonPeerRejected
        expr: sum by (instance) (increase(etalon_rejected_total[10m])) > 10
        labels: { severity: warning }
        annotations:
          summary: "{{ $labels.instance }} rejects messages of a peer, which is faulty or runs another version. The log names it."
      # A counter appears with its first event, which `increase` does not see.
      - alert: EtalonLedgerDamaged
        expr: >
          increase(etalon_scrub_total{kind="damaged"}[1h]) > 0
          or (etalon_scrub_total{kind="damaged"} unless etalon_scrub_total{kind="damaged"} offset 1h) > 0
        labels: { severity: warning }
        annotations:
          summary: "The disk of {{ $labels.instance }} returned wrong data. Blocks are repaired from peers; replace the disk."
      - alert: EtalonPeerMisbehaves
        expr: >
          increase(etalon_misbehaviour_total[1h]) > 0
          or (etalon_misbehaviour_total unless etalon_misbehaviour_total offset 1h) > 0
        labels: { severity: warning }
        annotations:
          summary: "{{ $labels.instance }} has a proof that a replica broke the protocol ({{ $labels.kind }}). See GET /v1/evidence."
  # docs/how-to/run-a-gateway.md explains these.
  - name: etalon-gateway
    rules:
      - alert: EtalonGatewayFailing
        expr: etalon_gateway_failing == 1
        for: 2m
        labels: { severity: critical }
        annotations:
          summary: "The part {{ $labels.part }} of the gateway at {{ $labels.instance }} fails. GET /v1/health says why."
      - alert: EtalonGatewayFull
        expr: etalon_gateway_full == 1
        for: 5m
        labels: { severity: critical }
        annotations:
          summary: "The gateway at {{ $labels.instance }} takes no records, because its backlog or its disk is full."
      - alert: EtalonGatewayNotClosing
        expr: time() - (etalon_gateway_closed_timestamp_seconds > 0) > 26 * 3600
        labels: { severity: critical }
        annotations:
          summary: "The gateway at {{ $labels.instance }} has not closed its archive for more than a day."
      - alert: EtalonGatewayFindsContradictions
        expr: etalon_gateway_findings{code!="counter-gap"} > 0
        labels: { severity: warning }
        annotations:
          summary: "The gateway at {{ $labels.instance }} has found {{ $labels.code }}. GET /v1/findings lists the records."
      - alert: EtalonGatewayMissesRecords
        expr: etalon_gateway_findings{code="counter-gap"} > 0
        for: 6h
        labels: { severity: warning }
        annotations:
          summary: "The gateway at {{ $labels.instance }} lacks records, so some series are incomplete. GET /v1/findings lists the gaps."
      - alert: EtalonGatewayWarning
        expr: etalon_gateway_warning{kind!~"lost-commits|missing-records"} == 1
        labels: { severity: warning }
        annotations:
          summary: "The gateway at {{ $labels.instance }} warns of {{ $labels.kind }}. GET /v1/health has the details."
      - alert: EtalonGatewaySetsAside
        expr: etalon_gateway_aside > min_over_time(etalon_gateway_aside[1h])
        labels: { severity: warning }
        annotations:
          summary: "The gateway at {{ $labels.instance }} has set records aside. GET /v1/aside lists them."
      - alert: EtalonGatewayLostRecords
        expr: etalon_gateway_warning{kind=~"lost-commits|missing-records"} == 1
        labels: { severity: critical }
        annotations:
          summary: "The archive of the gateway at {{ $labels.instance }} has lost data ({{ $labels.kind }}). GET /v1/health has the details."
      # These labels must tell the gateways of one archive from those of another.
      - alert: EtalonGatewaysHaveNoLeader
        expr: max by (job, namespace, service) (etalon_gateway_leader) == 0
        for: 2m
        labels: { severity: critical }
        annotations:
          summary: "No gateway of the job {{ $labels.job }} leads. See whether they reach their database."
      - alert: EtalonGatewayDown
        expr: up{job=~"etalon-gateway.*"} == 0
        for: 2m
        labels: { severity: critical }
        annotations:
          summary: "The gateway at {{ $labels.instance }} does not answer. See whether its process runs."
  - name: etalon-timestamp
    rules:
      - alert: EtalonTimestampOverdue
        expr: etalon_timestamp_overdue_seconds > 3600
        labels: { severity: warning }
        annotations:
          summary: "The time stamp of {{ $labels.authority }} at {{ $labels.instance }} is overdue."
      - alert: EtalonTimestampRenewalOverdue
        expr: etalon_timestamp_renewal_overdue_seconds > 86400
        labels: { severity: warning }
        annotations:
          summary: "The renewal of the time stamps at {{ $labels.instance }} is overdue."
      - alert: EtalonTimestampExpires
        expr: (etalon_timestamp_expiry_timestamp_seconds > 0) - time() < 14 * 86400
        labels: { severity: critical }
        annotations:
          summary: "A time stamp at {{ $labels.instance }} expires within 14 days, and then proves nothing."
      - alert: EtalonTimestampFailing
        expr: etalon_timestamp_failing == 1
        for: 15m
        labels: { severity: warning }
        annotations:
          summary: "The task {{ $labels.task }} of etalon timestamp at {{ $labels.instance }} fails. GET /health has the details."
      - alert: EtalonTimestampDown
        expr: up{job=~"etalon-timestamp.*"} == 0
        for: 15m
        labels: { severity: warning }
        annotations:
          summary: "etalon timestamp at {{ $labels.instance }} does not answer. See whether its process runs."
