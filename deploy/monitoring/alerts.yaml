# Alert rules of Prometheus. docs/operations/alerts.md says how to install them, what each alert means and what to do.
#
# The rules treat all nodes of one scrape job (and Kubernetes namespace) as one swarm. They wait longer than a
# restart takes, so that deployments do not cause alerts.
groups:
  - name: starling
    rules:
      - alert: StarlingSwarmMissing
        expr: |
          count by (namespace, job) (last_over_time(starling_info[1d]))
            unless count by (namespace, job) (starling_info)
        for: 5m
        labels:
          severity: critical
        annotations:
          summary: Prometheus reads no metrics from any node of {{ $labels.job }}.
          runbook: docs/operations/alerts.md#starlingswarmmissing

      - alert: StarlingNoCommander
        expr: max by (namespace, job) (starling_commander_known) == 0
        for: 2m
        labels:
          severity: critical
        annotations:
          summary: No node of {{ $labels.job }} knows a commander.
          runbook: docs/operations/alerts.md#starlingnocommander

      - alert: StarlingTwoCommanders
        expr: sum by (namespace, job) (starling_commander_self) > 1
        for: 2m
        labels:
          severity: critical
        annotations:
          summary: "{{ $labels.job }} has {{ $value }} commanders."
          runbook: docs/operations/alerts.md#starlingtwocommanders

      - alert: StarlingNoQuorum
        expr: starling_quorum_met == 0
        for: 5m
        labels:
          severity: warning
        annotations:
          summary: "{{ $labels.instance }} reaches too few voters."
          runbook: docs/operations/alerts.md#starlingnoquorum

      # A spare node takes a free seat much sooner than this.
      - alert: StarlingVotersMissing
        expr: |
          max by (namespace, job) (starling_voters_wanted)
            - max by (namespace, job) (starling_voters_present) > 0
        for: 10m
        labels:
          severity: warning
        annotations:
          summary: "{{ $labels.job }} lacks {{ $value }} of its voters; \"starling voters\" names them."
          runbook: docs/operations/alerts.md#starlingvotersmissing

      - alert: StarlingMajorityLost
        expr: |
          max by (namespace, job) (starling_voters > 0)
            unless on (namespace, job) (2 * starling_voters_present > starling_voters)
        for: 2m
        labels:
          severity: critical
        annotations:
          summary: "No node of {{ $labels.job }} reaches a majority of the {{ $value }} voters. Start the missing ones, which \"starling voters\" names; if they are gone for good, run \"starling voters reset\", which can undo confirmed writes and removals."
          runbook: docs/operations/alerts.md#starlingmajoritylost

      # The left side is the number of scraped nodes that a node sees, itself included. Vehicles must not make up for a base.
      - alert: StarlingNodesSeparated
        expr: |
          sum by (namespace, job, instance) (
            (starling_node_healthy{kind="starling"} and on (namespace, job, node) starling_info) or starling_info)
            < on (namespace, job) group_left count by (namespace, job) (starling_info)
        for: 5m
        labels:
          severity: warning
        annotations:
          summary: "{{ $labels.instance }} sees only {{ $value }} of the running nodes, itself included."
          runbook: docs/operations/alerts.md#starlingnodesseparated

      # BEAM nodes are left out, because they cannot report that they leave for good.
      # The last part keeps parked vehicles out: while a scraped node is down, only scraped and ordinary nodes are named.
      - alert: StarlingNodeDown
        expr: |
          max by (namespace, job, node) (starling_node_healthy{kind="starling"}) == 0
            unless on (namespace, job) max by (namespace, job) (starling_nodes_missing) == 0
            unless on (namespace, job, node) (
              (starling_node_healthy == 0 unless on (namespace, job, node) (starling_node_ordinary or last_over_time(starling_info[1d])))
                and on (namespace, job) (starling_node_healthy == 0 and on (namespace, job, node) last_over_time(starling_info[1d])))
        for: 5m
        labels:
          severity: warning
        annotations:
          summary: No other node reaches {{ $labels.node }}.
          runbook: docs/operations/alerts.md#starlingnodedown

      # Leaves that are not scraped are left out: the links of vehicles lose packets every day.
      - alert: StarlingPingsLost
        expr: |
          starling_node_loss_ratio > 0.05 and starling_node_healthy == 1
            unless (starling_node_healthy{kind="starling"} unless on (namespace, job, node) (starling_node_ordinary or last_over_time(starling_info[1d])))
        for: 10m
        labels:
          severity: warning
        annotations:
          summary: "{{ $labels.node }} does not answer {{ $value | humanizePercentage }} of the pings of {{ $labels.instance }}."
          runbook: docs/operations/alerts.md#starlingpingslost

      - alert: StarlingLinkOverloaded
        expr: starling_link_overloaded == 1
        for: 15m
        labels:
          severity: warning
        annotations:
          summary: "{{ $labels.instance }} offers more than its link to {{ $labels.node }} carries."
          runbook: docs/operations/alerts.md#starlinglinkoverloaded

      # The second half finds losses before the first scrape, which increase() cannot see.
      - alert: StarlingCriticalLost
        expr: |
          increase(starling_critical_lost_total[10m]) > 0
            or (starling_critical_lost_total > 0 unless last_over_time(starling_critical_lost_total[1d] offset 10m))
        labels:
          severity: critical
        annotations:
          summary: "{{ $labels.instance }} has given up critical messages."
          runbook: docs/operations/alerts.md#starlingcriticallost

      # Messages of low priority, and those that end by their chosen lifetime, are dropped on purpose.
      - alert: StarlingMessagesDropped
        expr: |
          sum by (namespace, job, instance, priority) (
            increase(starling_messages_total{outcome=~"dropped|rejected", priority!="low"}[5m])
          ) > 0
            unless on (namespace, job, instance)
              sum by (namespace, job, instance) (increase(starling_messages_total{outcome=~"dropped|rejected", priority!="low"}[5m]))
                < 0.5 + sum by (namespace, job, instance) (increase(starling_messages_outlived_total[5m]))
        for: 10m
        labels:
          severity: warning
        annotations:
          summary: "{{ $labels.instance }} keeps dropping messages of {{ $labels.priority }} priority."
          runbook: docs/operations/alerts.md#starlingmessagesdropped

      - alert: StarlingMessagesLost
        expr: increase(starling_messages_lost_total[5m]) + increase(starling_messages_unhandled_total[5m]) > 0
        for: 10m
        labels:
          severity: warning
        annotations:
          summary: "{{ $labels.instance }} keeps losing messages that it receives."
          runbook: docs/operations/alerts.md#starlingmessageslost

      # Half of what may wait for one node.
      - alert: StarlingQueueFilling
        expr: sum by (namespace, job, instance) (starling_messages_queued) > 5000
        for: 5m
        labels:
          severity: warning
        annotations:
          summary: "{{ $value }} messages wait on {{ $labels.instance }}."
          runbook: docs/operations/alerts.md#starlingqueuefilling

      - alert: StarlingOutboxFilling
        expr: starling_outbox_used_percent > 70
        for: 5m
        labels:
          severity: warning
        annotations:
          summary: The outbox of {{ $labels.instance }} is {{ $value }} % full.
          runbook: docs/operations/alerts.md#starlingoutboxfilling

      - alert: StarlingOutboxWaiting
        expr: starling_outbox_oldest_seconds > 3 * 86400
        for: 5m
        labels:
          severity: warning
        annotations:
          summary: A message has waited in the outbox of {{ $labels.instance }} for three days.
          runbook: docs/operations/alerts.md#starlingoutboxwaiting

      - alert: StarlingOutboxExpired
        expr: |
          increase(starling_outbox_expired_total[1h]) > 0
            or (starling_outbox_expired_total > 0 unless starling_outbox_expired_total offset 1h)
        labels:
          severity: warning
        annotations:
          summary: Stored messages of {{ $labels.instance }} have expired.
          runbook: docs/operations/alerts.md#starlingoutboxexpired

      - alert: StarlingOutboxDamaged
        expr: starling_outbox_damaged_total > 0 unless starling_outbox_damaged_total == starling_outbox_damaged_total offset 1h
        labels:
          severity: critical
        annotations:
          summary: The disk of {{ $labels.instance }} has damaged stored messages.
          runbook: docs/operations/alerts.md#starlingoutboxdamaged

      - alert: StarlingDiskFailing
        expr: increase(starling_journal_failures_total[5m]) > 0
        labels:
          severity: critical
        annotations:
          summary: "{{ $labels.instance }} cannot write to its data directory."
          runbook: docs/operations/alerts.md#starlingdiskfailing

      # The time includes a sync that has not ended, and the 1 counts it.
      - alert: StarlingDiskHanging
        expr: increase(starling_journal_sync_millis_total[2m]) / (increase(starling_journal_syncs_total[2m]) + 1) > 10000
        for: 1m
        labels:
          severity: critical
        annotations:
          summary: The disk of {{ $labels.instance }} takes over 10 s for a sync, or does not answer.
          runbook: docs/operations/alerts.md#starlingdiskhanging

      - alert: StarlingStoreFilling
        expr: starling_store_bytes / starling_store_limit_bytes > 0.8
        for: 10m
        labels:
          severity: warning
        annotations:
          summary: The shared data take {{ $value | humanizePercentage }} of their memory on {{ $labels.instance }}.
          runbook: docs/operations/alerts.md#starlingstorefilling

      # A node without memory tries again every five minutes.
      - alert: StarlingDataOutdated
        expr: increase(starling_store_memory_refusals_total[10m]) > 0
        labels:
          severity: critical
        annotations:
          summary: "{{ $labels.instance }} has no memory for changes of other nodes, and shows old data."
          runbook: docs/operations/alerts.md#starlingdataoutdated

      - alert: StarlingCertificateExpires
        expr: starling_problems{kind="certificate"} > 0
        for: 5m
        labels:
          severity: warning
        annotations:
          summary: The certificate of {{ $labels.instance }} expires soon, or its files are unusable.
          runbook: docs/operations/alerts.md#starlingcertificateexpires

      # In a large fleet, due vehicles keep the alert above firing. They cause at most 64 problems.
      - alert: StarlingCertificateProblem
        expr: starling_problems{kind="certificate"} > ignoring (kind) clamp_max(starling_leaf_certificates_due, 64)
        for: 5m
        labels:
          severity: warning
        annotations:
          summary: "{{ $labels.instance }} has a problem with a certificate, other than a vehicle that is due for renewal."
          runbook: docs/operations/alerts.md#starlingcertificateproblem

      # Candidates are left out: nodes of others on the same network can be among them.
      # Overloaded links count as problems of the kind peer, but have their own alert.
      - alert: StarlingProblem
        expr: |
          sum by (namespace, job, kind) (
            starling_problems{kind!~"candidate|certificate"}
              unless (
                starling_problems{kind="peer"}
                  <= on (namespace, job, instance) group_left sum by (namespace, job, instance) (starling_link_overloaded)
              )
          ) > 0
        for: 15m
        labels:
          severity: warning
        annotations:
          summary: Nodes of {{ $labels.job }} report a lasting problem of the kind {{ $labels.kind }}.
          runbook: docs/operations/alerts.md#starlingproblem

      # Prometheus usually cannot reach vehicles. A handler that has failed once shows for two minutes.
      - alert: StarlingLeafProblem
        expr: max by (namespace, job) (starling_leaf_faults) > 0
        for: 1m
        labels:
          severity: warning
        annotations:
          summary: Leaves of {{ $labels.job }} report problems.
          runbook: docs/operations/alerts.md#starlingleafproblem

      # No leaf reports to this node or has a link to it, while there is a report of a missed node for every second leaf.
      - alert: StarlingBaseUnreached
        expr: |
          starling_leaf_problems == 0
            and on (namespace, job) (
              2 * sum by (namespace, job) (starling_leaf_problems - starling_leaf_faults)
                >= (max by (namespace, job) (starling_nodes{status="healthy"}) + 1 - count by (namespace, job) (starling_info) > 0))
            unless on (namespace, job, instance) (
              starling_link_overloaded and on (namespace, job, instance, node) starling_node_healthy{kind="starling"}
                unless on (namespace, job, node) (starling_node_ordinary or starling_info))
        for: 15m
        labels:
          severity: warning
        annotations:
          summary: No leaf reaches {{ $labels.instance }}, and many report that they miss a base.
          runbook: docs/operations/alerts.md#starlingbaseunreached

      - alert: StarlingVersionsDiffer
        expr: count by (namespace, job) (count by (namespace, job, version, commit) (starling_build_info)) > 1
        for: 1h
        labels:
          severity: warning
        annotations:
          summary: The nodes of {{ $labels.job }} run {{ $value }} versions of Starling.
          runbook: docs/operations/alerts.md#starlingversionsdiffer
