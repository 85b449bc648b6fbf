# promtool test rules alerts.test.yml
rule_files: [alerts.yml]
evaluation_interval: 30s
tests:
  - name: two of four replicas are away
    interval: 30s
    input_series:
      - { series: 'etalon_voting_replicas{instance="nmi"}', values: "4 4 2x10" }
      - { series: 'etalon_votes_needed{instance="nmi"}', values: "3x12" }
    alert_rule_test:
      - { eval_time: 1m, alertname: EtalonNothingBecomesFinal, exp_alerts: [] }
      - eval_time: 3m
        alertname: EtalonNothingBecomesFinal
        exp_alerts:
          - exp_labels: { severity: critical, instance: nmi }
            exp_annotations:
              summary: "No quorum: only 2 replicas are voting. `etalon status` lists the missing organizations."
  - name: a key file changes after an hour
    interval: 2m
    input_series:
      - { series: 'etalon_key_file_changed_timestamp_seconds{instance="nmi"}', values: "-90000x29 3600x760" }
    alert_rule_test:
      - { eval_time: 30m, alertname: EtalonKeyFileChanged, exp_alerts: [] }
      - eval_time: 62m
        alertname: EtalonKeyFileChanged
        exp_alerts:
          - exp_labels: { severity: warning, instance: nmi }
            exp_annotations:
              summary: "The key file of nmi changed within the last day. Back it up, and destroy older copies."
      - { eval_time: 25h2m, alertname: EtalonKeyFileChanged, exp_alerts: [] }
  - name: block time is a day ahead, and one replica has too few peers to tell
    interval: 30s
    input_series:
      - { series: 'etalon_block_time_ahead_seconds{instance="nmi"}', values: "0x4 86400x4" }
      - { series: 'etalon_block_time_ahead_seconds{instance="lab"}', values: "0x9" }
    alert_rule_test:
      - { eval_time: 2m, alertname: EtalonBlockTimeAhead, exp_alerts: [] }
      - eval_time: 4m
        alertname: EtalonBlockTimeAhead
        exp_alerts:
          - exp_labels: { severity: warning }
            exp_annotations:
              summary: "Block time is 1d 0h 0m 0s ahead of the clocks, so new receipts are misdated and deadlines pass early. Run `etalon why`."
  - name: two replicas report the same missing link, and a disk hangs
    interval: 30s
    input_series:
      - {
          series: 'etalon_link_missing{instance="nmi",replica="1",organization="lab",peer="2",peer_organization="maker"}',
          values: "1x8",
        }
      - {
          series: 'etalon_link_missing{instance="lab",replica="1",organization="lab",peer="2",peer_organization="maker"}',
          values: "1x8",
        }
      - { series: 'etalon_disk_hung{instance="nmi"}', values: "0 1x7" }
      - { series: 'etalon_disk_hung{instance="lab"}', values: "0x5 1 0" }
    alert_rule_test:
      - { eval_time: 1m, alertname: EtalonLinkMissing, exp_alerts: [] }
      - eval_time: 3m
        alertname: EtalonLinkMissing
        exp_alerts:
          - exp_labels: { severity: warning, replica: "1", organization: lab, peer: "2", peer_organization: maker }
            exp_annotations:
              { summary: "Replica 1 of lab does not hear replica 2 of maker, although both are running." }
      - eval_time: 3m
        alertname: EtalonDiskHung
        exp_alerts:
          - exp_labels: { severity: critical, instance: nmi }
            exp_annotations: { summary: "The disk of nmi is hung. Check the device and the kernel log." }
  - name: an observer is cut off, and a feed reads from it
    interval: 30s
    input_series:
      - { series: 'etalon_stale{instance="lab"}', values: "0 1x14" }
      - { series: 'etalon_stale{instance="nmi"}', values: "1 0x14" }
      - { series: 'etalon_observer_voter_reachable{instance="lab",url="https://a"}', values: "1 0x14" }
      - { series: 'etalon_observer_voter_reachable{instance="lab",url="https://b"}', values: "1x15" }
      - { series: 'etalon_feed_failing{instance="sql",side="network"}', values: "0 1x14" }
    alert_rule_test:
      - eval_time: 3m
        alertname: EtalonReplicaStale
        exp_alerts:
          - exp_labels: { severity: warning, instance: lab }
            exp_annotations: { summary: "The replica at lab is behind or cut off, so its readers may get old data." }
      - eval_time: 3m
        alertname: EtalonObserverCannotForward
        exp_alerts:
          - exp_labels: { severity: warning, instance: lab, url: "https://a" }
            exp_annotations: { summary: "The observer at lab cannot forward transactions to the voter at https://a." }
      - eval_time: 6m
        alertname: EtalonFeedFailing
        exp_alerts:
          - exp_labels: { severity: warning, instance: sql, side: network }
            exp_annotations:
              summary: "The feed at sql has a failing network, so its tables may be out of date. Its log shows why."
  - name: transactions wait while no block becomes final
    interval: 30s
    input_series:
      - { series: 'etalon_waiting_transactions{instance="nmi"}', values: "5x12" }
      - { series: 'etalon_finalized_height{instance="nmi"}', values: "1 2 3 4 4x8" }
    alert_rule_test:
      - { eval_time: 2m, alertname: EtalonClientsAreNotServed, exp_alerts: [] }
      - eval_time: 5m
        alertname: EtalonClientsAreNotServed
        exp_alerts:
          - exp_labels: { severity: critical, instance: nmi }
            exp_annotations: { summary: "5 transactions are pending at nmi, and no blocks are being finalized." }
  - name: one uplink is full most of the time, and another only during an upload
    interval: 1m
    input_series:
      - { series: 'etalon_uplink_limited{instance="nmi"}', values: "1x5 0 1x8" }
      - { series: 'etalon_uplink_limited{instance="lab"}', values: "0x9 1x5" }
    alert_rule_test:
      - eval_time: 15m
        alertname: EtalonUplinkLimited
        exp_alerts:
          - exp_labels: { severity: warning, instance: nmi }
            exp_annotations:
              summary: "Transactions keep waiting for the uplink of nmi. Send less, or get a faster line."
  - name: an idle network raises no alert
    interval: 30s
    input_series:
      - { series: 'etalon_waiting_transactions{instance="nmi"}', values: "0x12" }
      - { series: 'etalon_finalized_height{instance="nmi"}', values: "4x12" }
      - { series: 'etalon_peer_finalized_height{instance="nmi",replica="1"}', values: "4x12" }
      - { series: 'etalon_wal_syncs_total{instance="nmi"}', values: "9x12" }
      - { series: 'etalon_wal_sync_seconds_total{instance="nmi"}', values: "1x12" }
    alert_rule_test:
      - { eval_time: 5m, alertname: EtalonClientsAreNotServed, exp_alerts: [] }
      - { eval_time: 5m, alertname: EtalonReplicaBehind, exp_alerts: [] }
      - { eval_time: 5m, alertname: EtalonDiskSlow, exp_alerts: [] }
  - name: history is pruned while the only full replica is away
    interval: 1m
    input_series:
      - { series: 'etalon_history_total{instance="nmi",kind="pruned-in-spite"}', values: "_ _ 1x40" }
      - { series: 'etalon_history_at_risk{instance="nmi"}', values: "0 1x41" }
      - { series: 'etalon_history_backfill{instance="nmi",state="running"}', values: "1x42" }
      - { series: 'etalon_history_backfill{instance="lab",state="no-source"}', values: "1x42" }
    alert_rule_test:
      - { eval_time: 1m, alertname: EtalonPrunedInSpiteOfFullReplica, exp_alerts: [] }
      - eval_time: 3m
        alertname: EtalonPrunedInSpiteOfFullReplica
        exp_alerts:
          - exp_labels: { severity: critical, instance: nmi, kind: pruned-in-spite }
            exp_annotations:
              { summary: "nmi has pruned blocks that a full replica lacks. The log identifies that replica." }
      - { eval_time: 20m, alertname: EtalonHistoryAtRisk, exp_alerts: [] }
      - eval_time: 40m
        alertname: EtalonHistoryAtRisk
        exp_alerts:
          - exp_labels: { severity: warning, instance: nmi }
            exp_annotations:
              { summary: "nmi can reach too few copies of the whole history. `etalon status` lists who holds it." }
      - eval_time: 40m
        alertname: EtalonBackfillStuck
        exp_alerts:
          - exp_labels: { severity: warning, instance: lab, state: no-source }
            exp_annotations: { summary: "lab cannot fetch the blocks that it lacks: no-source." }
  - name: replicated services
    interval: 1m
    input_series:
      - { series: 'etalon_service_state{instance="nmi",log="orders",state="halted"}', values: "1x45" }
      - { series: 'etalon_service_state{instance="nmi",log="orders",state="stopped"}', values: "1x45" }
      - { series: 'etalon_service_lag_blocks{instance="nmi",log="orders"}', values: "2000x45" }
      - { series: 'etalon_checkpoint_stalled{instance="nmi",log="orders"}', values: "1x45" }
    alert_rule_test:
      - { eval_time: 0m, alertname: EtalonServiceHalted, exp_alerts: [] }
      - eval_time: 40m
        alertname: EtalonServiceHalted
        exp_alerts:
          - exp_labels: { severity: critical, instance: nmi, log: orders, state: halted }
            exp_annotations:
              summary: "The service of orders on nmi has halted. The replica's log has the error."
      - { eval_time: 0m, alertname: EtalonServiceNotRunning, exp_alerts: [] }
      - eval_time: 40m
        alertname: EtalonServiceNotRunning
        exp_alerts:
          - exp_labels: { severity: warning, instance: nmi, log: orders, state: stopped }
            exp_annotations:
              summary: "The service of orders on nmi is stopped. See `etalon why`."
      - { eval_time: 0m, alertname: EtalonServiceBehind, exp_alerts: [] }
      - eval_time: 40m
        alertname: EtalonServiceBehind
        exp_alerts:
          - exp_labels: { severity: warning, instance: nmi, log: orders }
            exp_annotations:
              summary: "The service of orders on nmi is over 1,000 blocks behind."
      - { eval_time: 0m, alertname: EtalonCheckpointsStalled, exp_alerts: [] }
      - eval_time: 40m
        alertname: EtalonCheckpointsStalled
        exp_alerts:
          - exp_labels: { severity: warning, instance: nmi, log: orders }
            exp_annotations:
              summary: "nmi sees no new stable checkpoint of orders, so pruning waits."
  - name: a clock that is behind
    interval: 30s
    input_series:
      - { series: 'etalon_clock_ahead_seconds{instance="nmi"}', values: "-3x12" }
    alert_rule_test:
      - eval_time: 2m
        alertname: EtalonClockWrong
        exp_alerts:
          - exp_labels: { severity: warning, instance: nmi }
            exp_annotations: { summary: "The clock of nmi differs from the network's time by 3 s." }
  - name: a replica far behind its peers
    interval: 30s
    input_series:
      - { series: 'etalon_finalized_height{instance="nmi"}', values: "100x20" }
      - { series: 'etalon_peer_finalized_height{instance="nmi",replica="1"}', values: "300x20" }
      - { series: 'etalon_peer_finalized_height{instance="nmi",replica="2"}', values: "301x20" }
    alert_rule_test:
      - eval_time: 6m
        alertname: EtalonReplicaBehind
        exp_alerts:
          - exp_labels: { severity: warning, instance: nmi }
            exp_annotations: { summary: "The replica at nmi is more than 100 blocks behind its peers." }
  - name: a peer that does not vote, among others that do
    interval: 30s
    input_series:
      - { series: 'etalon_peer_accepted_height{instance="nmi",replica="1",organization="maker"}', values: "300x20" }
      - { series: 'etalon_peer_accepted_height{instance="nmi",replica="2",organization="utility"}', values: "299x20" }
      - { series: 'etalon_peer_accepted_height{instance="nmi",replica="3",organization="lab"}', values: "100x20" }
    alert_rule_test:
      - { eval_time: 4m, alertname: EtalonPeerVotesMissing, exp_alerts: [] }
      - eval_time: 6m
        alertname: EtalonPeerVotesMissing
        exp_alerts:
          - exp_labels: { severity: warning, instance: nmi, replica: 3, organization: lab }
            exp_annotations:
              summary: "nmi is receiving no votes from replica 3 of lab. The latest vote was for height 100."
  - name: the first proof of misbehaviour, and the first damaged row
    interval: 30s
    input_series:
      - { series: 'etalon_misbehaviour_total{instance="nmi",kind="equivocation"}', values: "_x4 1x200" }
      - { series: 'etalon_scrub_total{instance="nmi",kind="damaged"}', values: "_x4 1x200" }
    alert_rule_test:
      - { eval_time: 1m, alertname: EtalonPeerMisbehaves, exp_alerts: [] }
      - eval_time: 5m
        alertname: EtalonPeerMisbehaves
        exp_alerts:
          - exp_labels: { severity: warning, instance: nmi, kind: equivocation }
            exp_annotations:
              summary: "nmi has proof that a replica violated the protocol (equivocation). See GET /v1/evidence."
      - { eval_time: 90m, alertname: EtalonPeerMisbehaves, exp_alerts: [] }
      - eval_time: 5m
        alertname: EtalonLedgerDamaged
        exp_alerts:
          - exp_labels: { severity: warning, instance: nmi, kind: damaged }
            exp_annotations:
              summary: "The disk of nmi returned corrupt data. Blocks are repaired from peers; replace the disk."
  - name: an overdue scrub, and damage that lasts
    interval: 1m
    input_series:
      - { series: 'etalon_scrub_age_seconds{instance="nmi"}', values: "2588400+60x200" }
      - { series: 'etalon_scrub_damaged_blocks{instance="nmi"}', values: "3x200" }
      - { series: 'etalon_scrub_damaged_blocks{instance="lab"}', values: "3 0x200" }
    alert_rule_test:
      - { eval_time: 90m, alertname: EtalonScrubOverdue, exp_alerts: [] }
      - eval_time: 150m
        alertname: EtalonScrubOverdue
        exp_alerts:
          - exp_labels: { severity: warning, instance: nmi }
            exp_annotations:
              summary: "nmi has not read its whole ledger for 30 days, so damage may go unnoticed."
      - eval_time: 40m
        alertname: EtalonDamageNotRepaired
        exp_alerts:
          - exp_labels: { severity: critical, instance: nmi }
            exp_annotations:
              summary: "nmi has damaged blocks that no peer has repaired. `etalon status` lists them."
  - name: a process that does not answer, and a disk that fills up
    interval: 30s
    input_series:
      - { series: 'up{job="etalon",instance="nmi"}', values: "1 1 0x10" }
      - { series: 'etalon_disk_free_bytes{instance="bev"}', values: "536870912x10" }
    alert_rule_test:
      - { eval_time: 30s, alertname: EtalonReplicaDown, exp_alerts: [] }
      - eval_time: 4m
        alertname: EtalonReplicaDown
        exp_alerts:
          - exp_labels: { severity: critical, instance: nmi, job: etalon }
            exp_annotations: { summary: "The replica at nmi is not responding. Check that its process is running." }
      - eval_time: 4m
        alertname: EtalonDiskNearlyFull
        exp_alerts:
          - exp_labels: { severity: warning, instance: bev }
            exp_annotations: { summary: "512MiB of disk space is left on bev. Client requests will soon be rejected." }
  - name: a gateway whose broker has lost the session, and that sets records aside
    interval: 30s
    input_series:
      - { series: 'etalon_gateway_warning{instance="depot",kind="session-lost"}', values: "0 0 1x10" }
      - { series: 'etalon_gateway_aside{instance="depot"}', values: "3 3 5x10" }
    alert_rule_test:
      - { eval_time: 30s, alertname: EtalonGatewayWarning, exp_alerts: [] }
      - { eval_time: 30s, alertname: EtalonGatewaySetsAside, exp_alerts: [] }
      - eval_time: 2m
        alertname: EtalonGatewayWarning
        exp_alerts:
          - exp_labels: { severity: warning, instance: depot, kind: session-lost }
            exp_annotations:
              { summary: "The gateway at depot reports a warning: session-lost. GET /v1/health has the details." }
      - eval_time: 2m
        alertname: EtalonGatewaySetsAside
        exp_alerts:
          - exp_labels: { severity: warning, instance: depot }
            exp_annotations: { summary: "The gateway at depot has set records aside. GET /v1/aside lists them." }
  - name: a gateway that has stopped closing, with a conflict and a lasting gap, beside one that never closes
    interval: 5m
    input_series:
      - { series: 'etalon_gateway_closed_timestamp_seconds{instance="depot"}', values: "60x400" }
      - { series: 'etalon_gateway_closed_timestamp_seconds{instance="second"}', values: "0x400" }
      - { series: 'etalon_gateway_findings{instance="depot",code="counter-conflict"}', values: "0 1x400" }
      - { series: 'etalon_gateway_findings{instance="depot",code="counter-gap"}', values: "2x400" }
    alert_rule_test:
      - { eval_time: 25h, alertname: EtalonGatewayNotClosing, exp_alerts: [] }
      - { eval_time: 5h, alertname: EtalonGatewayMissesRecords, exp_alerts: [] }
      - eval_time: 27h
        alertname: EtalonGatewayNotClosing
        exp_alerts:
          - exp_labels: { severity: critical, instance: depot }
            exp_annotations: { summary: "The gateway at depot has not closed its archive for more than a day." }
      - eval_time: 10m
        alertname: EtalonGatewayFindsContradictions
        exp_alerts:
          - exp_labels: { severity: warning, instance: depot, code: counter-conflict }
            exp_annotations:
              { summary: "The gateway at depot has found counter-conflict. GET /v1/findings lists the records." }
      - eval_time: 7h
        alertname: EtalonGatewayMissesRecords
        exp_alerts:
          - exp_labels: { severity: warning, instance: depot, code: counter-gap }
            exp_annotations:
              summary: "The gateway at depot is missing records, so some series are incomplete. GET /v1/findings lists the gaps."
  - name: gateways that change their leader and then lose it, beside those of another archive
    interval: 1m
    input_series:
      - { series: 'etalon_gateway_leader{job="etalon-gateway",instance="a"}', values: "1 0x12" }
      - { series: 'etalon_gateway_leader{job="etalon-gateway",instance="b"}', values: "0 0 1x4 stale" }
      - { series: 'etalon_gateway_leader{job="etalon-gateway-gas",instance="c"}', values: "1x13" }
      - { series: 'up{job="etalon-gateway",instance="b"}', values: "1x6 0x6" }
    alert_rule_test:
      - { eval_time: 1m, alertname: EtalonGatewaysHaveNoLeader, exp_alerts: [] }
      - { eval_time: 6m, alertname: EtalonGatewaysHaveNoLeader, exp_alerts: [] }
      - { eval_time: 8m, alertname: EtalonGatewayDown, exp_alerts: [] }
      - eval_time: 10m
        alertname: EtalonGatewaysHaveNoLeader
        exp_alerts:
          - exp_labels: { severity: critical, job: etalon-gateway }
            exp_annotations:
              summary: "No gateway in job etalon-gateway is the leader. Check that the gateways can reach their database."
      - eval_time: 10m
        alertname: EtalonGatewayDown
        exp_alerts:
          - exp_labels: { severity: critical, job: etalon-gateway, instance: b }
            exp_annotations: { summary: "The gateway at b is not responding. Check that its process is running." }
  - name: a database that has lost commits and records raises only the critical alert
    interval: 1m
    input_series:
      - { series: 'etalon_gateway_warning{instance="a",kind="lost-commits"}', values: "0 1" }
      - { series: 'etalon_gateway_warning{instance="a",kind="missing-records"}', values: "0 1" }
    alert_rule_test:
      - { eval_time: 0m, alertname: EtalonGatewayLostRecords, exp_alerts: [] }
      - { eval_time: 1m, alertname: EtalonGatewayWarning, exp_alerts: [] }
      - eval_time: 1m
        alertname: EtalonGatewayLostRecords
        exp_alerts:
          - exp_labels: { severity: critical, instance: a, kind: lost-commits }
            exp_annotations:
              summary: "The archive of the gateway at a has lost data (lost-commits). GET /v1/health has the details."
          - exp_labels: { severity: critical, instance: a, kind: missing-records }
            exp_annotations:
              summary: "The archive of the gateway at a has lost data (missing-records). GET /v1/health has the details."
  - name: time stamps that are late, expire or fail
    interval: 1m
    input_series:
      - { series: 'etalon_timestamp_overdue_seconds{instance="a",authority="t"}', values: "0+60x70" }
      - { series: 'etalon_timestamp_renewal_overdue_seconds{instance="a"}', values: "0 86400 86460" }
      - { series: 'etalon_timestamp_expiry_timestamp_seconds{instance="a"}', values: "0 9999999 1209600" }
      - { series: 'etalon_timestamp_failing{instance="a",task="network"}', values: "0 1x20" }
      - { series: 'up{instance="a",job="etalon-timestamp"}', values: "1 0x20" }
    alert_rule_test:
      - { eval_time: 60m, alertname: EtalonTimestampOverdue, exp_alerts: [] }
      - eval_time: 61m
        alertname: EtalonTimestampOverdue
        exp_alerts:
          - exp_labels: { severity: warning, instance: a, authority: t }
            exp_annotations:
              summary: "The time stamp of t at a is overdue."
      - { eval_time: 1m, alertname: EtalonTimestampRenewalOverdue, exp_alerts: [] }
      - eval_time: 2m
        alertname: EtalonTimestampRenewalOverdue
        exp_alerts:
          - exp_labels: { severity: warning, instance: a }
            exp_annotations:
              summary: "Time stamp renewal at a is overdue."
      - { eval_time: 0m, alertname: EtalonTimestampExpires, exp_alerts: [] }
      - { eval_time: 1m, alertname: EtalonTimestampExpires, exp_alerts: [] }
      - eval_time: 2m
        alertname: EtalonTimestampExpires
        exp_alerts:
          - exp_labels: { severity: critical, instance: a }
            exp_annotations:
              summary: "A time stamp at a expires within 14 days, after which it proves nothing."
      - { eval_time: 15m, alertname: EtalonTimestampFailing, exp_alerts: [] }
      - eval_time: 16m
        alertname: EtalonTimestampFailing
        exp_alerts:
          - exp_labels: { severity: warning, instance: a, task: network }
            exp_annotations:
              summary: "The task network of etalon timestamp at a is failing. GET /health has the details."
      - { eval_time: 15m, alertname: EtalonTimestampDown, exp_alerts: [] }
      - eval_time: 16m
        alertname: EtalonTimestampDown
        exp_alerts:
          - exp_labels: { severity: warning, instance: a, job: etalon-timestamp }
            exp_annotations:
              summary: "etalon timestamp at a is not responding. Check that its process is running."
  - name: a replica restarts without the sandbox
    interval: 30s
    input_series:
      - { series: 'etalon_sandbox_available{instance="nmi"}', values: "1 1 0x4" }
    alert_rule_test:
      - { eval_time: 30s, alertname: EtalonSandboxUnavailable, exp_alerts: [] }
      - eval_time: 1m
        alertname: EtalonSandboxUnavailable
        exp_alerts:
          - exp_labels: { severity: warning, instance: nmi }
            exp_annotations:
              summary: "The replica at nmi cannot run deployed code, and will halt at the first call."
  - name: the certificates of two wss addresses run out, and one is renewed
    interval: 1m
    input_series:
      - {
          series: 'etalon_wss_certificate_expiry_seconds{organization="nmi",address="/dns4/a/tcp/443/wss",own="true"}',
          values: "1209600 864060 7776000x2",
        }
      - {
          series: 'etalon_wss_certificate_expiry_seconds{organization="bev",address="/dns4/b/tcp/443/wss",own="false"}',
          values: "864000 864000 345720 0",
        }
    alert_rule_test:
      - { eval_time: 0m, alertname: EtalonWssCertificateExpires, exp_alerts: [] }
      - eval_time: 1m
        alertname: EtalonWssCertificateExpires
        exp_alerts:
          - exp_labels: { severity: warning, organization: nmi, address: /dns4/a/tcp/443/wss, own: "true" }
            exp_annotations:
              summary: "The certificate of nmi at /dns4/a/tcp/443/wss expires in 10d 0h 0m 0s. Peers cannot connect there without a valid one."
      - eval_time: 2m
        alertname: EtalonWssCertificateExpires
        exp_alerts:
          - exp_labels: { severity: warning, organization: bev, address: /dns4/b/tcp/443/wss, own: "false" }
            exp_annotations:
              summary: "The certificate of bev at /dns4/b/tcp/443/wss expires in 4d 0h 0m 0s. Peers cannot connect there without a valid one."
      - eval_time: 3m
        alertname: EtalonWssCertificateExpires
        exp_alerts:
          - exp_labels: { severity: warning, organization: bev, address: /dns4/b/tcp/443/wss, own: "false" }
            exp_annotations:
              summary: "The certificate of bev at /dns4/b/tcp/443/wss has expired. Peers cannot connect there without a valid one."
  - name: an organization nears its daily budget, and the day ends
    interval: 1m
    input_series:
      - { series: 'etalon_budget_used_ratio{instance="nmi",organization="utility"}', values: "0.79 0.85 stale" }
      - { series: 'etalon_budget_used_ratio{instance="bev",organization="utility"}', values: "0.7 0.8 stale" }
      - { series: 'etalon_budget_used_ratio{instance="nmi",organization="maker"}', values: "0.1 0.1 stale" }
    alert_rule_test:
      - { eval_time: 0m, alertname: EtalonBudgetNearlyUsed, exp_alerts: [] }
      - eval_time: 1m
        alertname: EtalonBudgetNearlyUsed
        exp_alerts:
          - exp_labels: { severity: warning, organization: utility }
            exp_annotations:
              summary: "utility has used 85% of its daily budget. From 100%, its transactions are rejected until midnight UTC."
      - { eval_time: 2m, alertname: EtalonBudgetNearlyUsed, exp_alerts: [] }
  - name: a proposal awaits a vote, as a voter and its observer report, until the vote is cast
    interval: 1m
    input_series:
      - {
          series: 'etalon_awaited_proposal_expiry_seconds{instance="nmi",organization="nmi",proposal="7"}',
          values: "_ 1800000000x1 stale",
        }
      - {
          series: 'etalon_awaited_proposal_expiry_seconds{instance="copy",organization="nmi",proposal="7"}',
          values: "_ 1800000000x1 stale",
        }
    alert_rule_test:
      - { eval_time: 0m, alertname: EtalonVoteAwaited, exp_alerts: [] }
      - eval_time: 1m
        alertname: EtalonVoteAwaited
        exp_alerts:
          - exp_labels: { severity: warning, organization: nmi, proposal: "7" }
            exp_annotations:
              summary: "Proposal 7 awaits the vote of nmi until 2027-01-15 08:00:00 +0000 UTC. Read it with `etalon org proposals --open`."
      - { eval_time: 3m, alertname: EtalonVoteAwaited, exp_alerts: [] }
  - name: a burst of refused credentials, but not a few, nor the SDK's unsigned first reads
    interval: 1m
    input_series:
      - { series: 'etalon_credentials_refused_total{instance="a",code="api/unauthorized"}', values: "0x5 19x9" }
      - { series: 'etalon_credentials_refused_total{instance="a",code="identity/unknown-key"}', values: "0x5 18x9" }
      - { series: 'etalon_credentials_missing_total{instance="a"}', values: "0x15" }
      - { series: 'etalon_credentials_refused_total{instance="b",code="api/unauthorized"}', values: "0+102x15" }
      - { series: 'etalon_credentials_missing_total{instance="b"}', values: "0+100x15" }
      - {
          series: 'etalon_gateway_credentials_refused_total{instance="c",code="gateway/unauthorized"}',
          values: "0x5 37x9",
        }
      - {
          series: 'etalon_gateway_credentials_refused_total{instance="d",code="gateway/unauthorized"}',
          values: "0+2x15",
        }
      - { series: 'etalon_access_log_dropped_total{instance="a"}', values: "0x5 1x9" }
      - { series: 'etalon_gateway_access_log_dropped_total{instance="c"}', values: "0x5 1x9" }
    alert_rule_test:
      - { eval_time: 5m, alertname: EtalonCredentialsRefused, exp_alerts: [] }
      - eval_time: 7m
        alertname: EtalonCredentialsRefused
        exp_alerts:
          - exp_labels: { severity: warning, instance: a }
            exp_annotations:
              summary: "The replica at a refused more than 20 credentials in five minutes. Its log names the addresses."
      - eval_time: 7m
        alertname: EtalonGatewayCredentialsRefused
        exp_alerts:
          - exp_labels: { severity: warning, instance: c }
            exp_annotations:
              summary: "The gateway at c refused more than 20 credentials in five minutes. Its log names the addresses."
      - eval_time: 7m
        alertname: EtalonAccessLogIncomplete
        exp_alerts:
          - exp_labels: { severity: warning, instance: a }
            exp_annotations: { summary: "The access log at a is losing lines. The main log says why." }
          - exp_labels: { severity: warning, instance: c }
            exp_annotations: { summary: "The access log at c is losing lines. The main log says why." }
      - { eval_time: 13m, alertname: EtalonCredentialsRefused, exp_alerts: [] }
  - name: an organization is about to get a new admin
    interval: 30s
    input_series:
      - { series: 'etalon_takeover_due_seconds{instance="nmi",organization="utility"}', values: "_ _ 1800000000x4" }
    alert_rule_test:
      - { eval_time: 30s, alertname: EtalonTakeover, exp_alerts: [] }
      - eval_time: 1m
        alertname: EtalonTakeover
        exp_alerts:
          - exp_labels: { severity: critical, instance: nmi, organization: utility }
            exp_annotations:
              summary: "A vote has given utility a new admin. `etalon status` shows when all its keys are retired."

  # One scrape a minute, between two evaluations, as in a Prometheus with its defaults.
  - interval: 10s
    input_series:
      - {
          series: 'etalon_waiting_transactions{instance="a"}',
          values: "_ 5 _ _ _ _ _ 5 _ _ _ _ _ 5 _ _ _ _ _ 5 _ _ _ _ _ 5 _ _ _ _ _ 5 _ _ _ _ _ 5 _ _ _ _ _ 5 _ _ _ _ _ 5 _ _ _ _ _ 5 _ _ _ _",
        }
      - {
          series: 'etalon_finalized_height{instance="a"}',
          values: "_ 7 _ _ _ _ _ 7 _ _ _ _ _ 7 _ _ _ _ _ 7 _ _ _ _ _ 7 _ _ _ _ _ 7 _ _ _ _ _ 7 _ _ _ _ _ 7 _ _ _ _ _ 7 _ _ _ _ _ 7 _ _ _ _",
        }
      - { series: 'up{job="etalon-replicas",instance="b"}', values: "_ 0x58" }
      - { series: 'up{job="etalon_gas_gateway",instance="c"}', values: "_ 0x58" }
      - { series: 'up{job="etalon-feed",instance="d"}', values: "_ 0x58" }
      - { series: 'up{job="node",instance="e"}', values: "_ 0x58" }
    promql_expr_test:
      - expr: count by (alertname, instance) (ALERTS{alertstate="firing"})
        eval_time: 9m
        exp_samples:
          - { labels: '{alertname="EtalonClientsAreNotServed",instance="a"}', value: 1 }
          - { labels: '{alertname="EtalonReplicaDown",instance="b"}', value: 1 }
          - { labels: '{alertname="EtalonGatewayDown",instance="c"}', value: 1 }
          - { labels: '{alertname="EtalonFeedDown",instance="d"}', value: 1 }
