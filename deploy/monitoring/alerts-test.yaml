# Histories of a swarm of three nodes, and the alerts that they cause: promtool test rules alerts-test.yaml
rule_files:
  - alerts.yaml
evaluation_interval: 1m

tests:
  - name: a restart of one node after the other causes no alert
    interval: 1m
    input_series:
      - series: starling_info{job="fleet", instance="a", node="app@a", version="1"}
        values: 1x4 _ stale 1x20
      - series: starling_info{job="fleet", instance="b", node="app@b", version="1"}
        values: 1x8 _ stale 1x16
      - series: starling_node_healthy{job="fleet", instance="b", node="app@a", kind="starling"}
        values: 1x4 0 0 1x2 _ stale 1x16
      - series: starling_node_healthy{job="fleet", instance="a", node="app@b", kind="starling"}
        values: 1x4 _ stale 1x2 0 0 1x16
      - series: starling_commander_known{job="fleet", instance="a"}
        values: 1x4 _ stale 1x20
      - series: starling_commander_self{job="fleet", instance="a"}
        values: 1x4 _ stale 0x20
      - series: starling_commander_self{job="fleet", instance="b"}
        values: 0x4 1x4 _ stale 1x16
      - series: starling_quorum_met{job="fleet", instance="b"}
        values: 1x4 0 0 1x2 _ stale 0 1x15
    alert_rule_test:
      - eval_time: 6m
        alertname: StarlingNodeDown
      - eval_time: 6m
        alertname: StarlingNodesSeparated
      - eval_time: 7m
        alertname: StarlingTwoCommanders
      - eval_time: 12m
        alertname: StarlingNoQuorum
      - eval_time: 12m
        alertname: StarlingSwarmMissing

  - name: a single lost critical message, also before the first scrape
    interval: 1m
    input_series:
      - series: starling_critical_lost_total{job="fleet", instance="a"}
        values: 0x14 1x20
      - series: starling_critical_lost_total{job="fleet", instance="b"}
        values: _x15 1x20
    alert_rule_test:
      - eval_time: 16m
        alertname: StarlingCriticalLost
        exp_alerts:
          - exp_labels: {severity: critical, job: fleet, instance: a}
            exp_annotations:
              summary: a has given up critical messages.
              runbook: docs/operations/alerts.md#starlingcriticallost
              description: &criticalLost |
                A node has [given up a critical message](docs/guides/messages.md#when-a-critical-message-is-lost) in the
                last ten minutes. Search its log for `critical-lost`: that line names the receiver, the cause and the fix.
          - exp_labels: {severity: critical, job: fleet, instance: b}
            exp_annotations:
              summary: b has given up critical messages.
              runbook: docs/operations/alerts.md#starlingcriticallost
              description: *criticalLost
      - eval_time: 30m
        alertname: StarlingCriticalLost

  - name: messages that end by their lifetime cause no alert, and others do
    interval: 1m
    input_series:
      - series: starling_messages_total{job="fleet", instance="a", priority="high", outcome="dropped"}
        values: 0+60x20
      - series: starling_messages_outlived_total{job="fleet", instance="a"}
        values: 0+60x20
      - series: starling_messages_total{job="fleet", instance="b", priority="high", outcome="dropped"}
        values: 0+61x20
      - series: starling_messages_outlived_total{job="fleet", instance="b"}
        values: 0+60x20
    alert_rule_test:
      - eval_time: 18m
        alertname: StarlingMessagesDropped
        exp_alerts:
          - exp_labels: {severity: warning, job: fleet, instance: b, priority: high}
            exp_annotations:
              summary: b keeps dropping messages of high priority.
              runbook: docs/operations/alerts.md#starlingmessagesdropped
              description: |
                A node has been [dropping or rejecting messages](docs/guides/messages.md#check-the-outcome) for ten minutes.
                The link is slow or interrupted, or too many messages wait. The sending program learns each reason, and
                `starling_messages_expired_total` counts the messages whose lifetime or deadline had passed. Messages that
                end by the lifetime that their sender has chosen do not cause this alert.

  - name: a split swarm of which each part has a commander
    interval: 1m
    input_series:
      - series: starling_info{job="fleet", instance="a", node="app@a", version="1"}
        values: 1x20
      - series: starling_info{job="fleet", instance="b", node="app@b", version="1"}
        values: 1x20
      - series: starling_info{job="fleet", instance="c", node="app@c", version="1"}
        values: 1x20
      - series: starling_info{job="other", instance="d", node="app@d", version="1"}
        values: 1x20
      - series: starling_node_healthy{job="fleet", instance="a", node="app@b", kind="starling"}
        values: 1x20
      - series: starling_node_healthy{job="fleet", instance="b", node="app@a", kind="starling"}
        values: 1x20
      - series: starling_node_healthy{job="fleet", instance="c", node="elixir@c", kind="beam"}
        values: 1x20
      - series: starling_commander_self{job="fleet", instance="a"}
        values: 1x20
      - series: starling_commander_self{job="fleet", instance="b"}
        values: 0x20
      - series: starling_commander_self{job="fleet", instance="c"}
        values: 1x20
      - series: starling_commander_self{job="other", instance="d"}
        values: 1x20
    alert_rule_test:
      - eval_time: 10m
        alertname: StarlingTwoCommanders
        exp_alerts:
          - exp_labels: {severity: critical, job: fleet}
            exp_annotations:
              summary: fleet has 2 commanders.
              runbook: docs/operations/alerts.md#starlingtwocommanders
              description: |
                The swarm is split, and tasks of the leader run twice. Restore the connection; then one leader remains and
                the data merge. To prevent this, set [`--voters` or
                `--leases`](docs/guides/leadership.md#which-setting-fits).
      - eval_time: 10m
        alertname: StarlingNodesSeparated
        exp_alerts:
          - exp_labels: {severity: warning, job: fleet, instance: a}
            exp_annotations:
              summary: a sees only 2 of the running nodes, itself included.
              runbook: docs/operations/alerts.md#starlingnodesseparated
              description: &nodesSeparated |
                A node does not see all running nodes, often because of a firewall, a cookie or a certificate. [Run the
                doctor](docs/operations/running.md#troubleshooting).
          - exp_labels: {severity: warning, job: fleet, instance: b}
            exp_annotations:
              summary: b sees only 2 of the running nodes, itself included.
              runbook: docs/operations/alerts.md#starlingnodesseparated
              description: *nodesSeparated
          - exp_labels: {severity: warning, job: fleet, instance: c}
            exp_annotations:
              summary: c sees only 1 of the running nodes, itself included.
              runbook: docs/operations/alerts.md#starlingnodesseparated
              description: *nodesSeparated

  - name: all nodes are gone
    interval: 1m
    input_series:
      - series: starling_info{job="fleet", instance="a", node="app@a", version="1"}
        values: 1x10 stale
    alert_rule_test:
      - eval_time: 14m
        alertname: StarlingSwarmMissing
      - eval_time: 17m
        alertname: StarlingSwarmMissing
        exp_alerts:
          - exp_labels: {severity: critical, job: fleet}
            exp_annotations:
              summary: Prometheus reads no metrics from any node of fleet.
              runbook: docs/operations/alerts.md#starlingswarmmissing
              description: |
                Prometheus reads no node, although it did during the last day. All have stopped, or it cannot reach them or
                has a wrong token. If you removed the swarm, silence the alert for a day.

  - name: a voter restarts, then one is lost, then a second; one node is cut off all the time
    interval: 1m
    input_series:
      - series: starling_voters{job="fleet", instance="a"}
        values: 3x60
      - series: starling_voters_wanted{job="fleet", instance="a"}
        values: 3x60
      - series: starling_voters_present{job="fleet", instance="a"}
        values: 3x4 2x2 3x4 2x19 1x29
      - series: starling_voters{job="fleet", instance="b"}
        values: 3x32 stale
      - series: starling_voters_wanted{job="fleet", instance="b"}
        values: 3x32 stale
      - series: starling_voters_present{job="fleet", instance="b"}
        values: 1x32 stale
      - series: starling_voters{job="plain", instance="p"}
        values: 0x60
      - series: starling_voters_wanted{job="plain", instance="p"}
        values: 0x60
      - series: starling_voters_present{job="plain", instance="p"}
        values: 0x60
    alert_rule_test:
      - eval_time: 12m
        alertname: StarlingVotersMissing
      - eval_time: 30m
        alertname: StarlingVotersMissing
        exp_alerts:
          - exp_labels: {severity: warning, job: fleet}
            exp_annotations:
              summary: fleet lacks 1 of its voters; "starling voters" names them.
              runbook: docs/operations/alerts.md#starlingvotersmissing
              description: |
                For ten minutes there have been too few voters. Start the missing ones or other nodes, or run
                `./starling voters set NUMBER` if the swarm has shrunk on purpose.
      - eval_time: 30m
        alertname: StarlingMajorityLost
      - eval_time: 40m
        alertname: StarlingMajorityLost
        exp_alerts:
          - exp_labels: {severity: critical, job: fleet}
            exp_annotations:
              summary: No node of fleet reaches a majority of the 3 voters. Start the missing ones, which "starling voters" names; if they are gone for good, run "starling voters reset", which can undo confirmed writes and removals.
              runbook: docs/operations/alerts.md#starlingmajoritylost
              description: |
                No node reaches a majority of the voters. [Restore or reset
                them](docs/guides/leadership.md#when-a-majority-is-lost). A reset can undo confirmed writes and removals. A
                Spring application does that [through Actuator](docs/guides/spring-boot.md#when-the-majority-is-lost).

  - name: an overloaded link has its own alert, and hides no other problem of its kind
    interval: 1m
    input_series:
      - series: starling_link_overloaded{job="fleet", instance="a", node="truck@b"}
        values: 1x40
      - series: starling_link_overloaded{job="fleet", instance="a", node="app@c"}
        values: 0x40
      - series: starling_problems{job="fleet", instance="a", kind="peer"}
        values: 1x20 2x20
      - series: starling_problems{job="other", instance="d", kind="peer"}
        values: 0x20 1x20
    alert_rule_test:
      - eval_time: 14m
        alertname: StarlingLinkOverloaded
      - eval_time: 20m
        alertname: StarlingLinkOverloaded
        exp_alerts:
          - exp_labels: {severity: warning, job: fleet, instance: a, node: truck@b}
            exp_annotations:
              summary: a offers more than its link to truck@b carries.
              runbook: docs/operations/alerts.md#starlinglinkoverloaded
              description: |
                For 15 minutes, a node has offered more than its link to another one carries. The link works, and critical
                messages still go first, but everything else arrives late. `./starling links` shows the rate. Send less, or
                give messages a lifetime: see [slow links](docs/guides/slow-links.md).
      - eval_time: 20m
        alertname: StarlingProblem
      - eval_time: 40m
        alertname: StarlingProblem
        exp_alerts:
          - exp_labels: {severity: warning, job: fleet, kind: peer}
            exp_annotations:
              summary: Nodes of fleet report a lasting problem of the kind peer.
              runbook: docs/operations/alerts.md#starlingproblem
              description: &problem |
                A node has reported a problem for 15 minutes. `./starling nodes` prints its code, and
                [Problems](docs/reference/problems.md) says what to do.
          - exp_labels: {severity: warning, job: other, kind: peer}
            exp_annotations:
              summary: Nodes of other report a lasting problem of the kind peer.
              runbook: docs/operations/alerts.md#starlingproblem
              description: *problem

  - name: a node finds a damaged body before its first scrape
    interval: 1m
    input_series:
      - series: starling_outbox_damaged_total{job="fleet", instance="a"}
        values: 1x70
    alert_rule_test:
      - eval_time: 5m
        alertname: StarlingOutboxDamaged
        exp_alerts:
          - exp_labels: {severity: critical, job: fleet, instance: a}
            exp_annotations:
              summary: The disk of a has damaged stored messages.
              runbook: docs/operations/alerts.md#starlingoutboxdamaged
              description: |
                Bodies or records of stored messages could not be read in the last hour. [Find out
                which](docs/guides/outbox.md#when-the-disk-is-damaged), send them again, and check the disk.
      - eval_time: 65m
        alertname: StarlingOutboxDamaged

  - name: stored messages expire while a node runs, or before its first scrape
    interval: 1m
    input_series:
      - series: starling_outbox_expired_total{job="fleet", instance="a"}
        values: 0x70 1x70
      - series: starling_outbox_expired_total{job="fleet", instance="b"}
        values: 3x140
    alert_rule_test:
      - eval_time: 5m
        alertname: StarlingOutboxExpired
        exp_alerts:
          - exp_labels: {severity: warning, job: fleet, instance: b}
            exp_annotations:
              summary: Stored messages of b have expired.
              runbook: docs/operations/alerts.md#starlingoutboxexpired
              description: &outboxExpired |
                Stored messages have expired without a confirmation in the last hour.
                `starling outbox list --outcome expired` shows their receivers. Check the names, and send again what is
                still needed.
      - eval_time: 75m
        alertname: StarlingOutboxExpired
        exp_alerts:
          - exp_labels: {severity: warning, job: fleet, instance: a}
            exp_annotations:
              summary: Stored messages of a have expired.
              runbook: docs/operations/alerts.md#starlingoutboxexpired
              description: *outboxExpired
      - eval_time: 135m
        alertname: StarlingOutboxExpired

  - name: an outbox fills while its receiver stays away
    interval: 1m
    input_series:
      - series: starling_outbox_used_percent{job="fleet", instance="a"}
        values: 60x10 75x10
      - series: starling_outbox_oldest_seconds{job="fleet", instance="a"}
        values: 258600+60x20
    alert_rule_test:
      - eval_time: 10m
        alertname: StarlingOutboxFilling
      - eval_time: 10m
        alertname: StarlingOutboxWaiting
      - eval_time: 20m
        alertname: StarlingOutboxFilling
        exp_alerts:
          - exp_labels: {severity: warning, job: fleet, instance: a}
            exp_annotations:
              summary: The outbox of a is 75 % full.
              runbook: docs/operations/alerts.md#starlingoutboxfilling
              description: |
                A node's [outbox](docs/guides/outbox.md#when-it-is-full) is more than 70 % full. At 90 %, it refuses
                messages for the receiver that fills it. Bring that receiver back, or cancel the messages that it no longer
                needs, which erases them. On a small disk, freeing space helps, too.
      - eval_time: 20m
        alertname: StarlingOutboxWaiting
        exp_alerts:
          - exp_labels: {severity: warning, job: fleet, instance: a}
            exp_annotations:
              summary: A message has waited in the outbox of a for three days.
              runbook: docs/operations/alerts.md#starlingoutboxwaiting
              description: |
                A stored message has waited for three days. Check that its receiver exists and has a handler. Raise the time
                in the rule if your vehicles are often off for longer.

  - name: a vehicle reports a problem to two bases
    interval: 1m
    input_series:
      - series: starling_leaf_faults{job="fleet", instance="a"}
        values: 0 1 1 0
      - series: starling_leaf_faults{job="fleet", instance="b"}
        values: 0 1 1 0
    alert_rule_test:
      - eval_time: 2m
        alertname: StarlingLeafProblem
        exp_alerts:
          - exp_labels: {severity: warning, job: fleet}
            exp_annotations:
              summary: Leaves of fleet report problems.
              runbook: docs/operations/alerts.md#starlingleafproblem
              description: |
                Leaves have reported problems to their bases for a minute. `./starling nodes --problems` on a base [names
                the vehicles](docs/operations/dashboard.md#find-a-vehicle-in-trouble) and the causes.

                The alert leaves out that a vehicle cannot reach a base or the leader, since that happens whenever it roams:
                the codes `peer`, `discovery`, `commander-relayed` and `quorum`. A problem `quorum` with the subject
                `settings` does fire it.

                It also leaves out `refused`, which the base reports itself, and all problems of the kind `candidate`, such
                as `authority-withdrawn`.
      - eval_time: 3m
        alertname: StarlingLeafProblem

  - name: a node is lost, and another one takes its place
    interval: 1m
    input_series:
      - series: starling_node_healthy{job="fleet", instance="a", node="app@b", kind="starling"}
        values: 1 0x30
      - series: starling_nodes_missing{job="fleet", instance="a"}
        values: 0 1x10 0x20
    alert_rule_test:
      - eval_time: 10m
        alertname: StarlingNodeDown
        exp_alerts:
          - exp_labels: {severity: warning, job: fleet, node: app@b}
            exp_annotations:
              summary: No other node reaches app@b.
              runbook: docs/operations/alerts.md#starlingnodedown
              description: |
                A node has ended without leaving, or answers nobody. Read its [log](docs/operations/logs.md) and start it
                again. The alert also ends when a node with another name has taken its place, so that the swarm is as large
                as before. If it will not return, run `./starling forget NODE`; otherwise it is forgotten after
                `--forget-after` (1 h).

                An absent [leaf](docs/guides/fleets.md) does not cause this alert. If the missing node was not scraped
                during the last day, however, the alert cannot tell it from the absent leaves, and names them, too.
      - eval_time: 15m
        alertname: StarlingNodeDown

  - name: builds of one version differ by their commit
    interval: 1m
    input_series:
      - series: starling_info{job="same", instance="a", node="app@a", version="1"}
        values: 1x70
      - series: starling_build_info{job="same", instance="a", version="1", commit="aaaaaaaa"}
        values: 1x70
      - series: starling_info{job="same", instance="b", node="app@b", version="1"}
        values: 1x70
      - series: starling_build_info{job="same", instance="b", version="1", commit="aaaaaaaa"}
        values: 1x70
      - series: starling_info{job="mixed", instance="a", node="app@a", version="1"}
        values: 1x70
      - series: starling_build_info{job="mixed", instance="a", version="1", commit="aaaaaaaa"}
        values: 1x70
      - series: starling_info{job="mixed", instance="b", node="app@b", version="1"}
        values: 1x70
      - series: starling_build_info{job="mixed", instance="b", version="1", commit="bbbbbbbb"}
        values: 1x70
    alert_rule_test:
      - eval_time: 65m
        alertname: StarlingVersionsDiffer
        exp_alerts:
          - exp_labels: {severity: warning, job: mixed}
            exp_annotations:
              summary: The nodes of mixed run 2 versions of Starling.
              runbook: docs/operations/alerts.md#starlingversionsdiffer
              description: |
                Nodes have run different versions or commits for an hour, so an [upgrade](docs/operations/upgrades.md) has
                probably stopped halfway.
