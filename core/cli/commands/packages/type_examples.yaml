# Realistic examples for the node and policy types of org.khutulun, by type name.
# Each value is the content of a `service_template`.

Process:
  node_templates:
    http: { type: Port, properties: { port: 8080 } }
    web:
      type: Process
      properties:
        command: [python3, -m, http.server, "8080"]
        user: www-data
      requirements:
        - port: http

Container:
  node_templates:
    http: { type: Port, properties: { port: 8080 } }
    web:
      type: Container
      properties:
        image: registry.example.org/web:1
        environment: { LOG_LEVEL: info }
      requirements:
        - port: { node: http, relationship: { properties: { inside: 80 } } }

Workload:
  node_templates:
    # Workload is a base type. Set its properties on a derived type, such as Process.
    report:
      type: Process
      properties:
        command: [/usr/local/bin/report]
        schedule: "*-*-* 02:30"
        memory_limit: 512 MiB

Unit:
  node_templates:
    nginx:
      type: Unit
      properties: { unit: nginx.service }
  policies:
    - home: { type: Placement, targets: [nginx], properties: { hosts: [h1] } }

Port:
  node_templates:
    http:
      type: Port
      properties: { port: 8080, open_to: [cluster] }
    web:
      type: Process
      properties: { command: [python3, -m, http.server, "8080"] }
      requirements:
        - port: http

Directory:
  node_templates:
    data:
      type: Directory
      properties: { path: /srv/wiki, mode: "0750" }
    wiki:
      type: Container
      properties: { image: "registry.example.org/wiki:1" }
      requirements:
        - directory: { node: data, relationship: { properties: { inside: /data } } }

Package:
  node_templates:
    python:
      type: Package
      properties:
        names: { debian: python3, fedora: python3 }
    web:
      type: Process
      properties: { command: [python3, -m, http.server] }
      requirements:
        - package: python

Software:
  node_templates:
    tables:
      type: Software
      interfaces:
        standard:
          operations:
            # The script must be in the template's folder.
            configure:
              implementation: { primary: { type: Script, file: configure.sh } }

Certificate:
  node_templates:
    tls:
      type: Certificate
      properties: { names: [shop.example.org] }
    web:
      type: Process
      properties:
        command: [/usr/local/bin/web]
        environment:
          TLS_FILE: { $get_attribute: [SELF, RELATIONSHIP, certificate, certificate] }
      requirements:
        - certificate: tls

Pod:
  node_templates:
    front: { type: Pod }
    web:
      type: Container
      properties: { image: "registry.example.org/web:1" }
      requirements:
        - pod: front
    cache:
      type: Container
      properties: { image: "registry.example.org/cache:1" }
      requirements:
        - pod: front

Network:
  node_templates:
    back: { type: Network }
    web:
      type: Container
      properties:
        image: registry.example.org/web:1
        environment: { DB_HOST: db }
      requirements:
        - network: back
    db:
      type: Container
      properties: { image: "registry.example.org/db:1" }
      requirements:
        - network: back

Elsewhere:
  node_templates:
    db:
      type: Elsewhere
      properties: { service: database, node: postgres }
    web:
      type: Process
      properties:
        command: [/usr/local/bin/web]
        environment:
          DB_HOST: { $get_attribute: [SELF, RELATIONSHIP, connection, address] }
      requirements:
        - connection: db

SystemContainer:
  node_templates:
    debian:
      type: SystemContainer
      properties: { image: /srv/images/debian.tar.xz }

VirtualMachine:
  node_templates:
    vm:
      type: VirtualMachine
      properties:
        image: /srv/images/debian-13.qcow2
        memory: 2 GiB
        disk: 20 GiB

Box:
  node_templates:
    fedora:
      type: Box
      properties:
        image: registry.example.org/fedora-toolbox:43
        packages: [gcc, make]
        user: alice # only if the agent runs as root

Module:
  node_templates:
    record:
      type: Module
      properties:
        inputs: { zone: example.org, name: shop }
      artifacts:
        # The file must be in the template's folder.
        main: { type: File, file: main.tf }

Redundancy:
  node_templates:
    web: { type: Process, properties: { command: [/usr/local/bin/web] } }
  policies:
    - replicas:
        type: Redundancy
        targets: [web]
        properties: { min: 2, max: 3 }

Colocation:
  node_templates:
    web: { type: Process, properties: { command: [/usr/local/bin/web] } }
    cache: { type: Process, properties: { command: [/usr/local/bin/cache] } }
  policies:
    - together: { type: Colocation, targets: [web, cache] }

Separation:
  node_templates:
    primary: { type: Process, properties: { command: [/usr/local/bin/db] } }
    standby: { type: Process, properties: { command: [/usr/local/bin/db, --standby] } }
  policies:
    - apart: { type: Separation, targets: [primary, standby] }

Scattering:
  node_templates:
    web: { type: Process, properties: { command: [/usr/local/bin/web] } }
  policies:
    - replicas: { type: Redundancy, targets: [web], properties: { max: 3 } }
    - spread:
        type: Scattering
        targets: [web]
        properties: { mode: strict }

Distribution:
  node_templates:
    web: { type: Process, properties: { command: [/usr/local/bin/web] } }
  policies:
    - replicas: { type: Redundancy, targets: [web], properties: { max: 4 } }
    - zones:
        type: Distribution
        targets: [web]
        properties: { label: zone }

Placement:
  node_templates:
    web: { type: Process, properties: { command: [/usr/local/bin/web] } }
  policies:
    - edge:
        type: Placement
        targets: [web]
        properties:
          labels: { role: [edge] }
          each_host: true

Delegation:
  node_templates:
    web: { type: Process, properties: { command: [/usr/local/bin/web] } }
  policies:
    - without-systemd:
        type: Delegation
        targets: [web]
        properties: { plugin: process }

HealthCheck:
  node_templates:
    http: { type: Port, properties: { port: 8080 } }
    web:
      type: Process
      properties: { command: [python3, -m, http.server, "8080"] }
      requirements:
        - port: http
  policies:
    - health:
        type: HealthCheck
        targets: [web]
        properties: { path: /, interval: 5 s, restart_after: 3 }

Update:
  node_templates:
    web: { type: Process, properties: { command: [/usr/local/bin/web] } }
  policies:
    - replicas: { type: Redundancy, targets: [web], properties: { min: 4, max: 6 } }
    - rolling:
        type: Update
        targets: [web]
        properties: { parallel: 2, min_uptime: 30 s }

Restart:
  node_templates:
    worker: { type: Process, properties: { command: [/usr/local/bin/worker] } }
  policies:
    - retry:
        type: Restart
        targets: [worker]
        properties: { when: always, limit: 5, within: 10 m }

Reaction:
  node_templates:
    web: { type: Process, properties: { command: [/usr/local/bin/web] } }
    cache:
      type: Software
      interfaces:
        standard:
          operations:
            # The script must be in the template's folder.
            configure:
              implementation: { primary: { type: Script, file: fill_cache.sh } }
  workflows:
    fill:
      steps:
        run:
          target: cache
          activities:
            - call_operation: standard.configure
  policies:
    - warm-up:
        type: Reaction
        targets: [web]
        triggers:
          started:
            event: standard.ready
            action:
              - inline: fill

Isolation:
  node_templates:
    worker: { type: Process, properties: { command: [/usr/local/bin/worker] } }
  policies:
    - fence:
        type: Isolation
        targets: [worker]
        properties: { on_isolation: stop }

Backup:
  node_templates:
    data: { type: Directory, properties: { path: /srv/wiki } }
    wiki:
      type: Process
      properties: { command: [/usr/local/bin/wiki, /srv/wiki] }
      requirements:
        - directory: data
  policies:
    - nightly:
        type: Backup
        targets: [data]
        properties: { to: /mnt/nas/backups, schedule: "*-*-* 03:00", keep: 14 }

Control:
  inputs:
    workers: { type: integer, default: 2 }
  node_templates:
    worker: { type: Process, properties: { command: [/usr/local/bin/worker] } }
    scaler: { type: Process, properties: { command: [/usr/local/bin/scaler], mesh: true } }
  policies:
    - replicas:
        type: Redundancy
        targets: [worker]
        properties: { max: { $get_input: workers } }
    - scaling:
        type: Control
        targets: [scaler]
        properties: { inputs: [workers] }

Account:
  node_templates:
    db:
      type: Account
      properties: { service: database, name: wiki, variable: DATABASE_URL }
    web:
      type: Process
      properties: { command: [/usr/local/bin/web] }
      requirements:
        - connection: db

Offer:
  node_templates:
    port: { type: Port }
    cache:
      type: Process
      properties: { command: [/usr/local/bin/cache] }
      capabilities: { connectable: { directives: [internal, external] } }
      requirements:
        - port: port
  policies:
    - accounts:
        type: Offer
        targets: [cache]
        properties:
          url: redis://{name}:{password}@{endpoint}
          passwords: { wiki: wiki-password }

Replication:
  node_templates:
    data: { type: Directory }
    db:
      type: Process
      properties: { command: [/usr/local/bin/db] }
      requirements:
        - directory: data
  policies:
    - three: { type: Redundancy, targets: [db], properties: { min: 3, max: 3 } }
    - copies: { type: Replication, targets: [data], properties: { quorum: 2 } }

Warning:
  inputs:
    debug: { type: boolean, default: false }
  node_templates:
    web: { type: Process, properties: { command: [/usr/local/bin/web] } }
  policies:
    - debugging:
        type: Warning
        properties:
          when: { $get_input: debug }
          what: Error pages show the source code
          fix: Set the input debug to false
