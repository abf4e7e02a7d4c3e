# Two bases with vehicles, which Prometheus cannot reach: promtool test rules alerts-fleet-test.yaml
# Each history lists all alerts that fire, so it tests every rule.
rule_files:
  - alerts.yaml
evaluation_interval: 1m

tests:
  - name: vehicles park, roam and lose pings, a card stalls, and a base restarts
    interval: 1m
    input_series:
      - {series: 'starling_info{job="fleet", instance="a", node="base@a", version="1"}', values: 1x90}
      - {series: 'starling_node_healthy{job="fleet", instance="a", node="base@b", kind="starling"}', values: 1x29 0 0 1x58}
      - {series: 'starling_build_info{job="fleet", instance="a", version="1", commit="aaaaaaaa"}', values: 1x90}
      - {series: 'starling_commander_known{job="fleet", instance="a"}', values: 1x90}
      - {series: 'starling_commander_self{job="fleet", instance="a"}', values: 1x90}
      - {series: 'starling_quorum_met{job="fleet", instance="a"}', values: 1x90}
      - {series: 'starling_voters{job="fleet", instance="a"}', values: 0x90}
      - {series: 'starling_voters_wanted{job="fleet", instance="a"}', values: 0x90}
      - {series: 'starling_voters_present{job="fleet", instance="a"}', values: 0x90}
      - {series: 'starling_nodes_missing{job="fleet", instance="a"}', values: 0x90}
      - {series: 'starling_node_healthy{job="fleet", instance="a", node="parked@fleet", kind="starling"}', values: 0x90}
      - {series: 'starling_node_healthy{job="fleet", instance="a", node="lossy@fleet", kind="starling"}', values: 1x90}
      - {series: 'starling_node_loss_ratio{job="fleet", instance="a", node="lossy@fleet", kind="starling"}', values: 0.3x90}
      - {series: 'starling_link_overloaded{job="fleet", instance="a", node="lossy@fleet"}', values: 0x90}
      - {series: 'starling_problems{job="fleet", instance="a", kind="candidate"}', values: 1x90}
      - {series: 'starling_leaf_problems{job="fleet", instance="a"}', values: 2x90}
      - {series: 'starling_leaf_faults{job="fleet", instance="a"}', values: 0x90}
      - {series: 'starling_info{job="fleet", instance="b", node="base@b", version="1"}', values: 1x29 stale _ 1x58}
      - {series: 'starling_node_healthy{job="fleet", instance="b", node="base@a", kind="starling"}', values: 1x29 stale _ 1x58}
      - {series: 'starling_build_info{job="fleet", instance="b", version="1", commit="aaaaaaaa"}', values: 1x29 stale _ 1x58}
      - {series: 'starling_commander_known{job="fleet", instance="b"}', values: 1x29 stale _ 1x58}
      - {series: 'starling_commander_self{job="fleet", instance="b"}', values: 0x29 stale _ 0x58}
      - {series: 'starling_quorum_met{job="fleet", instance="b"}', values: 1x29 stale _ 1x58}
      - {series: 'starling_voters{job="fleet", instance="b"}', values: 0x29 stale _ 0x58}
      - {series: 'starling_voters_wanted{job="fleet", instance="b"}', values: 0x29 stale _ 0x58}
      - {series: 'starling_voters_present{job="fleet", instance="b"}', values: 0x29 stale _ 0x58}
      - {series: 'starling_nodes_missing{job="fleet", instance="b"}', values: 0x29 stale _ 0x58}
      - {series: 'starling_node_healthy{job="fleet", instance="b", node="parked@fleet", kind="starling"}', values: 0x29 stale _ 0x58}
      - {series: 'starling_node_healthy{job="fleet", instance="b", node="lossy@fleet", kind="starling"}', values: 1x29 stale _ 1x58}
      - {series: 'starling_node_loss_ratio{job="fleet", instance="b", node="lossy@fleet", kind="starling"}', values: 0.3x29 stale _ 0.3x58}
      - {series: 'starling_link_overloaded{job="fleet", instance="b", node="lossy@fleet"}', values: 0x29 stale _ 0x58}
      - {series: 'starling_problems{job="fleet", instance="b", kind="candidate"}', values: 1x29 stale _ 1x58}
      - {series: 'starling_leaf_problems{job="fleet", instance="b"}', values: 2x29 stale _ 2x58}
      - {series: 'starling_leaf_faults{job="fleet", instance="b"}', values: 0x29 stale _ 0x58}
      - {series: 'starling_critical_lost_total{job="fleet", instance="a"}', values: 0x90}
      - {series: 'starling_messages_total{job="fleet", instance="a", priority="low", outcome="dropped"}', values: 0+50x90}
      - {series: 'starling_messages_total{job="fleet", instance="a", priority="high", outcome="dropped"}', values: 0+5x90}
      - {series: 'starling_messages_outlived_total{job="fleet", instance="a"}', values: 0+5x90}
      - {series: 'starling_messages_lost_total{job="fleet", instance="a"}', values: 0x90}
      - {series: 'starling_messages_unhandled_total{job="fleet", instance="a"}', values: 0x90}
      - {series: 'starling_messages_queued{job="fleet", instance="a", priority="critical"}', values: 40x90}
      - {series: 'starling_outbox_used_percent{job="fleet", instance="a"}', values: 5x90}
      - {series: 'starling_outbox_oldest_seconds{job="fleet", instance="a"}', values: 170000+60x90}
      - {series: 'starling_outbox_expired_total{job="fleet", instance="a"}', values: 0x90}
      - {series: 'starling_outbox_damaged_total{job="fleet", instance="a"}', values: 0x90}
      - {series: 'starling_journal_failures_total{job="fleet", instance="a"}', values: 0x90}
      - {series: 'starling_journal_syncs_total{job="fleet", instance="a"}', values: 0+1x90}
      - {series: 'starling_journal_sync_millis_total{job="fleet", instance="a"}', values: 0+5x9 8050+5x80}
      - {series: 'starling_store_bytes{job="fleet", instance="a"}', values: 10x90}
      - {series: 'starling_store_limit_bytes{job="fleet", instance="a"}', values: 100x90}
      - {series: 'starling_store_memory_refusals_total{job="fleet", instance="a"}', values: 0x90}
      - {series: 'starling_problems{job="fleet", instance="a", kind="certificate"}', values: 0x90}
      - {series: 'starling_problems{job="fleet", instance="a", kind="peer"}', values: 0x29 1 1 0x58}
    promql_expr_test:
      - expr: count_over_time(ALERTS{alertstate="firing"}[2h])
        eval_time: 90m

  - name: the bases do not see each other, and each has vehicles
    interval: 1m
    input_series:
      - {series: 'starling_info{job="fleet", instance="a", node="base@a", version="1"}', values: 1x20}
      - {series: 'starling_node_healthy{job="fleet", instance="a", node="truck1@fleet", kind="starling"}', values: 1x20}
      - {series: 'starling_node_healthy{job="fleet", instance="a", node="truck2@fleet", kind="starling"}', values: 1x20}
      - {series: 'starling_info{job="fleet", instance="b", node="base@b", version="1"}', values: 1x20}
      - {series: 'starling_node_healthy{job="fleet", instance="b", node="truck1@fleet", kind="starling"}', values: 1x20}
      - {series: 'starling_node_healthy{job="fleet", instance="b", node="truck2@fleet", kind="starling"}', values: 1x20}
    promql_expr_test:
      - expr: count by (alertname, instance, node) (ALERTS{alertstate="firing"})
        eval_time: 10m
        exp_samples:
          - {labels: '{alertname="StarlingNodesSeparated", instance="a"}', value: 1}
          - {labels: '{alertname="StarlingNodesSeparated", instance="b"}', value: 1}

  - name: a base dies while a vehicle is parked
    interval: 1m
    input_series:
      - {series: 'starling_info{job="fleet", instance="a", node="base@a", version="1"}', values: 1x20}
      - {series: 'starling_info{job="fleet", instance="b", node="base@b", version="1"}', values: 1 stale}
      - {series: 'starling_node_healthy{job="fleet", instance="a", node="base@b", kind="starling"}', values: 1 0x20}
      - {series: 'starling_node_healthy{job="fleet", instance="a", node="parked@fleet", kind="starling"}', values: 0x20}
      - {series: 'starling_nodes_missing{job="fleet", instance="a"}', values: 0 1x20}
    promql_expr_test:
      - expr: count by (alertname, instance, node) (ALERTS{alertstate="firing"})
        eval_time: 10m
        exp_samples:
          - {labels: '{alertname="StarlingNodeDown", node="base@b"}', value: 1}

  - name: a base, a BEAM node and a vehicle lose pings
    interval: 1m
    input_series:
      - {series: 'starling_info{job="fleet", instance="a", node="base@a", version="1"}', values: 1x20}
      - {series: 'starling_info{job="fleet", instance="b", node="base@b", version="1"}', values: 1x20}
      - {series: 'starling_node_healthy{job="fleet", instance="b", node="base@a", kind="starling"}', values: 1x20}
      - {series: 'starling_node_healthy{job="fleet", instance="a", node="base@b", kind="starling"}', values: 1x20}
      - {series: 'starling_node_loss_ratio{job="fleet", instance="a", node="base@b", kind="starling"}', values: 0.3x20}
      - {series: 'starling_node_healthy{job="fleet", instance="a", node="elixir@c", kind="beam"}', values: 1x20}
      - {series: 'starling_node_loss_ratio{job="fleet", instance="a", node="elixir@c", kind="beam"}', values: 0.3x20}
      - {series: 'starling_node_healthy{job="fleet", instance="a", node="lossy@fleet", kind="starling"}', values: 1x20}
      - {series: 'starling_node_loss_ratio{job="fleet", instance="a", node="lossy@fleet", kind="starling"}', values: 0.3x20}
    promql_expr_test:
      - expr: count by (alertname, instance, node) (ALERTS{alertstate="firing"})
        eval_time: 15m
        exp_samples:
          - {labels: '{alertname="StarlingPingsLost", instance="a", node="base@b"}', value: 1}
          - {labels: '{alertname="StarlingPingsLost", instance="a", node="elixir@c"}', value: 1}

  - name: the disk of a base hangs, and a vehicle has a fault
    interval: 1m
    input_series:
      - {series: 'starling_journal_syncs_total{job="fleet", instance="a"}', values: 0+600x5 3000x10}
      - {series: 'starling_journal_sync_millis_total{job="fleet", instance="a"}', values: 0+1000x5 65000+60000x10}
      - {series: 'starling_leaf_problems{job="fleet", instance="a"}', values: 3x20}
      - {series: 'starling_leaf_faults{job="fleet", instance="a"}', values: 1x20}
    promql_expr_test:
      - expr: count by (alertname, instance, node) (ALERTS{alertstate="firing"})
        eval_time: 9m
        exp_samples:
          - {labels: '{alertname="StarlingDiskHanging", instance="a"}', value: 1}
          - {labels: '{alertname="StarlingLeafProblem"}', value: 1}

  - name: vehicles are due, and the certificates of some bases end, too
    interval: 1m
    input_series:
      - {series: 'starling_problems{job="fleet", instance="few-due", kind="certificate"}', values: 3x20}
      - {series: 'starling_leaf_certificates_due{job="fleet", instance="few-due"}', values: 3x20}
      - {series: 'starling_problems{job="fleet", instance="many-due", kind="certificate"}', values: 64x20}
      - {series: 'starling_leaf_certificates_due{job="fleet", instance="many-due"}', values: 500x20}
      - {series: 'starling_problems{job="fleet", instance="few-due-and-own", kind="certificate"}', values: 4x20}
      - {series: 'starling_leaf_certificates_due{job="fleet", instance="few-due-and-own"}', values: 3x20}
      - {series: 'starling_problems{job="fleet", instance="many-due-and-own", kind="certificate"}', values: 65x20}
      - {series: 'starling_leaf_certificates_due{job="fleet", instance="many-due-and-own"}', values: 500x20}
      - {series: 'starling_problems{job="fleet", instance="only-own", kind="certificate"}', values: 1x20}
      - {series: 'starling_leaf_certificates_due{job="fleet", instance="only-own"}', values: 0x20}
      - {series: 'starling_problems{job="fleet", instance="no-register", kind="certificate"}', values: 1x20}
    promql_expr_test:
      - expr: count by (alertname) (ALERTS{alertstate="firing"})
        eval_time: 9m
        exp_samples:
          - {labels: '{alertname="StarlingCertificateExpires"}', value: 6}
          - {labels: '{alertname="StarlingCertificateProblem"}', value: 3}
      - expr: count by (instance) (ALERTS{alertstate="firing", alertname="StarlingCertificateProblem"})
        eval_time: 9m
        exp_samples:
          - {labels: '{instance="few-due-and-own"}', value: 1}
          - {labels: '{instance="many-due-and-own"}', value: 1}
          - {labels: '{instance="only-own"}', value: 1}

  - name: ordinary nodes that are not scraped lose pings or die, and so does a base
    interval: 1m
    input_series:
      - {series: 'starling_info{job="fleet", instance="a", node="base@a", version="1"}', values: 1x20}
      - {series: 'starling_info{job="fleet", instance="b", node="base@b", version="1"}', values: 1 stale}
      - {series: 'starling_nodes_missing{job="fleet", instance="a"}', values: 0 2x20}
      - {series: 'starling_node_healthy{job="fleet", instance="a", node="base@b", kind="starling"}', values: 1 0x20}
      - {series: 'starling_node_healthy{job="fleet", instance="a", node="parked@fleet", kind="starling"}', values: 0x20}
      - {series: 'starling_node_healthy{job="fleet", instance="a", node="app@c", kind="starling"}', values: 1x20}
      - {series: 'starling_node_loss_ratio{job="fleet", instance="a", node="app@c", kind="starling"}', values: 0.3x20}
      - {series: 'starling_node_ordinary{job="fleet", instance="a", node="app@c"}', values: 1x20}
      - {series: 'starling_node_healthy{job="fleet", instance="a", node="app@d", kind="starling"}', values: 1 0x20}
      - {series: 'starling_node_ordinary{job="fleet", instance="a", node="app@d"}', values: 1x20}
    promql_expr_test:
      - expr: count by (alertname, instance, node) (ALERTS{alertstate="firing"})
        eval_time: 15m
        exp_samples:
          - {labels: '{alertname="StarlingPingsLost", instance="a", node="app@c"}', value: 1}
          - {labels: '{alertname="StarlingNodeDown", node="base@b"}', value: 1}
          - {labels: '{alertname="StarlingNodeDown", node="app@d"}', value: 1}

  - name: for 20 minutes one of ten vehicles misses a base, and then a firewall keeps all from b
    interval: 1m
    input_series:
      - {series: 'starling_info{job="fleet", instance="a", node="base@a", version="1"}', values: 1x40}
      - {series: 'starling_node_healthy{job="fleet", instance="a", node="base@b", kind="starling"}', values: 1x40}
      - {series: 'starling_nodes{job="fleet", instance="a", status="healthy"}', values: 12x40}
      - {series: 'starling_leaf_problems{job="fleet", instance="a"}', values: 1x20 10x20}
      - {series: 'starling_leaf_faults{job="fleet", instance="a"}', values: 0x40}
      - {series: 'starling_info{job="fleet", instance="b", node="base@b", version="1"}', values: 1x40}
      - {series: 'starling_node_healthy{job="fleet", instance="b", node="base@a", kind="starling"}', values: 1x40}
      - {series: 'starling_link_overloaded{job="fleet", instance="b", node="base@a"}', values: 0x40}
      - {series: 'starling_node_healthy{job="fleet", instance="b", node="elixir@c", kind="beam"}', values: 1x40}
      - {series: 'starling_link_overloaded{job="fleet", instance="b", node="elixir@c"}', values: 0x40}
      - {series: 'starling_node_healthy{job="fleet", instance="b", node="truck1@fleet", kind="starling"}', values: 1x40}
      - {series: 'starling_nodes{job="fleet", instance="b", status="healthy"}', values: 12x40}
      - {series: 'starling_leaf_problems{job="fleet", instance="b"}', values: 0x40}
      - {series: 'starling_leaf_faults{job="fleet", instance="b"}', values: 0x40}
    promql_expr_test:
      - expr: count_over_time(ALERTS[1h])
        eval_time: 20m
      - expr: count by (alertname, instance, node) (ALERTS{alertstate="firing"})
        eval_time: 40m
        exp_samples:
          - {labels: '{alertname="StarlingBaseUnreached", instance="b"}', value: 1}

  - name: one of two vehicles reaches both bases
    interval: 1m
    input_series:
      - {series: 'starling_nodes{job="fleet", instance="a", status="healthy"}', values: 3x40}
      - {series: 'starling_info{job="fleet", instance="a", node="base@a", version="1"}', values: 1x40}
      - {series: 'starling_node_healthy{job="fleet", instance="a", node="base@b", kind="starling"}', values: 1x40}
      - {series: 'starling_leaf_problems{job="fleet", instance="a"}', values: 1x40}
      - {series: 'starling_leaf_faults{job="fleet", instance="a"}', values: 0x40}
      - {series: 'starling_info{job="fleet", instance="b", node="base@b", version="1"}', values: 1x40}
      - {series: 'starling_node_healthy{job="fleet", instance="b", node="base@a", kind="starling"}', values: 1x40}
      - {series: 'starling_node_healthy{job="fleet", instance="b", node="truck1@fleet", kind="starling"}', values: 1x40}
      - {series: 'starling_link_overloaded{job="fleet", instance="b", node="truck1@fleet"}', values: 0x40}
      - {series: 'starling_leaf_problems{job="fleet", instance="b"}', values: 0x40}
      - {series: 'starling_leaf_faults{job="fleet", instance="b"}', values: 0x40}
    promql_expr_test:
      - expr: count_over_time(ALERTS[1h])
        eval_time: 40m
