# Metrics of a council of four, and the alerts that they cause, for `promtool test rules`. Each alert
# has a situation in which it fires and one in which it does not.
rule_files: [alerts.yaml]
evaluation_interval: 1m

tests:
  - name: all is well
    interval: 1m
    input_series:
      - {series: 'up{job="decentd", instance="alice"}', values: 1x600}
      - {series: 'up{job="decentd", instance="laptop", sleeps="true"}', values: 0x600}
      - {series: 'decentd_nodes_reachable{instance="offline", sleeps="true"}', values: 1x600}
      - {series: 'decentd_nodes_needed{instance="offline", sleeps="true"}', values: 3x600}
      - {series: 'decentd_consecutive_failed_rounds{instance="alice"}', values: 3x591 20x3 0x4}
      - {series: 'decentd_model_consecutive_missed_rounds{instance="alice", model="answer"}', values: 4x600}
      - {series: 'decentd_clock_offset_seconds{instance="alice"}', values: 0.2x600}
      - {series: 'decentd_responding{instance="alice"}', values: 1x600}
      - {series: 'decentd_voting{instance="alice"}', values: 1x600}
      - {series: 'decentd_nodes{instance="alice"}', values: 4x600}
      - {series: 'decentd_nodes_needed{instance="alice"}', values: 3x600}
      - {series: 'decentd_nodes_reachable{instance="alice"}', values: 4x600}
      - {series: 'decentd_peer_linked{instance="alice", peer="bob"}', values: 1x600}
      - {series: 'decentd_peer_linked{instance="alice", peer="carol"}', values: 0x600}
      - {series: 'decentd_peer_forwarded{instance="alice", peer="carol"}', values: 1x600}
      - {series: 'decentd_peer_losses_total{instance="alice", peer="bob"}', values: 3x290 5x310}
      - {series: 'decentd_peer_clock_offset_seconds{instance="alice", peer="bob"}', values: 0.2x600}
      - {series: 'decentd_peer_clock_offset_seconds{instance="alice", peer="carol"}', values: -0.1x600}
      - {series: 'decentd_peer_clock_offset_seconds{instance="laptop", peer="hub"}', values: 9999x600}
      - {series: 'decentd_evidence{instance="alice"}', values: 0x600}
      - {series: 'decentd_roster_proposals_waiting{instance="alice"}', values: 0x294 1x10 0x294}
      - {series: 'decentd_peer_faults_total{instance="alice", peer="bob", kind="too_large"}', values: 7x600}
      - {series: 'decentd_rounds_total{instance="alice", outcome="decided"}', values: 0+10x600}
      - {series: 'decentd_rounds_total{instance="alice", outcome="too_few_answers"}', values: 0+1x600}
      - {series: 'decentd_rounds_total{instance="alice", outcome="undecided"}', values: 2x600}
      - {series: 'decentd_model_call_duration_seconds_count{instance="alice", model="answer", backend="openai", outcome="ok"}', values: 0+10x600}
      - {series: 'decentd_model_call_duration_seconds_count{instance="alice", model="answer", backend="openai", outcome="timed_out"}', values: 0+1x600}
      - {series: 'decentd_store_failed_writes_total{instance="alice"}', values: 3x600}
      - {series: 'decentd_spending_today_refusals{instance="alice", sponsor="dave"}', values: 0x600}
      - {series: 'decentd_member_outvoted_rounds{instance="alice", node="dave"}', values: 13x600}
      - {series: 'decentd_member_named{instance="alice", node="dave"}', values: 0x600}
      - {series: 'decentd_answers_mostly_withheld{instance="alice"}', values: 0x600}
      - {series: 'decentd_store_sync_duration_seconds_bucket{instance="alice", le="0.01"}', values: 0+60x600}
      - {series: 'decentd_store_sync_duration_seconds_bucket{instance="alice", le="+Inf"}', values: 0+60x600}
      - {series: 'decentd_store_bytes{instance="alice"}', values: 2000000000+1000x600}
      - {series: 'decentd_mailbox_inputs{instance="alice"}', values: 12x600}
      - {series: 'decentd_start_time_seconds{instance="alice"}', values: 1000x300 2000x300}
    alert_rule_test:
      - {eval_time: 595m, alertname: DecentdDown}
      - {eval_time: 595m, alertname: DecentdNotResponding}
      - {eval_time: 595m, alertname: DecentdNotVoting}
      - {eval_time: 595m, alertname: DecentdQuorumLost}
      - {eval_time: 595m, alertname: DecentdQuorumAtRisk}
      - {eval_time: 595m, alertname: DecentdPeerUnlinked}
      - {eval_time: 595m, alertname: DecentdPeerUnstable}
      - {eval_time: 595m, alertname: DecentdClockOff}
      - {eval_time: 595m, alertname: DecentdPeerClockOff}
      - {eval_time: 595m, alertname: DecentdQuestionsFailing}
      - {eval_time: 595m, alertname: DecentdModelSilent}
      - {eval_time: 595m, alertname: DecentdEvidence}
      - {eval_time: 595m, alertname: DecentdPeerFaults}
      - {eval_time: 595m, alertname: DecentdRoundsUndecided}
      - {eval_time: 595m, alertname: DecentdRoundsFailing}
      - {eval_time: 595m, alertname: DecentdModelFailing}
      - {eval_time: 595m, alertname: DecentdDiskRefuses}
      - {eval_time: 595m, alertname: DecentdMemberOutvoted}
      - {eval_time: 595m, alertname: DecentdAnswersWithheld}
      - {eval_time: 595m, alertname: DecentdOverBudget}
      - {eval_time: 300m, alertname: DecentdProposalWaits}
      - {eval_time: 595m, alertname: DecentdDiskSlow}
      - {eval_time: 595m, alertname: DecentdStoreGrows}
      - {eval_time: 595m, alertname: DecentdMailboxFills}
      - {eval_time: 320m, alertname: DecentdRestarts}

  - name: a model hangs from minute 20, with a question each minute; a busy council fails briefly
    interval: 1m
    input_series:
      - {series: 'decentd_consecutive_failed_rounds{instance="hung"}', values: 0x29 1+1x9}
      - {series: 'decentd_rounds_open{instance="hung"}', values: 0x19 1+1x19}
      - {series: 'decentd_rounds_total{instance="hung", outcome="decided"}', values: 0+1x19 19x19}
      - {series: 'decentd_consecutive_failed_rounds{instance="busy"}', values: 0x30 9x3 0x4}
      - {series: 'decentd_rounds_open{instance="busy"}', values: 2x39}
      - {series: 'decentd_rounds_total{instance="busy", outcome="decided"}', values: 0+1x30 30x3 31+1x4}
    alert_rule_test:
      - eval_time: 34m
        alertname: DecentdQuestionsFailing
        exp_alerts:
          - exp_labels: {instance: hung, severity: page}

  - name: everything at once
    interval: 1m
    input_series:
      - {series: 'up{job="decentd", instance="dave"}', values: 0x600}
      - {series: 'decentd_consecutive_failed_rounds{instance="alice"}', values: 0x290 8x310}
      - {series: 'decentd_model_consecutive_missed_rounds{instance="alice", model="answer"}', values: 40x600}
      - {series: 'decentd_clock_offset_seconds{instance="alice"}', values: -40x600}
      - {series: 'decentd_clock_offset_seconds{instance="bob"}', values: 0x600}
      - {series: 'decentd_peer_clock_offset_seconds{instance="bob", peer="alice"}', values: 40x600}
      - {series: 'decentd_responding{instance="alice"}', values: 0x600}
      - {series: 'decentd_voting{instance="alice"}', values: 0x600}
      - {series: 'decentd_nodes{instance="alice"}', values: 4x600}
      - {series: 'decentd_nodes_needed{instance="alice"}', values: 3x600}
      - {series: 'decentd_nodes_reachable{instance="alice"}', values: 2x300 3x300}
      - {series: 'decentd_peer_linked{instance="alice", peer="bob"}', values: 0x600}
      - {series: 'decentd_peer_losses_total{instance="alice", peer="carol"}', values: 0+1x600}
      - {series: 'decentd_peer_clock_offset_seconds{instance="alice", peer="bob"}', values: -40x600}
      - {series: 'decentd_peer_clock_offset_seconds{instance="alice", peer="carol"}', values: -40x600}
      - {series: 'decentd_peer_clock_offset_seconds{instance="alice", peer="dave"}', values: 0x600}
      - {series: 'decentd_evidence{instance="alice"}', values: 0x290 1x310}
      - {series: 'decentd_roster_proposals_waiting{instance="alice"}', values: 1x600}
      - {series: 'decentd_peer_faults_total{instance="alice", peer="bob", kind="too_large"}', values: _x290 1x310}
      - {series: 'decentd_peer_faults_total{instance="alice", peer="carol", kind="over_budget"}', values: 4x290 5x310}
      - {series: 'decentd_rounds_total{instance="alice", outcome="decided"}', values: 0+3x600}
      - {series: 'decentd_rounds_total{instance="alice", outcome="too_few_sheets"}', values: 0+1x600}
      - {series: 'decentd_rounds_total{instance="alice", outcome="undecided"}', values: 0x290 1x310}
      - {series: 'decentd_model_call_duration_seconds_count{instance="alice", model="judge", backend="exec", outcome="ok"}', values: 0+3x600}
      - {series: 'decentd_model_call_duration_seconds_count{instance="alice", model="judge", backend="exec", outcome="unusable"}', values: 0+1x600}
      - {series: 'decentd_store_failed_writes_total{instance="alice"}', values: 0x298 1x302}
      - {series: 'decentd_spending_today_refusals{instance="alice", sponsor="dave"}', values: 0x298 2x302}
      - {series: 'decentd_member_outvoted_rounds{instance="alice", node="dave"}', values: 14x600}
      - {series: 'decentd_member_named{instance="alice", node="dave"}', values: 1x600}
      - {series: 'decentd_answers_mostly_withheld{instance="alice"}', values: 1x600}
      - {series: 'decentd_store_sync_duration_seconds_bucket{instance="alice", le="0.25"}', values: 0+40x600}
      - {series: 'decentd_store_sync_duration_seconds_bucket{instance="alice", le="1"}', values: 0+60x600}
      - {series: 'decentd_store_sync_duration_seconds_bucket{instance="alice", le="+Inf"}', values: 0+60x600}
      - {series: 'decentd_store_bytes{instance="alice"}', values: 1000000000+1000000x800}
      - {series: 'decentd_mailbox_inputs{instance="alice"}', values: 12000x600}
      - {series: 'decentd_start_time_seconds{instance="alice"}', values: 1000x270 2000x10 3000x10 4000x310}
    alert_rule_test:
      - eval_time: 300m
        alertname: DecentdDown
        exp_alerts:
          - exp_labels: {instance: dave, job: decentd, severity: page}
      - eval_time: 300m
        alertname: DecentdNotResponding
        exp_alerts:
          - exp_labels: {instance: alice, severity: page}
      - eval_time: 300m
        alertname: DecentdNotVoting
        exp_alerts:
          - exp_labels: {instance: alice, severity: page}
      - eval_time: 300m
        alertname: DecentdQuorumLost
        exp_alerts:
          - exp_labels: {instance: alice, severity: page}
      - eval_time: 400m
        alertname: DecentdQuorumAtRisk
        exp_alerts:
          - exp_labels: {instance: alice, severity: ticket}
      - eval_time: 300m
        alertname: DecentdPeerUnlinked
        exp_alerts:
          - exp_labels: {instance: alice, peer: bob, severity: ticket}
      - eval_time: 300m
        alertname: DecentdPeerUnstable
        exp_alerts:
          - exp_labels: {instance: alice, peer: carol, severity: ticket}
      - eval_time: 300m
        alertname: DecentdClockOff
        exp_alerts:
          - exp_labels: {instance: alice, severity: ticket}
      - eval_time: 300m
        alertname: DecentdPeerClockOff
        exp_alerts:
          - exp_labels: {instance: bob, peer: alice, severity: ticket}
      - eval_time: 300m
        alertname: DecentdQuestionsFailing
        exp_alerts:
          - exp_labels: {instance: alice, severity: page}
      - eval_time: 300m
        alertname: DecentdModelSilent
        exp_alerts:
          - exp_labels: {instance: alice, model: answer, severity: ticket}
      - eval_time: 300m
        alertname: DecentdEvidence
        exp_alerts:
          - exp_labels: {instance: alice, severity: page}
      - eval_time: 300m
        alertname: DecentdPeerFaults
        exp_alerts:
          - exp_labels: {instance: alice, kind: over_budget, peer: carol, severity: ticket}
          - exp_labels: {instance: alice, kind: too_large, peer: bob, severity: ticket}
      - eval_time: 300m
        alertname: DecentdRoundsUndecided
        exp_alerts:
          - exp_labels: {instance: alice, outcome: undecided, severity: ticket}
      - eval_time: 300m
        alertname: DecentdRoundsFailing
        exp_alerts:
          - exp_labels: {instance: alice, severity: ticket}
      - eval_time: 300m
        alertname: DecentdModelFailing
        exp_alerts:
          - exp_labels: {backend: exec, instance: alice, model: judge, severity: ticket}
      - eval_time: 300m
        alertname: DecentdMemberOutvoted
        exp_alerts:
          - exp_labels: {instance: alice, node: dave, severity: ticket}
      - eval_time: 300m
        alertname: DecentdAnswersWithheld
        exp_alerts:
          - exp_labels: {instance: alice, severity: ticket}
      - eval_time: 300m
        alertname: DecentdOverBudget
        exp_alerts:
          - exp_labels: {instance: alice, severity: ticket, sponsor: dave}
      - eval_time: 300m
        alertname: DecentdProposalWaits
        exp_alerts:
          - exp_labels: {instance: alice, severity: ticket}
      - eval_time: 300m
        alertname: DecentdDiskRefuses
        exp_alerts:
          - exp_labels: {instance: alice, severity: page}
      - eval_time: 300m
        alertname: DecentdDiskSlow
        exp_alerts:
          - exp_labels: {instance: alice, severity: ticket}
      - eval_time: 590m
        alertname: DecentdStoreGrows
        exp_alerts:
          - exp_labels: {instance: alice, severity: ticket}
      - eval_time: 300m
        alertname: DecentdMailboxFills
        exp_alerts:
          - exp_labels: {instance: alice, severity: ticket}
      - eval_time: 300m
        alertname: DecentdRestarts
        exp_alerts:
          - exp_labels: {instance: alice, severity: ticket}
