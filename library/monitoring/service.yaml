tosca_definitions_version: tosca_2_0

description: >-
  Prometheus with alert rules, for the agents, the hosts and the services. Prometheus requires TLS and a login, and the
  node exporter on each host accepts only Prometheus.

imports:
- profile: org.khutulun:1.1

service_template:

  inputs:
    name:
      description: The DNS name of Prometheus, such as metrics.example.org. It must resolve to the host of Prometheus.
      type: string
      validation: { $matches: [ $value, "^[a-z0-9]([a-z0-9.-]*[a-z0-9])?$" ] }
    port:
      description: The HTTPS port of Prometheus.
      type: PortNumber
      default: 9090
    user:
      description: The user name for browsers and for Grafana.
      type: string
      default: admin
      validation: { $matches: [ $value, "^[A-Za-z0-9][A-Za-z0-9._-]*$" ] }
    password_secret:
      description: The name of the secret that holds the password.
      type: string
      default: monitoring-password
      metadata: { khutulun.secret: false }
    context_secret:
      description: The name of the secret that holds a context with the role `metrics`, for scraping the agents.
      type: string
      default: monitoring-context
      metadata: { khutulun.secret: false }
    retention:
      description: How long Prometheus keeps samples, such as 15d or 1y.
      type: string
      default: 15d
      validation: { $matches: [ $value, "^[1-9][0-9]*[hdwy]$" ] }
    retention_size:
      description: The size at which Prometheus deletes the oldest samples, such as 20GB. With 0B, there is no limit.
      type: string
      default: 0B
      validation: { $matches: [ $value, "^[0-9]+[KMGT]?B$" ] }
    rules:
      description: The text of a Prometheus rule file with your own alerts and recording rules.
      type: string
      default: "groups: []"
    alertmanagers:
      description: The HOST:PORT of each Alertmanager that receives the alerts over HTTP.
      type: list
      entry_schema: string
      default: []
    hosts:
      description: The hosts that may run Prometheus, such as [h1]. If empty, any host is allowed.
      type: list
      entry_schema: string
      default: []
    agent_port:
      description: The port of the agents' API.
      type: PortNumber
      default: 7947
    acme:
      description: >-
        The directory URL of an ACME server, which validates the name on port 80 of the host of Prometheus. If omitted,
        the cluster's CA issues the certificate.
      type: string
      required: false
    agree_to_terms:
      description: Whether you agree to the ACME server's terms of service.
      type: boolean
      default: false
    challenge_port:
      description: >-
        The port on which the host answers the ACME server's challenges. If library/front runs on the host with `acme`,
        set it to 8402, to which the front forwards the challenges.
      type: PortNumber
      required: false

  node_templates:
    exporter_program:
      type: Package
      properties:
        names: { debian: prometheus-node-exporter, fedora: node-exporter }
        start: false
    exporter_port:
      type: Port
      properties: { open_to: [ connections ] }
    exporter:
      type: Process
      properties:
        command:
        - sh
        - -c
        - exec "$(command -v prometheus-node-exporter || echo node_exporter)" "$@"
        - sh
        - { $concat: [ "--web.listen-address=:", { $text: [ { $get_attribute: [ exporter_port, port ] } ] } ] }
        - { $concat: [ "--web.config.file=", { $get_artifact: [ SELF, config ] } ] }
        # In the sandbox, the exporter would report the sandbox's mounts instead of the host's.
        sandbox: false
        settings: { NoNewPrivileges: "yes" }
      artifacts:
        config: { type: RenderedFile, file: exporter.yml.j2 }
      requirements:
      - package: exporter_program
      - port: exporter_port

    program:
      type: Package
      properties:
        names: { debian: prometheus, fedora: prometheus }
        start: false
    perl:
      type: Package
      properties:
        names: { debian: perl-base, fedora: perl-interpreter }
        start: false
    https:
      type: Port
      properties: { port: { $get_input: port } }
    samples:
      type: Directory
    tls:
      type: Certificate
      properties:
        names: [ { $get_input: name } ]
        acme: { $get_input: acme }
        agree_to_terms: { $get_input: agree_to_terms }
        challenge_port: { $get_input: challenge_port }
    prometheus:
      type: Process
      metadata:
        khutulun.secret_commands:
          PASSWORD_FILE: khutulun secret set {name} --namespace {namespace}
          CONTEXT_FILE: khutulun context create monitoring --role metrics --ttl 360d --secret {namespace}/{name}
      properties:
        command:
        - sh
        - { $get_artifact: [ SELF, start ] }
        - { $get_artifact: [ SELF, config ] }
        - { $get_artifact: [ SELF, rules ] }
        - { $get_artifact: [ SELF, own_rules ] }
        - { $concat: [ "--web.listen-address=:", { $text: [ { $get_input: port } ] } ] }
        - { $concat: [ "--web.external-url=https://", { $get_input: name }, ":", { $text: [ { $get_input: port } ] } ] }
        - { $concat: [ "--storage.tsdb.path=", { $get_attribute: [ samples, path ] } ] }
        - { $concat: [ "--storage.tsdb.retention.time=", { $get_input: retention } ] }
        - { $concat: [ "--storage.tsdb.retention.size=", { $get_input: retention_size } ] }
        environment:
          LOGIN_USER: { $get_input: user }
          CERTIFICATE_FILE: { $get_attribute: [ SELF, RELATIONSHIP, certificate, certificate ] }
          KEY_FILE: { $get_attribute: [ SELF, RELATIONSHIP, certificate, key ] }
        secrets:
          PASSWORD_FILE: { $get_input: password_secret }
          CONTEXT_FILE: { $get_input: context_secret }
        settings:
          RuntimeDirectory: { $concat: [ khutulun-prometheus-, { $text: [ { $get_input: port } ] } ] }
          RuntimeDirectoryMode: "0700"
        reload_signal: HUP
        stop_timeout: 60 s
      artifacts:
        start: { type: File, file: start.sh }
        config: { type: RenderedFile, file: prometheus.yml.j2 }
        rules: { type: File, file: rules.yml }
        own_rules: { type: RenderedFile, file: own_rules.yml.j2, properties: { check: [ promtool, check, rules, "%s" ] } }
      requirements:
      - package: program
      - package: perl
      - port: https
      - directory: samples
      - certificate: tls
      - connection: { node: exporter, relationship: TrustedConnections }

  policies:
  - everywhere:
      type: Placement
      targets: [ exporter ]
      properties: { each_host: true }
  - allowed_hosts:
      type: Placement
      targets: [ prometheus ]
      properties: { hosts: { $get_input: hosts } }

  outputs:
    url:
      description: The address of the web interface and the query API.
      type: string
      value: { $concat: [ "https://", { $get_input: name }, ":", { $text: [ { $get_input: port } ] } ] }
    address:
      description: The address to which the name must resolve.
      type: string
      value: { $get_attribute: [ https, address ] }
