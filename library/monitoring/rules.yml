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
