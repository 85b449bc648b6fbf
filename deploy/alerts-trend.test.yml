# promtool test rules alerts-trend.test.yml
# These cases span days, so they are evaluated hourly. The sizes are scaled down to bytes.
rule_files: [alerts.yml]
evaluation_interval: 1h
tests:
  - name: steady growth fills the disk in ten days
    interval: 1h
    input_series:
      - series: 'etalon_disk_free_bytes{instance="nmi"}'
        values: "240-1x100"
    alert_rule_test:
      - { eval_time: 70h, alertname: EtalonDiskFillingUp, exp_alerts: [] }
      - eval_time: 80h
        alertname: EtalonDiskFillingUp
        exp_alerts:
          - exp_labels: { severity: warning, instance: nmi }
            exp_annotations:
              summary: "The disk of nmi will be full within a week at this pace. 160B is left. Prune the ledger, or enlarge the disk."
  - name: growth in working hours only fills it in ten days
    interval: 1h
    input_series:
      - series: 'etalon_disk_free_bytes{instance="nmi"}'
        values: "240-3x7 216x15 216-3x7 192x15 192-3x7 168x15 168-3x7 144x15 144-3x7 120x15"
    alert_rule_test:
      - { eval_time: 36h, alertname: EtalonDiskFillingUp, exp_alerts: [] }
      - { eval_time: 60h, alertname: EtalonDiskFillingUp, exp_alerts: [] }
      - eval_time: 90h
        alertname: EtalonDiskFillingUp
        exp_alerts:
          - exp_labels: { severity: warning, instance: nmi }
            exp_annotations:
              summary: "The disk of nmi will be full within a week at this pace. 144B is left. Prune the ledger, or enlarge the disk."
      - eval_time: 100h
        alertname: EtalonDiskFillingUp
        exp_alerts:
          - exp_labels: { severity: warning, instance: nmi }
            exp_annotations:
              summary: "The disk of nmi will be full within a week at this pace. 132B is left. Prune the ledger, or enlarge the disk."
  - name: sudden growth fills it in three days
    interval: 1h
    input_series:
      - series: 'etalon_disk_free_bytes{instance="nmi"}'
        values: "720x71 720-10x24"
    alert_rule_test:
      - { eval_time: 76h, alertname: EtalonDiskFillingUp, exp_alerts: [] }
      - eval_time: 92h
        alertname: EtalonDiskFillingUp
        exp_alerts:
          - exp_labels: { severity: warning, instance: nmi }
            exp_annotations:
              summary: "The disk of nmi will be full within a week at this pace. 520B is left. Prune the ledger, or enlarge the disk."
  - name: compactions, and copies beside slow growth
    interval: 1h
    input_series:
      - series: 'etalon_disk_free_bytes{instance="compacting"}'
        values: "100-20x4 100-20x4 100-20x4 100-20x4 100-20x4 100-20x4 100-20x4 100-20x4 100-20x4 100-20x4 100-20x4 100-20x4 100-20x4 100-20x4 100-20x4 100-20x4"
      - series: 'etalon_disk_free_bytes{instance="copy-kept"}'
        values: "900-1x50 500 300-1x40"
      - series: 'etalon_disk_free_bytes{instance="copy-deleted"}'
        values: "900-1x50 100x9 840-1x30"
    alert_rule_test:
      - { eval_time: 9h, alertname: EtalonDiskFillingUp, exp_alerts: [] }
      - { eval_time: 19h, alertname: EtalonDiskFillingUp, exp_alerts: [] }
      - { eval_time: 54h, alertname: EtalonDiskFillingUp, exp_alerts: [] }
      - { eval_time: 57h, alertname: EtalonDiskFillingUp, exp_alerts: [] }
      - { eval_time: 60h, alertname: EtalonDiskFillingUp, exp_alerts: [] }
      - { eval_time: 63h, alertname: EtalonDiskFillingUp, exp_alerts: [] }
      - { eval_time: 66h, alertname: EtalonDiskFillingUp, exp_alerts: [] }
      - { eval_time: 69h, alertname: EtalonDiskFillingUp, exp_alerts: [] }
      - { eval_time: 74h, alertname: EtalonDiskFillingUp, exp_alerts: [] }
      - { eval_time: 78h, alertname: EtalonDiskFillingUp, exp_alerts: [] }
      - { eval_time: 84h, alertname: EtalonDiskFillingUp, exp_alerts: [] }
      - { eval_time: 90h, alertname: EtalonDiskFillingUp, exp_alerts: [] }
