tosca_definitions_version: tosca_2_0

description: A server in a container, which asks for certificates, and a client of another user in another one.

imports:
  - profile: org.khutulun:1.0

service_template:
  node_templates:
    https:
      type: Port
      properties: { port: 8443 }
    vault:
      type: Container
      properties:
        image: localhost/web:one
        pull: never
        command: [/usr/bin/python3, /server.py]
        files: { /server.py: program }
        reload_signal: HUP
        # The host's programs, with their libraries.
        podman_arguments:
          - --volume=/usr:/usr:ro
          - --volume=/usr/lib:/lib:ro
          - --volume=/usr/lib64:/lib64:ro
        environment:
          CERTIFICATE: { $get_attribute: [SELF, trusted, certificate] }
          AUTHORITY: { $get_attribute: [SELF, trusted, authority] }
          REVOKED: { $get_attribute: [SELF, trusted, revoked] }
      artifacts:
        program: { type: File, file: server.py }
      requirements:
        - port: { node: https, relationship: { properties: { inside: 443 } } }

    guest:
      type: Container
      properties:
        image: localhost/web:one
        pull: never
        command: [sh, -c, "trap 'exit 0' TERM; sleep 100000 & wait"]
        podman_arguments:
          - --volume=/usr:/usr:ro
          - --volume=/usr/lib:/lib:ro
          - --volume=/usr/lib64:/lib64:ro
          - --user=1234
        environment:
          URL: {
            $concat: [
              "https://",
              { $get_attribute: [SELF, RELATIONSHIP, connection, endpoints, 0] },
            ],
          }
          CERTIFICATE: { $get_attribute: [SELF, RELATIONSHIP, connection, certificate] }
          AUTHORITY: { $get_attribute: [SELF, RELATIONSHIP, connection, authority] }
      requirements:
        - connection: { node: vault, relationship: Trusted }

  policies:
    - many: { type: Redundancy, targets: [guest], properties: { min: 1, max: 2 } }
