tosca_definitions_version: tosca_2_0
imports:
  - profile: org.khutulun:1.1
service_template:
  node_templates:
    data: { type: Directory, properties: { path: /srv/hog } }
    app:
      type: Process
      properties:
        # Uses all memory once, as soon as the file "go" exists.
        command: [
          sh,
          -c,
          "until rm /srv/hog/go 2> /dev/null; do sleep 2; done; exec tail /dev/zero",
        ]
        restart: always
        memory_limit: 64 MiB
      requirements: [directory: data]
