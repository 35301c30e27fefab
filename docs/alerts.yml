# Alerts for clusters of Caucus, for Prometheus: name this file under `rule_files`. docs/reference/metrics.md says how to scrape.
# Give each cluster a job of its own. Where a text names a command, it is one of the tool `caucus`.
groups:
  - name: caucus
    rules:
      - alert: CaucusGroupsWithoutLeader
        expr: sum by (job, instance) (caucus_groups_unready{lack=~"leader|majority"}) > 0
        for: 30s
        labels:
          severity: critical
        annotations:
          summary: "Groups that can't execute commands, says {{ $labels.instance }}: {{ $value }}"
          description: >-
            They have no leader, or their leader can't reach a majority of the members. Start the nodes that are down.
            `caucus groups --trouble` lists these groups, and `caucus why GROUP` says what one of them waits for. If too
            many nodes are lost for good, `caucus recover` shows what is left.

      - alert: CaucusGroupsOutOfService
        expr: caucus_groups_unready{lack="service"} > 0
        labels:
          severity: critical
        annotations:
          summary: "Groups that have stopped on {{ $labels.instance }}: {{ $value }}"
          description: >-
            `caucus why GROUP` says whether other nodes still serve a group. The log of {{ $labels.instance }} has the
            reason, in lines with event=quarantined. If the program threw, the group has stopped on all nodes: start a
            corrected program on all of them. Otherwise follow the advice of `caucus why GROUP`.

      - alert: CaucusNodeDown
        expr: max by (job, peer) (caucus_peer_connected) == 0
        for: 30s
        labels:
          severity: warning
        annotations:
          summary: "Node {{ $labels.peer }} of {{ $labels.job }} is down"
          description: >-
            The others go on while they are a majority. `caucus status` says since when, and whether the nodes refuse
            each other. Start the node again with its own command and directory. If its machine is lost for good and the
            others go on, add a new node and remove this one. Until then stop no other node: `caucus may-i-stop NODE`
            says which ones are needed.

      - alert: CaucusLinkDown
        expr: >-
          caucus_peer_connected == 0
          and on (job, peer) max by (job, peer) (caucus_peer_connected) == 1
        for: 2m
        labels:
          severity: warning
        annotations:
          summary: "{{ $labels.instance }} can't connect to node {{ $labels.peer }}, but others can"
          description: >-
            Look for event=peer_down and event=peer_refused in the logs of both. Check the network between them, the
            address of node {{ $labels.peer }} in `members`, and the certificates.

      - alert: CaucusSecondCluster
        expr: caucus_foreign_nodes > 0
        for: 1m
        labels:
          severity: critical
        annotations:
          summary: "Nodes of a second cluster try to connect to {{ $labels.instance }}"
          description: >-
            Both clusters may accept writes. `caucus status` names the nodes. Stop those of the wrong cluster, and keep
            their directories.

      - alert: CaucusClockWrong
        expr: abs(caucus_clock_error_seconds) > 10
        for: 5m
        labels:
          severity: warning
        annotations:
          summary: "The clock of {{ $labels.instance }} differs from the others by {{ $value | humanizeDuration }}"
          description: >-
            Compare the clocks of all nodes, and set the wrong ones. Timers and idempotency keys are safe only while
            most clocks are right.

      - alert: CaucusNodeNotReady
        expr: caucus_node_ready == 0
        for: 5m
        labels:
          severity: warning
        annotations:
          summary: "{{ $labels.instance }} isn't ready to serve clients"
          description: "Its page /readyz?verbose says why."

      - alert: CaucusNoMetrics
        expr: >-
          (count by (job) (max_over_time(caucus_node_info[1d])) unless on (job) caucus_node_info)
          or on () absent(caucus_node_info)
        for: 2m
        labels:
          severity: critical
        annotations:
          summary: 'No node of {{ or $labels.job "Caucus" }} tells its metrics'
          description: >-
            Either all nodes are down, or Prometheus can't scrape them: its page /targets says why. With TLS it needs a
            certificate. If the cluster was removed for good, this alert ends after a day.

      - alert: CaucusNodeNotScraped
        expr: up == 0 and on (job) group by (job) (caucus_node_info)
        for: 5m
        labels:
          severity: warning
        annotations:
          summary: "Prometheus gets no metrics from {{ $labels.instance }}"
          description: >-
            Other nodes of {{ $labels.job }} tell theirs. If this one runs, Prometheus' page /targets says what is wrong.
            Until then nobody hears of its full disk or stopped groups.

      - alert: CaucusNodeRestarts
        expr: changes(caucus_start_time_seconds[30m]) > 2
        labels:
          severity: warning
        annotations:
          summary: "{{ $labels.instance }} has started {{ $value }} times within 30 minutes"
          description: "The last lines of its log before each start say why it ended."

      - alert: CaucusLeadersChange
        expr: increase(caucus_leader_changes_total[15m]) > 5 * caucus_groups_open > 0
        for: 5m
        labels:
          severity: warning
        annotations:
          summary: "The groups of {{ $labels.instance }} change their leaders again and again"
          description: >-
            Each change stops a group for about a second. Mostly a node is too slow to answer in time: compare the time
            of log syncs, round trips and processors. If the network is slow, raise `election-ticks` on all nodes.

      - alert: CaucusLogSyncSlow
        expr: >-
          histogram_quantile(0.99, sum by (job, instance, le) (rate(caucus_log_sync_duration_seconds_bucket[5m]))) > 0.5
        for: 10m
        labels:
          severity: warning
        annotations:
          summary: "The disk of {{ $labels.instance }} takes {{ $value | humanizeDuration }} for a write"
          description: >-
            That is the slowest in a hundred. Each command waits for the disks of a majority. Move other load away from
            this disk, or the node's directory to a faster one.

      - alert: CaucusCommandsSlow
        expr: >-
          histogram_quantile(0.99, sum by (job, instance, le) (rate(caucus_command_duration_seconds_bucket[5m]))) > 1
        for: 10m
        labels:
          severity: warning
        annotations:
          summary: "Commands take {{ $value | humanizeDuration }} on {{ $labels.instance }}"
          description: >-
            That is the slowest in a hundred. caucus_log_sync_duration_seconds shows whether a disk is slow,
            caucus_apply_duration_seconds whether the program's own handlers are, and caucus_peer_round_trip_seconds
            whether the network is.

      - alert: CaucusCommandsFail
        expr: >-
          sum by (job, instance) (rate(caucus_commands_total{outcome=~"not_executed|unknown"}[5m]))
          / sum by (job, instance) (rate(caucus_commands_total[5m])) > 0.05
          and sum by (job, instance) (increase(caucus_commands_total{outcome=~"not_executed|unknown"}[5m])) > 50
        for: 5m
        labels:
          severity: warning
        annotations:
          summary: "{{ $value | humanizePercentage }} of the commands fail on {{ $labels.instance }}"
          description: >-
            They weren't executed, or nobody knows whether they were. Look for groups without a leader, for a full disk,
            and for more load than the cluster can take: caucus_waiting_bytes grows then.

      - alert: CaucusMemberBehind
        expr: min by (job, instance, peer) (min_over_time(caucus_peer_lag_entries[10m])) > 10000
        for: 5m
        labels:
          severity: warning
        annotations:
          summary: "Node {{ $labels.peer }} lacks {{ $value }} entries of a group that {{ $labels.instance }} leads"
          description: >-
            Until it has them, the group can lose fewer other nodes. If node {{ $labels.peer }} runs, its disk, its
            processors or the network to it are too slow for the load.

      - alert: CaucusRoundTripSlow
        expr: min_over_time(caucus_peer_round_trip_seconds[10m]) > 0.15
        labels:
          severity: warning
        annotations:
          summary: "From {{ $labels.instance }} to node {{ $labels.peer }} and back takes {{ $value | humanizeDuration }}"
          description: >-
            Each command waits for a round trip to a majority. Check the network. If the nodes are that far apart on
            purpose, the election timeout must be much longer than a round trip: see `tick-ms` and `election-ticks`.

      - alert: CaucusCatalogUnavailable
        expr: max by (job) (caucus_catalog_has_majority) == 0
        for: 1m
        labels:
          severity: critical
        annotations:
          summary: "The catalog of {{ $labels.job }} has no majority"
          description: >-
            Groups that run go on, but none can be created, repaired or deleted. `caucus nodes` names the voters. Start
            them; if too many have lost their data, run `caucus recover --catalog`.

      - alert: CaucusGroupsLost
        expr: max by (job) (caucus_groups_lost or caucus_placed_groups_troubled{trouble="lost"}) > 0
        for: 1m
        labels:
          severity: critical
        annotations:
          summary: "Groups of {{ $labels.job }} that don't come back without an operator: {{ $value }}"
          description: >-
            `caucus status` names them, and `caucus why GROUP` says what is left and what to do: go on from a survivor,
            bring a backup in, or delete them.

      - alert: CaucusGroupsUnavailable
        expr: >-
          (min by (job) (caucus_groups_unavailable and caucus_health_is_complete == 1)
          or max by (job) (caucus_groups_unavailable)) > 0
        for: 1m
        labels:
          severity: critical
        annotations:
          summary: "Groups of {{ $labels.job }} that take no commands: {{ $value }}"
          description: "`caucus status` names them, and `caucus why GROUP` says what one of them waits for."

      - alert: CaucusGroupsDegraded
        expr: max by (job) (caucus_groups_degraded or caucus_placed_groups_troubled{trouble!="lost"}) > 0
        for: 15m
        labels:
          severity: warning
        annotations:
          summary: "Groups of {{ $labels.job }} that survive fewer failures than they should: {{ $value }}"
          description: >-
            Closed groups count, too. `caucus status` names them, and `caucus why GROUP` says what is in the way. Start
            the nodes that are silent, or remove those that are lost.

      - alert: CaucusGroupDependsOnZone
        expr: max by (job, group, critical_zone) (caucus_group_at_zone_risk) > 0
        for: 15m
        labels:
          severity: warning
        annotations:
          summary: "{{ $labels.group }} would lose its majority with the zone {{ $labels.critical_zone }}"
          description: >-
            `caucus groups --all` lists all such groups. Add nodes in a third zone, or give the group three or five
            replicas and let the cluster choose their nodes. `caucus balance` says whether balancing is paused.

      - alert: CaucusDiskFull
        expr: caucus_disk_has_room == 0
        labels:
          severity: critical
        annotations:
          summary: "The disk of {{ $labels.instance }} is full"
          description: >-
            The node leads no group and takes no entries. Delete other files on this file system, or enlarge it; nothing
            in the node's directory. The node goes on by itself.

      - alert: CaucusNoRoomForFiles
        expr: caucus_disk_has_room_for_files == 0 and caucus_disk_has_room == 1
        for: 1m
        labels:
          severity: warning
        annotations:
          summary: "The disk of {{ $labels.instance }} has no room for snapshots or the database"
          description: >-
            The node can't shorten its log, and replicas that are behind can't catch up. Delete other files on this file
            system, or enlarge it. The node goes on by itself.

      - alert: CaucusDiskAlmostFull
        expr: caucus_disk_free_bytes / caucus_disk_size_bytes < 0.1
        for: 5m
        labels:
          severity: warning
        annotations:
          summary: "The disk of {{ $labels.instance }} has {{ $value | humanizePercentage }} of its room left"
          description: "Make room before it is full: delete other files on this file system, or enlarge it."

      - alert: CaucusMessagesWait
        expr: caucus_oldest_undelivered_message_seconds > 300
        for: 1m
        labels:
          severity: warning
        annotations:
          summary: "A message between actors has waited for {{ $value | humanizeDuration }}, says {{ $labels.instance }}"
          description: "`caucus actors` names the sender. Its receiver may be closed, lost, or without a majority."

      - alert: CaucusDeadLetters
        expr: sum by (job) (caucus_dead_letters) > 0
        for: 1m
        labels:
          severity: warning
        annotations:
          summary: "Messages between actors that have failed: {{ $value }}"
          description: "`caucus dead-letters` lists them with their reasons, and retries or discards them."

      - alert: CaucusActorsPaused
        expr: sum by (job) (caucus_paused_actors) > 0
        for: 1m
        labels:
          severity: warning
        annotations:
          summary: "Paused actors: {{ $value }}"
          description: "`caucus actors` lists them, and `caucus inspect` says why each is paused."

      - alert: CaucusCallsCrashed
        expr: max by (job) (caucus_crashed_calls) > 0
        for: 1m
        labels:
          severity: critical
        annotations:
          summary: "Calls fail because they have crashed a node"
          description: "`caucus actors` lists them. Deploy a corrected program."

      - alert: CaucusWorkflowsTroubled
        expr: sum by (job, kind) (caucus_troubled_workflows) > 0
        for: 1m
        labels:
          severity: warning
        annotations:
          summary: "Workflows of {{ $labels.kind }} that are paused or have failed compensations: {{ $value }}"
          description: "`caucus workflows` lists them, and `caucus workflow` shows the reason."

      - alert: CaucusActorsLarge
        expr: sum by (job, kind) (caucus_large_actors) > 0
        for: 1m
        labels:
          severity: warning
        annotations:
          summary: "Actors of the kind {{ $labels.kind }} are near the limit for a state"
          description: "Commands that would pass the limit are refused. The log event actor_large names the actors."

      - alert: CaucusStatesDiffer
        expr: caucus_replicas_disputed > 0 or increase(caucus_replaced_states_total[1h]) > 0
        for: 1m
        labels:
          severity: critical
        annotations:
          summary: "A replica on {{ $labels.instance }} has differed from the others"
          description: "A handler has changed or isn't deterministic. The log event state_differs names the group."

      - alert: CaucusCertificateExpires
        expr: caucus_certificate_expiry_timestamp_seconds - time() < 14 * 86400
        labels:
          severity: warning
        annotations:
          summary: "The certificate of {{ $labels.instance }} ends in {{ $value | humanizeDuration }}"
          description: >-
            Then nobody can connect to the node any more. Make a new one with `caucus cert node` and `--force`, and copy
            both files over the old ones. The node uses them without a restart.

      - alert: CaucusCertificateFilesUnusable
        expr: caucus_security_files_usable == 0 or caucus_certificate_files_usable == 0
        for: 5m
        labels:
          severity: warning
        annotations:
          summary: "The TLS files or tokens of {{ $labels.instance }} have changed and can't be used"
          description: >-
            The node goes on with the old ones. Don't restart it. `caucus status` says what is wrong with the files.

      - alert: CaucusFewFilesLeft
        expr: (process_open_fds / process_max_fds > 0.8) and on (job, instance) caucus_node_info
        for: 5m
        labels:
          severity: warning
        annotations:
          summary: "{{ $labels.instance }} has opened {{ $value | humanizePercentage }} of the files that it may"
          description: >-
            Without free descriptors it can't write its log. Raise the limit (`ulimit -n`, or LimitNOFILE in systemd), or
            let fewer clients connect.
