# Which of docs/alerts.yml fire, for `promtool test rules`. "1x20" is 1 and the same 20 times more, "0+2x20" adds 2
# each time.
rule_files: [../docs/alerts.yml]
evaluation_interval: 30s

tests:
  - name: a healthy cluster is quiet
    interval: 30s
    input_series:
      - {series: 'caucus_node_info{job="shop",instance="a",node="1"}', values: "1x80"}
      - {series: 'caucus_start_time_seconds{job="shop",instance="a"}', values: "5x80"}
      - {series: 'caucus_node_ready{job="shop",instance="a"}', values: "1x80"}
      - {series: 'caucus_groups_open{job="shop",instance="a"}', values: "10x80"}
      - {series: 'caucus_leader_changes_total{job="shop",instance="a"}', values: "0 10 12x78"}
      - {series: 'caucus_groups_unready{job="shop",instance="a",lack="leader"}', values: "10 0x79"}
      - {series: 'caucus_groups_unready{job="shop",instance="a",lack="majority"}', values: "0x80"}
      - {series: 'caucus_groups_unready{job="shop",instance="a",lack="service"}', values: "0x80"}
      - {series: 'caucus_peer_connected{job="shop",instance="a",peer="2"}', values: "0 1x79"}
      - {series: 'caucus_peer_round_trip_seconds{job="shop",instance="a",peer="2"}', values: "0.3 0.001x79"}
      - {series: 'caucus_peer_lag_entries{job="shop",instance="a",peer="2"}', values: "50000 0 50000 0x77"}
      - {series: 'caucus_commands_total{job="shop",instance="a",outcome="committed"}', values: "0+900x80"}
      - {series: 'caucus_commands_total{job="shop",instance="a",outcome="rejected"}', values: "0+900x80"}
      - {series: 'caucus_commands_total{job="shop",instance="a",outcome="unknown"}', values: "0+1x80"}
      - {series: 'caucus_log_sync_duration_seconds_bucket{job="shop",instance="a",le="0.01"}', values: "0+900x80"}
      - {series: 'caucus_log_sync_duration_seconds_bucket{job="shop",instance="a",le="+Inf"}', values: "0+900x80"}
      - {series: 'caucus_command_duration_seconds_bucket{job="shop",instance="a",le="0.01"}', values: "0+900x80"}
      - {series: 'caucus_command_duration_seconds_bucket{job="shop",instance="a",le="+Inf"}', values: "0+900x80"}
      - {series: 'caucus_disk_has_room{job="shop",instance="a"}', values: "1x80"}
      - {series: 'caucus_foreign_nodes{job="shop",instance="a"}', values: "0x80"}
      - {series: 'caucus_clock_error_seconds{job="shop",instance="a"}', values: "-2x80"}
      - {series: 'caucus_disk_free_bytes{job="shop",instance="a"}', values: "50x80"}
      - {series: 'caucus_disk_size_bytes{job="shop",instance="a"}', values: "100x80"}
      - {series: 'caucus_certificate_expiry_timestamp_seconds{job="shop",instance="a"}', values: "9999999x80"}
      - {series: 'caucus_oldest_undelivered_message_seconds{job="shop",instance="a"}', values: "0 40 0.1x78"}
      - {series: 'caucus_dead_letters{job="shop",instance="a"}', values: "0x80"}
      - {series: 'process_open_fds{job="shop",instance="a"}', values: "50x80"}
      - {series: 'process_max_fds{job="shop",instance="a"}', values: "100x80"}
      - {series: 'process_open_fds{job="other",instance="x"}', values: "99x80"}
      - {series: 'process_max_fds{job="other",instance="x"}', values: "100x80"}
    promql_expr_test:
      - {expr: 'count(ALERTS{alertstate="firing"}) or vector(0)', eval_time: 10m, exp_samples: [{labels: "{}", value: 0}]}
      - {expr: 'count(ALERTS{alertstate="firing"}) or vector(0)', eval_time: 40m, exp_samples: [{labels: "{}", value: 0}]}

  - name: messages between actors wait or fail
    interval: 30s
    input_series:
      - {series: 'caucus_node_info{job="shop",instance="a",node="1"}', values: "1x20"}
      - {series: 'caucus_oldest_undelivered_message_seconds{job="shop",instance="a"}', values: "0+30x20"}
      - {series: 'caucus_dead_letters{job="shop",instance="a"}', values: "0 1x19"}
      - {series: 'caucus_dead_letters{job="shop",instance="b"}', values: "2x20"}
    promql_expr_test:
      - expr: count by (alertname) (ALERTS{alertstate="firing"})
        eval_time: 10m
        exp_samples:
          - {labels: '{alertname="CaucusDeadLetters"}', value: 1}
          - {labels: '{alertname="CaucusMessagesWait"}', value: 1}

  - name: a program has mistakes
    interval: 30s
    input_series:
      - {series: 'caucus_node_info{job="shop",instance="a",node="1"}', values: "1x20"}
      - {series: 'caucus_paused_actors{job="shop",instance="a"}', values: "1x20"}
      - {series: 'caucus_crashed_calls{job="shop",instance="a"}', values: "1x20"}
      - {series: 'caucus_troubled_workflows{job="shop",instance="a",kind="order"}', values: "1x20"}
      - {series: 'caucus_large_actors{job="shop",instance="a",kind="cart"}', values: "1x20"}
      - {series: 'caucus_replicas_disputed{job="shop",instance="a"}', values: "1x20"}
      - {series: 'caucus_replaced_states_total{job="shop",instance="b"}', values: "0 1x19"}
    promql_expr_test:
      - expr: count by (alertname) (ALERTS{alertstate="firing"})
        eval_time: 10m
        exp_samples:
          - {labels: '{alertname="CaucusActorsLarge"}', value: 1}
          - {labels: '{alertname="CaucusActorsPaused"}', value: 1}
          - {labels: '{alertname="CaucusCallsCrashed"}', value: 1}
          - {labels: '{alertname="CaucusWorkflowsTroubled"}', value: 1}
          - {labels: '{alertname="CaucusStatesDiffer"}', value: 2}

  - name: a dead node, told once by those that are left, and groups that need it
    interval: 30s
    input_series:
      - {series: 'caucus_node_info{job="shop",instance="a",node="1"}', values: "1x20"}
      - {series: 'caucus_peer_connected{job="shop",instance="a",peer="2"}', values: "1x20"}
      - {series: 'caucus_peer_connected{job="shop",instance="b",peer="1"}', values: "1x20"}
      - {series: 'caucus_peer_connected{job="shop",instance="a",peer="3"}', values: "1 1 0x18"}
      - {series: 'caucus_peer_connected{job="shop",instance="b",peer="3"}', values: "1 1 0x18"}
      - {series: 'caucus_groups_unready{job="shop",instance="a",lack="leader"}', values: "0 0 4x18"}
      - {series: 'caucus_groups_unready{job="shop",instance="a",lack="majority"}', values: "0 0 3x18"}
    alert_rule_test:
      - eval_time: 1m
        alertname: CaucusNodeDown
      - eval_time: 2m
        alertname: CaucusNodeDown
        exp_alerts:
          - exp_labels: {severity: warning, job: shop, peer: "3"}
            exp_annotations:
              summary: Node 3 of shop is down
              description: >-
                The others go on while they are a majority. `caucus status` says since when, and whether the nodes refuse
                each other. Start the node again with its own command and directory. If its machine is lost for good and
                the others go on, add a new node and remove this one. Until then stop no other node: `caucus may-i-stop
                NODE` says which ones are needed.
      - eval_time: 10m
        alertname: CaucusLinkDown
      - eval_time: 3m
        alertname: CaucusGroupsWithoutLeader
        exp_alerts:
          - exp_labels: {severity: critical, job: shop, instance: a}
            exp_annotations:
              summary: "Groups that can't execute commands, says a: 7"
              description: >-
                They have no leader, or their leader can't reach a majority of the members. Start the nodes that are
                down. `caucus groups --trouble` lists these groups, and `caucus why GROUP` says what one of them waits
                for. If too many nodes are lost for good, `caucus recover` shows what is left.

  - name: groups that have leaders and aren't well
    interval: 30s
    input_series:
      - {series: 'caucus_node_info{job="shop",instance="a",node="1"}', values: "1x40"}
      - {series: 'caucus_groups_lost{job="shop",instance="a"}', values: "1x40"}
      - {series: 'caucus_groups_unavailable{job="shop",instance="a"}', values: "2x40"}
      - {series: 'caucus_groups_degraded{job="shop",instance="a"}', values: "3x40"}
      - {series: 'caucus_disk_has_room{job="shop",instance="a"}', values: "1x40"}
      - {series: 'caucus_disk_has_room_for_files{job="shop",instance="a"}', values: "0x40"}
    promql_expr_test:
      - expr: count by (alertname) (ALERTS{alertstate="firing"})
        eval_time: 20m
        exp_samples:
          - {labels: '{alertname="CaucusGroupsDegraded"}', value: 1}
          - {labels: '{alertname="CaucusGroupsLost"}', value: 1}
          - {labels: '{alertname="CaucusGroupsUnavailable"}', value: 1}
          - {labels: '{alertname="CaucusNoRoomForFiles"}', value: 1}

  - name: a node that is cut off doesn't speak for the groups of the others
    interval: 30s
    input_series:
      - {series: 'caucus_groups_unavailable{job="shop",instance="a"}', values: "32x20"}
      - {series: 'caucus_groups_unavailable{job="shop",instance="b"}', values: "0x20"}
      - {series: 'caucus_health_is_complete{job="shop",instance="a"}', values: "1x20"}
      - {series: 'caucus_health_is_complete{job="shop",instance="b"}', values: "1x20"}
    alert_rule_test:
      - eval_time: 5m
        alertname: CaucusGroupsUnavailable

  - name: a link that one node alone has lost
    interval: 30s
    input_series:
      - {series: 'caucus_node_info{job="shop",instance="a",node="1"}', values: "1x20"}
      - {series: 'caucus_peer_connected{job="shop",instance="a",peer="3"}', values: "0x20"}
      - {series: 'caucus_peer_connected{job="shop",instance="b",peer="3"}', values: "1x20"}
    promql_expr_test:
      - expr: ALERTS{alertstate="firing"}
        eval_time: 5m
        exp_samples:
          - labels: 'ALERTS{alertname="CaucusLinkDown",alertstate="firing",severity="warning",job="shop",instance="a",peer="3"}'
            value: 1

  - name: no node tells anything
    interval: 30s
    input_series:
      - {series: 'caucus_node_info{job="shop",instance="a",node="1"}', values: "1 1 stale"}
    promql_expr_test:
      - expr: ALERTS{alertstate="firing"}
        eval_time: 5m
        exp_samples:
          - labels: 'ALERTS{alertname="CaucusNoMetrics",alertstate="firing",severity="critical",job="shop"}'
            value: 1

  - name: no node has ever told anything
    interval: 30s
    input_series:
      - {series: 'up{job="shop",instance="a"}', values: "0x20"}
    promql_expr_test:
      - expr: ALERTS{alertstate="firing"}
        eval_time: 5m
        exp_samples:
          - {labels: 'ALERTS{alertname="CaucusNoMetrics",alertstate="firing",severity="critical"}', value: 1}

  - name: one node of a cluster that tells nothing
    interval: 30s
    input_series:
      - {series: 'up{job="shop",instance="a"}', values: "1x20"}
      - {series: 'up{job="shop",instance="b"}', values: "0x20"}
      - {series: 'up{job="other",instance="x"}', values: "0x20"}
      - {series: 'caucus_node_info{job="shop",instance="a",node="1"}', values: "1x20"}
    promql_expr_test:
      - expr: ALERTS{alertstate="firing"}
        eval_time: 8m
        exp_samples:
          - labels: 'ALERTS{alertname="CaucusNodeNotScraped",alertstate="firing",severity="warning",job="shop",instance="b"}'
            value: 1

  - name: one of two clusters tells nothing
    interval: 30s
    input_series:
      - {series: 'caucus_node_info{job="shop",instance="a",node="1"}', values: "1 1 stale"}
      - {series: 'caucus_node_info{job="shop",instance="b",node="2"}', values: "1 1 stale"}
      - {series: 'caucus_node_info{job="bank",instance="c",node="1"}', values: "1x20"}
    alert_rule_test:
      - eval_time: 5m
        alertname: CaucusNoMetrics
        exp_alerts:
          - exp_labels: {severity: critical, job: shop}
            exp_annotations:
              summary: No node of shop tells its metrics
              description: >-
                Either all nodes are down, or Prometheus can't scrape them: its page /targets says why. With TLS it
                needs a certificate. If the cluster was removed for good, this alert ends after a day.

  - name: each other trouble has its alert
    interval: 30s
    input_series:
      - {series: 'caucus_node_info{job="shop",instance="a",node="1"}', values: "1x80"}
      - {series: 'caucus_start_time_seconds{job="shop",instance="a"}', values: "1x70 2 3 4x10"}
      - {series: 'caucus_node_ready{job="shop",instance="a"}', values: "0x80"}
      - {series: 'caucus_groups_open{job="shop",instance="a"}', values: "10x80"}
      - {series: 'caucus_leader_changes_total{job="shop",instance="a"}', values: "0+2x80"}
      - {series: 'caucus_groups_unready{job="shop",instance="a",lack="service"}', values: "1x80"}
      - {series: 'caucus_peer_round_trip_seconds{job="shop",instance="a",peer="2"}', values: "0.2x80"}
      - {series: 'caucus_peer_lag_entries{job="shop",instance="a",peer="2"}', values: "20000+10x80"}
      - {series: 'caucus_commands_total{job="shop",instance="a",outcome="committed"}', values: "0+900x80"}
      - {series: 'caucus_commands_total{job="shop",instance="a",outcome="not_executed"}', values: "0+60x80"}
      - {series: 'caucus_commands_total{job="shop",instance="a",outcome="unknown"}', values: "0+40x80"}
      - {series: 'caucus_log_sync_duration_seconds_bucket{job="shop",instance="a",le="0.5"}', values: "0+900x80"}
      - {series: 'caucus_log_sync_duration_seconds_bucket{job="shop",instance="a",le="1"}', values: "0+1000x80"}
      - {series: 'caucus_log_sync_duration_seconds_bucket{job="shop",instance="a",le="+Inf"}', values: "0+1000x80"}
      - {series: 'caucus_command_duration_seconds_bucket{job="shop",instance="a",le="1"}', values: "0+900x80"}
      - {series: 'caucus_command_duration_seconds_bucket{job="shop",instance="a",le="2.5"}', values: "0+1000x80"}
      - {series: 'caucus_command_duration_seconds_bucket{job="shop",instance="a",le="+Inf"}', values: "0+1000x80"}
      - {series: 'caucus_disk_has_room{job="shop",instance="a"}', values: "0x80"}
      - {series: 'caucus_foreign_nodes{job="shop",instance="a"}', values: "1x80"}
      - {series: 'caucus_clock_error_seconds{job="shop",instance="a"}', values: "-60x80"}
      - {series: 'caucus_disk_free_bytes{job="shop",instance="a"}', values: "5x80"}
      - {series: 'caucus_disk_size_bytes{job="shop",instance="a"}', values: "100x80"}
      - {series: 'caucus_certificate_expiry_timestamp_seconds{job="shop",instance="a"}', values: "866400x80"}
      - {series: 'caucus_certificate_files_usable{job="shop",instance="a"}', values: "0x80"}
      - {series: 'process_open_fds{job="shop",instance="a"}', values: "90x80"}
      - {series: 'process_max_fds{job="shop",instance="a"}', values: "100x80"}
      - {series: 'caucus_catalog_has_majority{job="shop",instance="a"}', values: "0x80"}
      - {series: 'caucus_placed_groups_troubled{job="shop",instance="a",trouble="lost"}', values: "1x80"}
      - {series: 'caucus_placed_groups_troubled{job="shop",instance="a",trouble="repair"}', values: "2x80"}
      - {series: 'caucus_group_at_zone_risk{job="shop",instance="a",group="g",critical_zone="z"}', values: "1x80"}
    alert_rule_test:
      - eval_time: 40m
        alertname: CaucusGroupsOutOfService
        exp_alerts:
          - exp_labels: {severity: critical, job: shop, instance: a, lack: service}
            exp_annotations:
              summary: "Groups that have stopped on a: 1"
              description: >-
                `caucus why GROUP` says whether other nodes still serve a group. The log of a has the reason, in lines
                with event=quarantined. If the program threw, the group has stopped on all nodes: start a corrected
                program on all of them. Otherwise follow the advice of `caucus why GROUP`.
      - eval_time: 40m # 864,000 s are left.
        alertname: CaucusCertificateExpires
        exp_alerts:
          - exp_labels: {severity: warning, job: shop, instance: a}
            exp_annotations:
              summary: The certificate of a ends in 10d 0h 0m 0s
              description: >-
                Then nobody can connect to the node any more. Make a new one with `caucus cert node` and `--force`, and
                copy both files over the old ones. The node uses them without a restart.
    promql_expr_test:
      - expr: count by (alertname) (ALERTS{alertstate="firing"})
        eval_time: 40m
        exp_samples:
          - {labels: '{alertname="CaucusCatalogUnavailable"}', value: 1}
          - {labels: '{alertname="CaucusCertificateExpires"}', value: 1}
          - {labels: '{alertname="CaucusCertificateFilesUnusable"}', value: 1}
          - {labels: '{alertname="CaucusClockWrong"}', value: 1}
          - {labels: '{alertname="CaucusCommandsFail"}', value: 1}
          - {labels: '{alertname="CaucusCommandsSlow"}', value: 1}
          - {labels: '{alertname="CaucusDiskAlmostFull"}', value: 1}
          - {labels: '{alertname="CaucusDiskFull"}', value: 1}
          - {labels: '{alertname="CaucusFewFilesLeft"}', value: 1}
          - {labels: '{alertname="CaucusGroupDependsOnZone"}', value: 1}
          - {labels: '{alertname="CaucusGroupsDegraded"}', value: 1}
          - {labels: '{alertname="CaucusGroupsLost"}', value: 1}
          - {labels: '{alertname="CaucusGroupsOutOfService"}', value: 1}
          - {labels: '{alertname="CaucusLeadersChange"}', value: 1}
          - {labels: '{alertname="CaucusLogSyncSlow"}', value: 1}
          - {labels: '{alertname="CaucusMemberBehind"}', value: 1}
          - {labels: '{alertname="CaucusSecondCluster"}', value: 1}
          - {labels: '{alertname="CaucusNodeNotReady"}', value: 1}
          - {labels: '{alertname="CaucusNodeRestarts"}', value: 1}
          - {labels: '{alertname="CaucusRoundTripSlow"}', value: 1}
