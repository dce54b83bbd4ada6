tosca_definitions_version: tosca_2_0

description: >-
  Serves the sites of all services over HTTPS, with HAProxy on every host and an optional floating address.

imports:
  - profile: org.khutulun:1.1

service_template:
  inputs:
    address:
      description: >-
        A free IPv4 address of the hosts' network with its prefix length, such as 192.0.2.10/24. One host at a time has
        this floating address. If empty, clients connect to the hosts' own addresses.
      type: string
      default: ""
      validation:
        $matches:
          - $value
          - '^(((25[0-5]|2[0-4][0-9]|1[0-9][0-9]|[1-9]?[0-9])\.){3}(25[0-5]|2[0-4][0-9]|1[0-9][0-9]|[1-9]?[0-9])(/(3[0-2]|[12][0-9]|[89]))?)?$'
    acme:
      description: >-
        The directory URL of an ACME server, such as https://acme-v02.api.letsencrypt.org/directory. If omitted, the
        cluster's certificate authority issues the certificates.
      type: string
      required: false
    agree_to_terms:
      description: Whether you agree to the ACME server's terms of service.
      type: boolean
      default: false
    email:
      description: Your contact address for the ACME server.
      type: string
      required: false
    labels:
      description: "The labels of the hosts that run the front, such as {role: [front]}. If empty, all hosts run it."
      type: map
      entry_schema: { type: list, entry_schema: string }
      default: {}
    ipv6:
      description: Whether to listen on IPv6 too. Set it to false if the hosts boot with ipv6.disable=1.
      type: boolean
      default: true
    interface:
      description: The network interface for the floating address. If empty, each host uses its route to the address.
      type: string
      default: ""
      validation: { $matches: [$value, "^[A-Za-z0-9_.-]{0,15}$"] }
    virtual_router_id:
      description: The VRRP id of the floating address, from 1 to 255. If 0, it is the last number of the address.
      type: integer
      default: 0
      validation: { $and: [{ $greater_or_equal: [$value, 0] }, { $less_or_equal: [$value, 255] }] }
    handover_seconds:
      description: >-
        How long a planned move of the floating address waits for requests in progress, from 1 to 20. New connections
        are delayed meanwhile.
      type: integer
      default: 5
      validation: { $and: [{ $greater_or_equal: [$value, 1] }, { $less_or_equal: [$value, 20] }] }
    trusted_proxies:
      description: >-
        The addresses or subnets of a CDN, tunnel or load balancer before the front. The front takes the client's address
        and protocol from their X-Forwarded-For and X-Forwarded-Proto headers.
      type: list
      entry_schema:
        type: string
        validation: { $matches: [$value, '^([0-9]+(\.[0-9]+){3}|[0-9a-fA-F]*:[0-9a-fA-F:.]+)(/[0-9]+)?$'] }
      default: []
    proxy_protocol:
      description: Whether the trusted proxies send the client's address with the PROXY protocol, instead of in headers.
      type: boolean
      default: false
    header_kilobytes:
      description: The size limit for all headers of a request or response, from 16 to 256.
      type: integer
      default: 16
      validation: { $and: [{ $greater_or_equal: [$value, 16] }, { $less_or_equal: [$value, 256] }] }
    down_page:
      description: The HTML page for a site that is stopped or down. It must be smaller than header_kilobytes.
      type: string
      default: <!DOCTYPE html><title>Service unavailable</title><h1>Service unavailable</h1><p>Please try again later.</p>
      validation: { $matches: [$value, '^[^\x00]+$'] }
    repeat_requests:
      description: Whether a GET or HEAD is repeated once if its replica closes the connection without a response.
      type: boolean
      default: true
    access_log:
      description: Whether all requests are logged. If false, only failed requests are.
      type: boolean
      default: true
    metrics:
      description: >-
        Whether the front offers the request counts, errors and latency of each site to Prometheus. All programs on the
        cluster's hosts can then read these metrics.
      type: boolean
      default: false

  node_templates:
    http: { type: Port, properties: { port: &http_port 80, open_to: [all] } }
    https: { type: Port, properties: { port: 443, open_to: [all] } }
    # The agent listens here during an ACME order. The reservation keeps other services away.
    challenges: { type: Port, properties: { port: &challenge_port 8402 } }
    metrics:
      type: Port
      # 1 for "true", and 0 for "false".
      count: &with_metrics { $difference: [5, { $length: [{ $text: [{ $get_input: metrics }] }] }] }
      properties: { metrics: /metrics, open_to: [cluster] }

    tls:
      type: Certificate
      properties:
        for_sites: true
        acme: { $get_input: acme }
        agree_to_terms: { $get_input: agree_to_terms }
        email: { $get_input: email }
        challenge_port: *challenge_port

    haproxy:
      type: Package
      properties: { names: { debian: haproxy, fedora: haproxy }, start: false }

    proxy:
      type: Process
      properties:
        command: [bash, { $get_artifact: [SELF, prepare] }, haproxy, -W, -f, /run/khutulun-front/haproxy.cfg, -p, /run/khutulun-front/pid]
        serves_sites: true
        site_features: [access_log, allow, atomic_reload, certificate, compress, hsts_seconds, http2, login, redirect, strip_prefix, wildcard]
        reload_signal: USR2
        restart: always
        stop_timeout: 60 s
        environment:
          CONFIG: { $get_artifact: [SELF, config] }
          ROUTES: /run/khutulun-front/routes.map
          CERTIFICATES: /run/khutulun-front/certificates.list
          # The agent reads this file, for a deploy and for "khutulun why".
          SITE_ERRORS_FILE: /run/khutulun-front/site-errors
          # The agent creates this file while the configuration is current, and floating.sh consumes it.
          SITE_LEASE_FILE: /run/khutulun-floating/lease
          HTTP_PORT: { $text: [*http_port] }
          PREPARE_SCRIPT: { $get_artifact: [SELF, prepare] }
          RELOAD_SCRIPT: { $get_artifact: [SELF, reload] }
          STOP_SCRIPT: { $get_artifact: [SELF, stop] }
        settings:
          RuntimeDirectory: khutulun-front
          RuntimeDirectoryMode: "0700"
          ExecReload: /bin/bash ${RELOAD_SCRIPT}
          ExecStop: /bin/bash ${STOP_SCRIPT}
          SuccessExitStatus: "143"
          # HAProxy derives its connection limit from this number.
          LimitNOFILE: "65536"
          # HAProxy logs this line for every backend at every reload. systemd ignores the filter before version 253.
          LogFilterPatterns: "~Proxy [^ ]+ stopped"
      artifacts:
        config:
          type: RenderedFile
          file: haproxy.cfg.j2
          properties: { check: [env, ROUTES=/dev/null, CERTIFICATES=/dev/null, haproxy, -c, -f, "%s"] }
        prepare: { type: Script, file: prepare_proxy.sh }
        reload: { type: Script, file: reload_proxy.sh }
        stop: { type: Script, file: stop_proxy.sh }
      requirements:
        - port: http
        - port: https
        - port: challenges
        - port: { node: metrics, count: *with_metrics }
        - certificate: tls
        - package: haproxy

    keepalived:
      type: Package
      # 1 if there is an address, and otherwise 0.
      count: &with_address { $ceil: [{ $quotient: [{ $length: [{ $get_input: address }] }, 100] }] }
      properties: { names: { debian: keepalived, fedora: keepalived }, start: false }

    nftables:
      type: Package
      count: *with_address
      properties: { names: { debian: nftables, fedora: nftables }, start: false }

    floating:
      type: Process
      count: *with_address
      properties:
        command: [bash, { $get_artifact: [SELF, script] }, run]
        reload_signal: HUP
        restart: always
        stop_timeout: 40 s
        # The script drains the address by itself.
        drain_timeout: 0 s
        environment:
          SCRIPT: { $get_artifact: [SELF, script] }
          CONFIG: { $get_artifact: [SELF, config] }
          HOSTS: { $get_artifact: [SELF, hosts] }
          ADDRESS: { $get_input: address }
          INTERFACE: { $get_input: interface }
          ROUTER_ID: { $text: [{ $get_input: virtual_router_id }] }
          HANDOVER_SECONDS: { $text: [{ $get_input: handover_seconds }] }
        settings:
          # keepalived changes addresses, and sends VRRP and ARP packets.
          AmbientCapabilities: CAP_NET_ADMIN CAP_NET_RAW
          RestrictAddressFamilies: AF_UNIX AF_INET AF_INET6 AF_NETLINK AF_PACKET
          RuntimeDirectory: khutulun-floating
          RuntimeDirectoryMode: "0700"
          KillMode: mixed
          ExecStopPost: /bin/bash ${SCRIPT} clean
      artifacts:
        script: { type: Script, file: floating.sh }
        config: { type: RenderedFile, file: keepalived.conf.j2 }
        hosts: { type: RenderedFile, file: hosts.j2 }
      requirements:
        - watch: floating
        - package: keepalived
        - package: nftables

  policies:
    - everywhere:
        type: Placement
        targets: [proxy, floating]
        properties: { each_host: true, labels: { $get_input: labels } }
    - listening: { type: HealthCheck, targets: [proxy], properties: { port: http } }
    - joined:
        type: HealthCheck
        targets: [floating]
        # The check only holds back an update or a reboot until keepalived has started. Each run starts a sandbox.
        properties: { command: [test, -s, /run/khutulun-floating/vrrp.pid], interval: 60 s, timeout: 10 s }
    - one_by_one: { type: Update, targets: [proxy, floating], properties: { parallel: 1 } }
