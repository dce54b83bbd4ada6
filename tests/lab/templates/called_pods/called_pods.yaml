tosca_definitions_version: tosca_2_0

description: Two pods whose server needs two seconds to listen, and a client that calls each of their addresses.

imports:
  - profile: org.khutulun:1.0

service_template:
  node_templates:
    net: { type: Network }
    api:
      type: Pod
      requirements: [{ network: net }]
    server:
      type: Container
      properties:
        image: localhost/web:one
        command: [sh, -c, "sleep 2; exec web"]
      requirements: [{ pod: api }]
    caller:
      type: Container
      properties:
        image: localhost/web:one
        command:
          - sh
          - -c
          - |
              trap 'exit 0' TERM
              while sleep 0.2; do
                for address in $(nslookup -type=a api. | sed -n 's/^Address: \([0-9.]*\)$/\1/p' | grep . || echo api); do
                  wget -qO /dev/null "http://$address/" && echo answered || echo "lost $address"
                done
              done
      requirements: [{ network: net }]
  policies:
    - copies: { type: Redundancy, targets: [api], properties: { min: 1, max: 2 } }
    - well:
        type: HealthCheck
        targets: [server]
        properties: { command: [wget, -qO-, 127.0.0.1], inside: true, interval: 1 s }
