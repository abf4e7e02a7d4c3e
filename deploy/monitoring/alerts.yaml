# Alert rules of Prometheus. docs/operations/alerts.md says how to install them. It is generated from this file: each
# description is Markdown, with links from the root of the repository. alerts-test.yaml repeats some, as promtool demands.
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
          description: |
            Prometheus reads no node, although it did during the last day. All have stopped, or it cannot reach them or
            has a wrong token. If you removed the swarm, silence the alert for a day.

      - alert: StarlingNoCommander
        expr: max by (namespace, job) (starling_commander_known) == 0
        for: 2m
        labels:
          severity: critical
        annotations:
          summary: No node of {{ $labels.job }} knows a commander.
          runbook: docs/operations/alerts.md#starlingnocommander
          description: |
            Tasks of the leader do not run. `./starling voters` gives the reason: too few voters can reach each other,
            or the store of `--leases` does not answer. Do not reduce `--quorum-size` while other voters may be running,
            because then two nodes can lead.

      - alert: StarlingTwoCommanders
        expr: sum by (namespace, job) (starling_commander_self) > 1
        for: 2m
        labels:
          severity: critical
        annotations:
          summary: "{{ $labels.job }} has {{ $value }} commanders."
          runbook: docs/operations/alerts.md#starlingtwocommanders
          description: |
            The swarm is split, and tasks of the leader run twice. Restore the connection; then one leader remains and
            the data merge. To prevent this, set [`--voters` or
            `--leases`](docs/guides/leadership.md#which-setting-fits).

      - alert: StarlingNoQuorum
        expr: starling_quorum_met == 0
        for: 5m
        labels:
          severity: warning
        annotations:
          summary: "{{ $labels.instance }} reaches too few voters."
          runbook: docs/operations/alerts.md#starlingnoquorum
          description: |
            A node reaches too few voters. If the other nodes still have a majority, this one is separated from them;
            see `StarlingNodesSeparated`.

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
          description: |
            For ten minutes there have been too few voters. Start the missing ones or other nodes, or run
            `./starling voters set NUMBER` if the swarm has shrunk on purpose.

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
          description: |
            No node reaches a majority of the voters. [Restore or reset
            them](docs/guides/leadership.md#when-a-majority-is-lost). A reset can undo confirmed writes and removals. A
            Spring application does that [through Actuator](docs/guides/spring-boot.md#when-the-majority-is-lost).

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
          description: |
            A node does not see all running nodes, often because of a firewall, a cookie or a certificate. [Run the
            doctor](docs/operations/running.md#troubleshooting).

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
          description: |
            A node has ended without leaving, or answers nobody. Read its [log](docs/operations/logs.md) and start it
            again. The alert also ends when a node with another name has taken its place, so that the swarm is as large
            as before. If it will not return, run `./starling forget NODE`; otherwise it is forgotten after
            `--forget-after` (1 h).

            An absent [leaf](docs/guides/fleets.md) does not cause this alert. If the missing node was not scraped
            during the last day, however, the alert cannot tell it from the absent leaves, and names them, too.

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
          description: |
            More than 5 % of the pings to a node are lost. The network loses packets, or the node pauses for seconds,
            for example for garbage collection. A leaf counts only if it is scraped.

      - alert: StarlingLinkOverloaded
        expr: starling_link_overloaded == 1
        for: 15m
        labels:
          severity: warning
        annotations:
          summary: "{{ $labels.instance }} offers more than its link to {{ $labels.node }} carries."
          runbook: docs/operations/alerts.md#starlinglinkoverloaded
          description: |
            For 15 minutes, a node has offered more than its link to another one carries. The link works, and critical
            messages still go first, but everything else arrives late. `./starling links` shows the rate. Send less, or
            give messages a lifetime: see [slow links](docs/guides/slow-links.md).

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
          description: |
            A node has [given up a critical message](docs/guides/messages.md#when-a-critical-message-is-lost) in the
            last ten minutes. Search its log for `critical-lost`: that line names the receiver, the cause and the fix.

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
          description: |
            A node has been [dropping or rejecting messages](docs/guides/messages.md#check-the-outcome) for ten minutes.
            The link is slow or interrupted, or too many messages wait. The sending program learns each reason, and
            `starling_messages_expired_total` counts the messages whose lifetime or deadline had passed. Messages that
            end by the lifetime that their sender has chosen do not cause this alert.

      - alert: StarlingMessagesLost
        expr: increase(starling_messages_lost_total[5m]) + increase(starling_messages_unhandled_total[5m]) > 0
        for: 10m
        labels:
          severity: warning
        annotations:
          summary: "{{ $labels.instance }} keeps losing messages that it receives."
          runbook: docs/operations/alerts.md#starlingmessageslost
          description: |
            A node receives messages that are too large for its memory or too fast for its handlers. Speed up the
            handlers, or increase the heap or `--buffer-memory`.

      # Half of what may wait for one node.
      - alert: StarlingQueueFilling
        expr: sum by (namespace, job, instance) (starling_messages_queued) > 5000
        for: 5m
        labels:
          severity: warning
        annotations:
          summary: "{{ $value }} messages wait on {{ $labels.instance }}."
          runbook: docs/operations/alerts.md#starlingqueuefilling
          description: |
            More than 5,000 messages wait for slow or absent receivers. At 10,000 for one receiver, new ones are
            rejected.

      - alert: StarlingOutboxFilling
        expr: starling_outbox_used_percent > 70
        for: 5m
        labels:
          severity: warning
        annotations:
          summary: The outbox of {{ $labels.instance }} is {{ $value }} % full.
          runbook: docs/operations/alerts.md#starlingoutboxfilling
          description: |
            A node's [outbox](docs/guides/outbox.md#when-it-is-full) is more than 70 % full. At 90 %, it refuses
            messages for the receiver that fills it. Bring that receiver back, or cancel the messages that it no longer
            needs, which erases them. On a small disk, freeing space helps, too.

      - alert: StarlingOutboxWaiting
        expr: starling_outbox_oldest_seconds > 3 * 86400
        for: 5m
        labels:
          severity: warning
        annotations:
          summary: A message has waited in the outbox of {{ $labels.instance }} for three days.
          runbook: docs/operations/alerts.md#starlingoutboxwaiting
          description: |
            A stored message has waited for three days. Check that its receiver exists and has a handler. Raise the time
            in the rule if your vehicles are often off for longer.

      - alert: StarlingOutboxExpired
        expr: |
          increase(starling_outbox_expired_total[1h]) > 0
            or (starling_outbox_expired_total > 0 unless starling_outbox_expired_total offset 1h)
        labels:
          severity: warning
        annotations:
          summary: Stored messages of {{ $labels.instance }} have expired.
          runbook: docs/operations/alerts.md#starlingoutboxexpired
          description: |
            Stored messages have expired without a confirmation in the last hour.
            `starling outbox list --outcome expired` shows their receivers. Check the names, and send again what is
            still needed.

      - alert: StarlingOutboxDamaged
        expr: starling_outbox_damaged_total > 0 unless starling_outbox_damaged_total == starling_outbox_damaged_total offset 1h
        labels:
          severity: critical
        annotations:
          summary: The disk of {{ $labels.instance }} has damaged stored messages.
          runbook: docs/operations/alerts.md#starlingoutboxdamaged
          description: |
            Bodies or records of stored messages could not be read in the last hour. [Find out
            which](docs/guides/outbox.md#when-the-disk-is-damaged), send them again, and check the disk.

      - alert: StarlingDiskFailing
        expr: increase(starling_journal_failures_total[5m]) > 0
        labels:
          severity: critical
        annotations:
          summary: "{{ $labels.instance }} cannot write to its data directory."
          runbook: docs/operations/alerts.md#starlingdiskfailing
          description: |
            A node cannot write to its data directory, and refuses writes. Free some space, or replace the disk.

      # The time includes a sync that has not ended, and the 1 counts it.
      - alert: StarlingDiskHanging
        expr: increase(starling_journal_sync_millis_total[2m]) / (increase(starling_journal_syncs_total[2m]) + 1) > 10000
        for: 1m
        labels:
          severity: critical
        annotations:
          summary: The disk of {{ $labels.instance }} takes over 10 s for a sync, or does not answer.
          runbook: docs/operations/alerts.md#starlingdiskhanging
          description: |
            The disk of a node neither fails nor answers, or takes over 10 s for each fsync. Writes on that node wait or
            are refused, and a voter is replaced by a spare. Check the disk, or the network to its volume.

      - alert: StarlingStoreFilling
        expr: starling_store_bytes / starling_store_limit_bytes > 0.8
        for: 10m
        labels:
          severity: warning
        annotations:
          summary: The shared data take {{ $value | humanizePercentage }} of their memory on {{ $labels.instance }}.
          runbook: docs/operations/alerts.md#starlingstorefilling
          description: |
            The shared data take more than 80 % of [their memory](docs/reference/limits.md#memory-for-shared-data).
            [`starling inspect`](docs/operations/backups.md#see-what-fills-the-store) lists the largest maps. Remove
            entries, or increase the heap and `--store-memory` on all nodes.

      # A node without memory tries again every five minutes.
      - alert: StarlingDataOutdated
        expr: increase(starling_store_memory_refusals_total[10m]) > 0
        labels:
          severity: critical
        annotations:
          summary: "{{ $labels.instance }} has no memory for changes of other nodes, and shows old data."
          runbook: docs/operations/alerts.md#starlingdataoutdated
          description: |
            A node has no memory for changes of other nodes. Give it the same `--store-memory` as the others, and it
            catches up.

      - alert: StarlingCertificateExpires
        expr: starling_problems{kind="certificate"} > 0
        for: 5m
        labels:
          severity: warning
        annotations:
          summary: The certificate of {{ $labels.instance }} expires soon, or its files are unusable.
          runbook: docs/operations/alerts.md#starlingcertificateexpires
          description: |
            The certificate of a node, of its authority or of one of its leaves expires soon, a caller is `locked-out`
            by its certificate, or a renewal has left unusable files on the node itself; its problems say which. [Renew
            it](docs/operations/tls.md#renew-certificates), or [that of the
            vehicle](docs/operations/vehicles.md#renew-a-certificate). After it has expired, the node keeps its
            connections but makes no new ones.

      # In a large fleet, due vehicles keep the alert above firing. They cause at most 64 problems.
      - alert: StarlingCertificateProblem
        expr: starling_problems{kind="certificate"} > ignoring (kind) clamp_max(starling_leaf_certificates_due, 64)
        for: 5m
        labels:
          severity: warning
        annotations:
          summary: "{{ $labels.instance }} has a problem with a certificate, other than a vehicle that is due for renewal."
          runbook: docs/operations/alerts.md#starlingcertificateproblem
          description: |
            A base with a [register](docs/operations/vehicles.md#prepare-the-fleet) has a problem with a certificate,
            other than a vehicle that is due for renewal. Its own certificate or its authority may end soon, which would
            lock out the whole fleet. Or a caller is `locked-out`, or its files are unusable. `./starling nodes` prints
            the cause.

            In a large fleet some vehicle is always due, so `StarlingCertificateExpires` always fires on such bases. For
            these bases, send that alert to whoever renews the vehicles, and this one to the operators.

            This alert never fires on a node without a register. Keep sending `StarlingCertificateExpires` of those
            nodes to the operators.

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
          description: |
            A node has reported a problem for 15 minutes. `./starling nodes` prints its code, and
            [Problems](docs/reference/problems.md) says what to do.

      # Prometheus usually cannot reach vehicles. A handler that has failed once shows for two minutes.
      - alert: StarlingLeafProblem
        expr: max by (namespace, job) (starling_leaf_faults) > 0
        for: 1m
        labels:
          severity: warning
        annotations:
          summary: Leaves of {{ $labels.job }} report problems.
          runbook: docs/operations/alerts.md#starlingleafproblem
          description: |
            Leaves have reported problems to their bases for a minute. `./starling nodes --problems` on a base [names
            the vehicles](docs/operations/dashboard.md#find-a-vehicle-in-trouble) and the causes.

            The alert leaves out that a vehicle cannot reach a base or the leader, since that happens whenever it roams:
            the codes `peer`, `discovery`, `commander-relayed` and `quorum`. A problem `quorum` with the subject
            `settings` does fire it.

            It also leaves out `refused`, which the base reports itself, and all problems of the kind `candidate`, such
            as `authority-withdrawn`.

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
          description: |
            For 15 minutes, no leaf has been connected to this node, while many leaves have told other bases that they
            cannot reach a base. `./starling nodes --problems` on another base shows which one and why. Check its
            firewall, its address and its certificate. If a base is often out of range of all vehicles, raise the time
            in the rule. If the node is not meant to be a base, silence the alert for it.

      - alert: StarlingVersionsDiffer
        expr: count by (namespace, job) (count by (namespace, job, version, commit) (starling_build_info)) > 1
        for: 1h
        labels:
          severity: warning
        annotations:
          summary: The nodes of {{ $labels.job }} run {{ $value }} versions of Starling.
          runbook: docs/operations/alerts.md#starlingversionsdiffer
          description: |
            Nodes have run different versions or commits for an hour, so an [upgrade](docs/operations/upgrades.md) has
            probably stopped halfway.
