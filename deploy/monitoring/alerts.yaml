# Prometheus' alert rules for decentd. Each link leads to the paragraph that says what it means, how to
# see more and what to do; replace its beginning where your copy of docs/operate/OPERATIONS.md lies elsewhere.
# "page" wants somebody now, "ticket" within days. The job's name in prometheus.yaml is decentd.
# A target with the label sleeps="true", such as a laptop, may be offline without a page.
groups:
  - name: decentd
    rules:
      - alert: DecentdDown
        expr: up{job="decentd", sleeps!="true"} == 0
        for: 2m
        labels: {severity: page}
        annotations:
          summary: "{{ $labels.instance }} serves no metrics: decentd does not run, or is cut off"
          runbook_url: /usr/share/doc/decentd/operate/OPERATIONS.md#decentddown

      - alert: DecentdNotResponding
        expr: decentd_responding == 0
        for: 1m
        labels: {severity: page}
        annotations:
          summary: "{{ $labels.instance }} runs, but its core does not answer: a hanging disk, or too much work"
          runbook_url: /usr/share/doc/decentd/operate/OPERATIONS.md#decentdnotresponding

      - alert: DecentdNotVoting
        expr: decentd_voting == 0
        for: 5m
        labels: {severity: page}
        annotations:
          summary: "{{ $labels.instance }} does not vote: its disk is full or broken, or its database was lost"
          runbook_url: /usr/share/doc/decentd/operate/OPERATIONS.md#decentdnotvoting

      - alert: DecentdQuorumLost
        expr: decentd_nodes_reachable{sleeps!="true"} < decentd_nodes_needed
        for: 1m
        labels: {severity: page}
        annotations:
          summary: "{{ $labels.instance }} reaches {{ $value }} nodes, fewer than rounds need: all of them wait"
          runbook_url: /usr/share/doc/decentd/operate/OPERATIONS.md#decentdquorumlost

      - alert: DecentdQuestionsFailing
        # A client's library tries one question three times. An outage must last five minutes, but
        # with a model that hangs, it began ten minutes before the first failure.
        expr: >-
          decentd_consecutive_failed_rounds > 3 and on (instance, job) (
            min_over_time(decentd_consecutive_failed_rounds[4m]) > 3
            or (min_over_time(decentd_rounds_open[10m]) > 0
                unless on (instance, job) increase(decentd_rounds_total{outcome="decided"}[10m]) > 0))
        for: 1m
        labels: {severity: page}
        annotations:
          summary: "{{ $labels.instance }}: the last {{ $value }} questions have failed, because too few members work"
          runbook_url: /usr/share/doc/decentd/operate/OPERATIONS.md#decentdquestionsfailing

      - alert: DecentdQuorumAtRisk
        expr: decentd_nodes_reachable == decentd_nodes_needed and decentd_nodes > decentd_nodes_needed
        for: 15m
        labels: {severity: ticket}
        annotations:
          summary: "{{ $labels.instance }} reaches {{ $value }} nodes, no more than rounds need: one more that fails stops all"
          runbook_url: /usr/share/doc/decentd/operate/OPERATIONS.md#decentdquorumatrisk

      - alert: DecentdPeerUnlinked
        expr: decentd_peer_linked == 0 unless decentd_peer_forwarded == 1
        for: 15m
        labels: {severity: ticket}
        annotations:
          summary: "{{ $labels.instance }} has had no working path to {{ $labels.peer }} for 15 minutes"
          runbook_url: /usr/share/doc/decentd/operate/OPERATIONS.md#decentdpeerunlinked

      - alert: DecentdPeerUnstable
        expr: increase(decentd_peer_losses_total[15m]) > 3
        labels: {severity: ticket}
        annotations:
          summary: "{{ $labels.instance }} has lost the link with {{ $labels.peer }} {{ $value }} times in 15 minutes"
          runbook_url: /usr/share/doc/decentd/operate/OPERATIONS.md#decentdpeerunstable

      - alert: DecentdClockOff
        expr: abs(decentd_clock_offset_seconds) > 10
        for: 10m
        labels: {severity: ticket}
        annotations:
          summary: "{{ $labels.instance }}: the peers' clocks differ from this one's by {{ $value }} s in the middle"
          runbook_url: /usr/share/doc/decentd/operate/OPERATIONS.md#decentdclockoff

      - alert: DecentdPeerClockOff
        expr: >-
          max by (instance, job, peer) (abs(decentd_peer_clock_offset_seconds)) > 10
          and on (instance, job) abs(decentd_clock_offset_seconds) < 5
        for: 10m
        labels: {severity: ticket}
        annotations:
          summary: "The clock of {{ $labels.peer }} differs by {{ $value }} s from that of {{ $labels.instance }}"
          runbook_url: /usr/share/doc/decentd/operate/OPERATIONS.md#decentdpeerclockoff

      - alert: DecentdEvidence
        expr: delta(decentd_evidence[1h]) > 0
        labels: {severity: page}
        annotations:
          summary: "{{ $labels.instance }} holds a new proof that a node signed contradictions"
          runbook_url: /usr/share/doc/decentd/operate/OPERATIONS.md#decentdevidence

      - alert: DecentdPeerFaults
        # A kind of fault has no series before its first: that is no increase, but new.
        expr: >-
          sum by (instance, peer, kind) (increase(decentd_peer_faults_total[15m])) > 0
          or sum by (instance, peer, kind) (decentd_peer_faults_total unless decentd_peer_faults_total offset 15m) > 0
        labels: {severity: ticket}
        annotations:
          summary: "{{ $labels.peer }} sent {{ $labels.instance }} what it should not have: {{ $labels.kind }}"
          runbook_url: /usr/share/doc/decentd/operate/OPERATIONS.md#decentdpeerfaults

      - alert: DecentdRoundsUndecided
        expr: increase(decentd_rounds_total{outcome="undecided"}[1h]) > 0
        labels: {severity: ticket}
        annotations:
          summary: "{{ $labels.instance }} gave rounds up without a decision in the last hour"
          runbook_url: /usr/share/doc/decentd/operate/OPERATIONS.md#decentdroundsundecided

      - alert: DecentdRoundsFailing
        expr: >-
          sum by (instance) (increase(decentd_rounds_total{outcome=~"too_few_answers|too_few_sheets"}[1h]))
          > 0.2 * sum by (instance) (increase(decentd_rounds_total[1h]))
        for: 15m
        labels: {severity: ticket}
        annotations:
          summary: "{{ $labels.instance }}: more than a fifth of the rounds ended with too few answers or sheets"
          runbook_url: /usr/share/doc/decentd/operate/OPERATIONS.md#decentdroundsfailing

      - alert: DecentdModelFailing
        expr: >-
          sum by (instance, model, backend) (rate(decentd_model_call_duration_seconds_count{outcome!~"ok|not_configured|shutting_down|cancelled"}[15m]))
          > 0.2 * sum by (instance, model, backend) (rate(decentd_model_call_duration_seconds_count[15m]))
        for: 10m
        labels: {severity: ticket}
        annotations:
          summary: "{{ $labels.instance }}: more than a fifth of the {{ $labels.model }} model's calls ({{ $labels.backend }}) fail"
          runbook_url: /usr/share/doc/decentd/operate/OPERATIONS.md#decentdmodelfailing

      - alert: DecentdModelSilent
        expr: decentd_model_consecutive_missed_rounds >= 5
        for: 10m
        labels: {severity: ticket}
        annotations:
          summary: "{{ $labels.instance }}: the {{ $labels.model }} model has not replied in time for {{ $value }} rounds"
          runbook_url: /usr/share/doc/decentd/operate/OPERATIONS.md#decentdmodelsilent

      - alert: DecentdMemberOutvoted
        expr: decentd_member_outvoted_rounds and decentd_member_named == 1
        labels: {severity: ticket}
        annotations:
          summary: "{{ $labels.instance }}: {{ $labels.node }} was outvoted in {{ $value }} of its last compared rounds"
          runbook_url: /usr/share/doc/decentd/operate/OPERATIONS.md#decentdmemberoutvoted

      - alert: DecentdAnswersWithheld
        expr: decentd_answers_mostly_withheld == 1
        labels: {severity: ticket}
        annotations:
          summary: "{{ $labels.instance }}: the council has withheld most of its last answers"
          runbook_url: /usr/share/doc/decentd/operate/OPERATIONS.md#decentdanswerswithheld

      - alert: DecentdOverBudget
        expr: decentd_spending_today_refusals > 0
        labels: {severity: ticket}
        annotations:
          summary: "{{ $labels.instance }} has refused model calls for questions of {{ $labels.sponsor }} today"
          runbook_url: /usr/share/doc/decentd/operate/OPERATIONS.md#decentdoverbudget

      - alert: DecentdProposalWaits
        expr: decentd_roster_proposals_waiting > 0
        for: 15m
        labels: {severity: ticket}
        annotations:
          summary: "{{ $labels.instance }}: a proposed roster waits for this operator"
          runbook_url: /usr/share/doc/decentd/operate/OPERATIONS.md#decentdproposalwaits

      - alert: DecentdDiskRefuses
        expr: increase(decentd_store_failed_writes_total[5m]) > 0
        labels: {severity: page}
        annotations:
          summary: "{{ $labels.instance }}: the disk refuses writes; the node is silent until it takes them"
          runbook_url: /usr/share/doc/decentd/operate/OPERATIONS.md#decentddiskrefuses

      - alert: DecentdDiskSlow
        expr: >-
          histogram_quantile(0.9, sum by (instance, le) (rate(decentd_store_sync_duration_seconds_bucket[15m])))
          > 0.25
        for: 15m
        labels: {severity: ticket}
        annotations:
          summary: "{{ $labels.instance }}: one write in ten takes more than {{ $value }} s to be durable"
          runbook_url: /usr/share/doc/decentd/operate/OPERATIONS.md#decentddiskslow

      - alert: DecentdStoreGrows
        expr: predict_linear(decentd_store_bytes[6h], 7 * 86400) > 2 * decentd_store_bytes and decentd_store_bytes > 1e9
        for: 6h
        labels: {severity: ticket}
        annotations:
          summary: "{{ $labels.instance }}: at this pace the database has {{ $value | humanize1024 }}B in a week, twice what it has"
          runbook_url: /usr/share/doc/decentd/operate/OPERATIONS.md#decentdstoregrows

      - alert: DecentdMailboxFills
        expr: decentd_mailbox_inputs > 10000
        for: 5m
        labels: {severity: ticket}
        annotations:
          summary: "{{ $labels.instance }}: {{ $value }} messages wait to be taken in; it cannot keep up"
          runbook_url: /usr/share/doc/decentd/operate/OPERATIONS.md#decentdmailboxfills

      - alert: DecentdRestarts
        expr: changes(decentd_start_time_seconds[1h]) > 2
        labels: {severity: ticket}
        annotations:
          summary: "{{ $labels.instance }} was started {{ $value }} times in the last hour"
          runbook_url: /usr/share/doc/decentd/operate/OPERATIONS.md#decentdrestarts
