# Alerts for replicas and gateways of etalon. docs/how-to/monitor.md explains how to respond.
groups:
  - name: etalon
    rules:
      - alert: EtalonNothingBecomesFinal
        expr: etalon_voting_replicas < etalon_votes_needed
        for: 1m
        labels: { severity: critical }
        annotations:
          summary: "No quorum: only {{ $value }} replicas are voting. `etalon status` lists the missing organizations."
      # `increase` needs two samples. The longer range has them at Prometheus's default of one scrape a minute.
      - alert: EtalonClientsAreNotServed
        expr: >
          etalon_waiting_transactions > 0
          and (increase(etalon_finalized_height[1m]) == 0 or increase(etalon_finalized_height[3m]) == 0)
        for: 1m
        labels: { severity: critical }
        annotations:
          summary: "{{ $value }} transactions are pending at {{ $labels.instance }}, and no blocks are being finalized."
      - alert: EtalonReplicaDown
        expr: up{job=~"etalon.*", job!~".*(gateway|feed|timestamp).*"} == 0
        for: 1m
        labels: { severity: critical }
        annotations:
          summary: "The replica at {{ $labels.instance }} is not responding. Check that its process is running."
      - alert: EtalonReplicaHalted
        expr: etalon_running == 0
        labels: { severity: critical }
        annotations:
          summary: "The replica at {{ $labels.instance }} halted. `etalon status` shows the reason."
      - alert: EtalonKeyUsedTwice
        expr: etalon_twins > 0
        labels: { severity: critical }
        annotations:
          summary: "Two processes are using the same replica key. Stop both."
      - alert: EtalonTakeover
        expr: etalon_takeover_due_seconds
        labels: { severity: critical }
        annotations:
          summary: "A vote has given {{ $labels.organization }} a new admin. `etalon status` shows when all its keys are retired."
      - alert: EtalonVoteAwaited
        expr: max by (organization, proposal) (etalon_awaited_proposal_expiry_seconds)
        labels: { severity: warning }
        annotations:
          summary: "Proposal {{ $labels.proposal }} awaits the vote of {{ $labels.organization }} until {{ $value | humanizeTimestamp }}. Read it with `etalon org proposals --open`."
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
      - alert: EtalonReplicaStale
        expr: etalon_stale == 1
        for: 2m
        labels: { severity: warning }
        annotations:
          summary: "The replica at {{ $labels.instance }} is behind or cut off, so its readers may get old data."
      - alert: EtalonObserverCannotForward
        expr: etalon_observer_voter_reachable == 0
        for: 2m
        labels: { severity: warning }
        annotations:
          summary: "The observer at {{ $labels.instance }} cannot forward transactions to the voter at {{ $labels.url }}."
      - alert: EtalonPeerSilent
        expr: etalon_peer_silent_seconds > 60
        for: 1m
        labels: { severity: warning }
        annotations:
          summary: "{{ $labels.instance }} has not heard from replica {{ $labels.replica }} of {{ $labels.organization }} for {{ $value }} s."
      - alert: EtalonLinkMissing
        expr: max without (instance, pod) (etalon_link_missing) == 1
        for: 2m
        labels: { severity: warning }
        annotations:
          summary: "Replica {{ $labels.replica }} of {{ $labels.organization }} does not hear replica {{ $labels.peer }} of {{ $labels.peer_organization }}, although both are running."
      - alert: EtalonPeerVotesMissing
        expr: etalon_peer_accepted_height < on (instance) group_left max by (instance) (etalon_peer_accepted_height) - 100
        for: 5m
        labels: { severity: warning }
        annotations:
          summary: "{{ $labels.instance }} is receiving no votes from replica {{ $labels.replica }} of {{ $labels.organization }}. The latest vote was for height {{ $value }}."
      - alert: EtalonClockWrong
        expr: abs(etalon_clock_ahead_seconds) > 1
        for: 1m
        labels: { severity: warning }
        annotations:
          summary: "The clock of {{ $labels.instance }} differs from the network's time by {{ $value }} s."
      - alert: EtalonKeyFileChanged
        expr: time() - etalon_key_file_changed_timestamp_seconds < 86400
        labels: { severity: warning }
        annotations:
          summary: "The key file of {{ $labels.instance }} changed within the last day. Back it up, and destroy older copies."
      - alert: EtalonBlockTimeAhead
        expr: max without (instance, pod) (etalon_block_time_ahead_seconds) > 0
        for: 1m
        labels: { severity: warning }
        annotations:
          summary: "Block time is {{ $value | humanizeDuration }} ahead of the clocks, so new receipts are misdated and deadlines pass early. Run `etalon why`."
      - alert: EtalonUplinkLimited
        expr: avg_over_time(etalon_uplink_limited[5m]) > 0.5
        for: 10m
        labels: { severity: warning }
        annotations:
          summary: "Transactions keep waiting for the uplink of {{ $labels.instance }}. Send less, or get a faster line."
      - alert: EtalonDiskSlow
        expr: rate(etalon_wal_sync_seconds_total[5m]) / rate(etalon_wal_syncs_total[5m]) > 0.1
        for: 5m
        labels: { severity: warning }
        annotations:
          summary: "A disk sync on {{ $labels.instance }} takes {{ $value }} s."
      - alert: EtalonDiskHung
        expr: etalon_disk_hung == 1
        for: 1m
        labels: { severity: critical }
        annotations:
          summary: "The disk of {{ $labels.instance }} is hung. Check the device and the kernel log."
      # Fires if the disk is full in 7 days at the pace of each of the last two days, or in 3 days at the pace of each of the
      # last two 6-hour periods. Each period counts with its most free space, which hides compactions, and a one-off copy
      # lowers only one of them. That maximum is up to one period old, so the factors are 7 + 1 and 12 + 1.
      - alert: EtalonDiskFillingUp
        expr: >
          etalon_disk_free_bytes and (
            max_over_time(etalon_disk_free_bytes[1d])
              < 8 * (max_over_time(etalon_disk_free_bytes[1d] offset 1d) - max_over_time(etalon_disk_free_bytes[1d]))
            and max_over_time(etalon_disk_free_bytes[1d])
              < 8 * (max_over_time(etalon_disk_free_bytes[1d] offset 2d) - max_over_time(etalon_disk_free_bytes[1d] offset 1d))
            or max_over_time(etalon_disk_free_bytes[6h])
              < 13 * (max_over_time(etalon_disk_free_bytes[6h] offset 6h) - max_over_time(etalon_disk_free_bytes[6h]))
            and max_over_time(etalon_disk_free_bytes[6h])
              < 13 * (max_over_time(etalon_disk_free_bytes[6h] offset 12h) - max_over_time(etalon_disk_free_bytes[6h] offset 6h))
          )
        for: 3h
        labels: { severity: warning }
        annotations:
          summary: "The disk of {{ $labels.instance }} will be full within a week at this pace. {{ $value | humanize1024 }}B is left. Prune the ledger, or enlarge the disk."
      - alert: EtalonDiskNearlyFull
        expr: etalon_disk_free_bytes < 1e9
        for: 1m
        labels: { severity: warning }
        annotations:
          summary: "{{ $value | humanize1024 }}B of disk space is left on {{ $labels.instance }}. Client requests will soon be rejected."
      - alert: EtalonBudgetNearlyUsed
        expr: max by (organization) (etalon_budget_used_ratio) >= 0.8
        labels: { severity: warning }
        annotations:
          summary: "{{ $labels.organization }} has used {{ $value | humanizePercentage }} of its daily budget. From 100%, its transactions are rejected until midnight UTC."
      - alert: EtalonCertificateExpires
        expr: etalon_certificate_expiry_seconds - time() < 14 * 86400
        labels: { severity: warning }
        annotations:
          summary: "The TLS certificate of {{ $labels.instance }} expires in {{ $value | humanizeDuration }}."
      # The member itself is warned first. The others follow, in case it cannot reach its own public address.
      - alert: EtalonWssCertificateExpires
        expr: |
          etalon_wss_certificate_expiry_seconds{own="true"} - time() < 14 * 86400
          or etalon_wss_certificate_expiry_seconds - time() < 5 * 86400
        labels: { severity: warning }
        annotations:
          summary: "The certificate of {{ $labels.organization }} at {{ $labels.address }} {{ if gt $value 0.0 }}expires in {{ $value | humanizeDuration }}{{ else }}has expired{{ end }}. Peers cannot connect there without a valid one."
      - alert: EtalonPeerRejected
        expr: sum by (instance) (increase(etalon_rejected_total[10m])) > 10
        labels: { severity: warning }
        annotations:
          summary: "{{ $labels.instance }} is rejecting messages from a peer that is faulty or runs a different version. The log identifies the peer."
      # A counter appears with its first event, which `increase` does not see.
      - alert: EtalonLedgerDamaged
        expr: >
          increase(etalon_scrub_total{kind="damaged"}[1h]) > 0
          or (etalon_scrub_total{kind="damaged"} unless etalon_scrub_total{kind="damaged"} offset 1h) > 0
        labels: { severity: warning }
        annotations:
          summary: "The disk of {{ $labels.instance }} returned corrupt data. Blocks are repaired from peers; replace the disk."
      - alert: EtalonDamageNotRepaired
        expr: etalon_scrub_damaged_blocks > 0
        for: 30m
        labels: { severity: critical }
        annotations:
          summary: "{{ $labels.instance }} has damaged blocks that no peer has repaired. `etalon status` lists them."
      - alert: EtalonScrubOverdue
        expr: etalon_scrub_age_seconds > 30 * 86400
        for: 1h
        labels: { severity: warning }
        annotations:
          summary: "{{ $labels.instance }} has not read its whole ledger for 30 days, so damage may go unnoticed."
      - alert: EtalonPrunedInSpiteOfFullReplica
        expr: >
          increase(etalon_history_total{kind="pruned-in-spite"}[1h]) > 0
          or (etalon_history_total{kind="pruned-in-spite"} unless etalon_history_total{kind="pruned-in-spite"} offset 1h) > 0
        labels: { severity: critical }
        annotations:
          summary: "{{ $labels.instance }} has pruned blocks that a full replica lacks. The log identifies that replica."
      - alert: EtalonHistoryAtRisk
        expr: etalon_history_at_risk > 0
        for: 30m
        labels: { severity: warning }
        annotations:
          summary: "{{ $labels.instance }} can reach too few copies of the whole history. `etalon status` lists who holds it."
      - alert: EtalonBackfillStuck
        expr: etalon_history_backfill{state!="running"} > 0
        for: 30m
        labels: { severity: warning }
        annotations:
          summary: "{{ $labels.instance }} cannot fetch the blocks that it lacks: {{ $labels.state }}."
      - alert: EtalonServiceHalted
        expr: etalon_service_state{state="halted"} > 0
        for: 1m
        labels: { severity: critical }
        annotations:
          summary: "The service of {{ $labels.log }} on {{ $labels.instance }} has halted. The replica's log has the error."
      - alert: EtalonServiceNotRunning
        expr: etalon_service_state{state=~"waiting|stopped"} > 0
        for: 30m
        labels: { severity: warning }
        annotations:
          summary: "The service of {{ $labels.log }} on {{ $labels.instance }} is {{ $labels.state }}. See `etalon why`."
      - alert: EtalonServiceBehind
        expr: etalon_service_lag_blocks > 1000
        for: 30m
        labels: { severity: warning }
        annotations:
          summary: "The service of {{ $labels.log }} on {{ $labels.instance }} is over 1,000 blocks behind."
      - alert: EtalonCheckpointsStalled
        expr: etalon_checkpoint_stalled > 0
        for: 10m
        labels: { severity: warning }
        annotations:
          summary: "{{ $labels.instance }} sees no new stable checkpoint of {{ $labels.log }}, so pruning waits."
      - alert: EtalonPeerMisbehaves
        expr: >
          increase(etalon_misbehaviour_total[1h]) > 0
          or (etalon_misbehaviour_total unless etalon_misbehaviour_total offset 1h) > 0
        labels: { severity: warning }
        annotations:
          summary: "{{ $labels.instance }} has proof that a replica violated the protocol ({{ $labels.kind }}). See GET /v1/evidence."
      # Requests without a credential are routine: the SDK signs a read only after a replica has refused it unsigned.
      - alert: EtalonCredentialsRefused
        expr: >
          sum without (code) (increase(etalon_credentials_refused_total[5m]))
          - increase(etalon_credentials_missing_total[5m]) > 20
        labels: { severity: warning }
        annotations:
          summary: "The replica at {{ $labels.instance }} refused more than 20 credentials in five minutes. Its log names the addresses."
      - alert: EtalonAccessLogIncomplete
        expr: increase(etalon_access_log_dropped_total[5m]) > 0 or increase(etalon_gateway_access_log_dropped_total[5m]) > 0
        labels: { severity: warning }
        annotations:
          summary: "The access log at {{ $labels.instance }} is losing lines. The main log says why."
  # docs/how-to/run-a-gateway.md explains these.
  - name: etalon-gateway
    rules:
      - alert: EtalonGatewayCredentialsRefused
        expr: sum without (code) (increase(etalon_gateway_credentials_refused_total[5m])) > 20
        labels: { severity: warning }
        annotations:
          summary: "The gateway at {{ $labels.instance }} refused more than 20 credentials in five minutes. Its log names the addresses."
      - alert: EtalonGatewayFailing
        expr: etalon_gateway_failing == 1
        for: 2m
        labels: { severity: critical }
        annotations:
          summary: "The {{ $labels.part }} component of the gateway at {{ $labels.instance }} is failing. GET /v1/health shows why."
      - alert: EtalonGatewayFull
        expr: etalon_gateway_full == 1
        for: 5m
        labels: { severity: critical }
        annotations:
          summary: "The gateway at {{ $labels.instance }} is not accepting records because its backlog or its disk is full."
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
          summary: "The gateway at {{ $labels.instance }} is missing records, so some series are incomplete. GET /v1/findings lists the gaps."
      - alert: EtalonGatewayWarning
        expr: etalon_gateway_warning{kind!~"lost-commits|missing-records"} == 1
        labels: { severity: warning }
        annotations:
          summary: "The gateway at {{ $labels.instance }} reports a warning: {{ $labels.kind }}. GET /v1/health has the details."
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
          summary: "No gateway in job {{ $labels.job }} is the leader. Check that the gateways can reach their database."
      - alert: EtalonGatewayDown
        expr: up{job=~"etalon.*gateway.*"} == 0
        for: 2m
        labels: { severity: critical }
        annotations:
          summary: "The gateway at {{ $labels.instance }} is not responding. Check that its process is running."
  - name: etalon-feed
    rules:
      - alert: EtalonFeedDown
        expr: up{job=~"etalon.*feed.*"} == 0
        for: 5m
        labels: { severity: warning }
        annotations:
          summary: "The feed at {{ $labels.instance }} is not responding. Check that its process is running."
      - alert: EtalonFeedFailing
        expr: etalon_feed_failing == 1
        for: 5m
        labels: { severity: warning }
        annotations:
          summary: "The feed at {{ $labels.instance }} has a failing {{ $labels.side }}, so its tables may be out of date. Its log shows why."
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
          summary: "Time stamp renewal at {{ $labels.instance }} is overdue."
      - alert: EtalonTimestampExpires
        expr: (etalon_timestamp_expiry_timestamp_seconds > 0) - time() < 14 * 86400
        labels: { severity: critical }
        annotations:
          summary: "A time stamp at {{ $labels.instance }} expires within 14 days, after which it proves nothing."
      - alert: EtalonTimestampFailing
        expr: etalon_timestamp_failing == 1
        for: 15m
        labels: { severity: warning }
        annotations:
          summary: "The task {{ $labels.task }} of etalon timestamp at {{ $labels.instance }} is failing. GET /health has the details."
      - alert: EtalonTimestampDown
        expr: up{job=~"etalon.*timestamp.*"} == 0
        for: 15m
        labels: { severity: warning }
        annotations:
          summary: "etalon timestamp at {{ $labels.instance }} is not responding. Check that its process is running."
