tosca_definitions_version: tosca_2_0

description: A container that reads a list of web servers, and a program in it that changes their number.

imports:
  - profile: org.khutulun:1.0

service_template:
  inputs:
    copies:
      type: integer
      default: 1
      validation: { $less_or_equal: [$value, 3] }

  node_templates:
    http:
      type: Port

    web:
      type: Process
      properties:
        command: [
          python3,
          -m,
          http.server,
          { $text: [{ $get_attribute: [SELF, RELATIONSHIP, port, TARGET, port] }] },
        ]
        working_directory: /usr/share/common-licenses
      requirements:
        - port: http

    reader:
      type: Container
      properties:
        image: localhost/web:one
        pull: never
        command:
          - sh
          - -c
          - |
              trap 'exit 0' TERM
              trap 'cat /etc/list' USR1
              cat /etc/list
              sleep 100000 &
              while :; do wait; done
        files: { /etc/list: list }
        reload_signal: USR1
        mesh: true
        # The host's curl, with its libraries.
        podman_arguments:
          - --volume=/usr:/usr:ro
          - --volume=/usr/lib:/lib:ro
          - --volume=/usr/lib64:/lib64:ro
      artifacts:
        list:
          type: RenderedFile
          file: list.j2
          properties:
            check: [
              podman,
              run,
              --rm,
              -v,
              "%s:/new:ro",
              "localhost/web:one",
              grep,
              -q,
              copies,
              /new,
            ]
      requirements:
        - connection: { node: web, relationship: Connections }

    scaler:
      type: Process
      properties:
        command: [sleep, "100000"]
        mesh: true
      requirements:
        - inside: reader

  policies:
    - many:
        type: Redundancy
        targets: [web]
        properties: { min: 1, max: { $get_input: copies } }
    - scaling:
        type: Control
        targets: [scaler]
        properties: { inputs: [copies], every: 1 s }
