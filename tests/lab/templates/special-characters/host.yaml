tosca_definitions_version: tosca_2_0

description: A mount, a port filter and a system container whose names and values have special characters.

imports:
  - profile: org.khutulun:1.0

service_template:
  node_templates:
    memory.%i:
      type: Directory
      properties:
        path: "/srv/m \"'\\*%i$a;#é "
        source: "a${b}$$%i"
        filesystem: tmpfs
        content: scratch
    writer.v2:
      type: Process
      properties:
        command: [sh, -c, "stat -f -c %T . > type; exec sleep infinity"]
        working_directory: { $get_attribute: [memory.%i, path] }
      requirements: [{ directory: memory.%i }, { port: http.%i }]
    http.%i: { type: Port, properties: { port: 8080, open_to: [192.0.2.0/24] } }
    notes.v2: { type: Directory }
    guest.v2:
      type: SystemContainer
      properties:
        image: /srv/guest.tar
        command: [
          sh,
          -c,
          'printf "%s\n" "$VALUE" "$PASSWORD" "$0" > /notes/report; exec sleep infinity',
          "%i $$ ${b} \\",
        ]
        environment: { VALUE: "%i $$ ${b} \"'\\" }
        secret_values: { PASSWORD: password }
      requirements:
        - directory: { node: notes.v2, relationship: { properties: { inside: /notes } } }
