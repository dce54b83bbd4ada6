groups:
  - name: khutulun
    rules:
      - alert: KhutulunProblem
        expr: max(khutulun_cluster_problems) > 0
        for: 5m
        annotations:
          summary: The cluster has a problem. Run khutulun cluster status.
      - alert: KhutulunIsolated
        expr: khutulun_isolated == 1
        for: 1m
        annotations:
          summary: Host {{ $labels.host }} is isolated from the cluster.
      - alert: KhutulunAgentDown
        expr: up{job="khutulun"} == 0
        for: 5m
        annotations:
          summary: The agent of host {{ $labels.host }} does not respond, or refuses the monitoring context.
      - alert: KhutulunNoAgents
        expr: absent(up{job="khutulun"})
        for: 5m
        annotations:
          summary: Prometheus has discovered no agent. The monitoring context may have expired.
  - name: hosts
    rules:
      - alert: NodeExporterDown
        expr: up{job="node"} == 0
        for: 5m
        annotations:
          summary: The node exporter of host {{ $labels.host }} does not respond.
      - alert: FileSystemAlmostFull
        expr: >-
          node_filesystem_avail_bytes / node_filesystem_size_bytes < 0.05
          and node_filesystem_readonly == 0
        for: 15m
        annotations:
          summary: "{{ $labels.mountpoint }} on host {{ $labels.host }} has less than 5% free space."
  # library/front names the backend of example.org/api "site.example.org:api".
  - name: sites
    rules:
      - record: site:requests:rate5m
        expr: sum by (proxy) (rate(haproxy_backend_http_responses_total{proxy=~"site[.].*"}[5m]))
      - record: site:errors:rate5m
        expr: sum by (proxy) (rate(haproxy_backend_http_responses_total{proxy=~"site[.].*", code="5xx"}[5m]))
      - record: site:response_seconds:max
        expr: max by (proxy) (haproxy_backend_response_time_average_seconds{proxy=~"site[.].*"})
  - name: postgres
    rules:
      - alert: PostgresDown
        expr: postgres_up == 0
        for: 5m
        annotations:
          summary: "{{ $labels.member }} of {{ $labels.service }} does not run."
      - alert: PostgresReplicaLag
        expr: postgres_replica_lag_bytes > 64 * 2^20
        for: 5m
        annotations:
          summary: "{{ $labels.member }} of {{ $labels.service }} is more than 64 MiB behind the primary."
      - alert: PostgresSlotRetainsWal
        expr: postgres_slot_retained_bytes > 2^30
        for: 5m
        annotations:
          summary: "{{ $labels.member }} of {{ $labels.service }} keeps more than 1 GiB of WAL for the slot {{ $labels.slot }}."
      - alert: PostgresConnectionsAlmostFull
        expr: postgres_connections / postgres_max_connections > 0.8
        for: 5m
        annotations:
          summary: "{{ $labels.member }} of {{ $labels.service }} uses more than 80% of its connections."
      - alert: PostgresEtcdAlmostFull
        expr: postgres_etcd_size_bytes > 0.75 * 2^31
        for: 5m
        annotations:
          summary: "{{ $labels.member }} of {{ $labels.service }} uses more than 75% of etcd's quota."
      - alert: PostgresArchiveFailing
        expr: postgres_archive_failing == 1
        for: 5m
        annotations:
          summary: "{{ $labels.member }} of {{ $labels.service }} cannot archive its WAL."
