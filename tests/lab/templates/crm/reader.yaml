# A process that writes to its own shared volume, and a container that reads the volume on another host.
tosca_definitions_version: tosca_2_0
imports: [{ profile: "org.khutulun:1.1" }]
service_template:
  node_templates:
    files:
      type: Directory
      properties: { path: /mnt/shared/staging.reader/files, shared_volume: true }
    app:
      type: Process
      properties:
        command: [
          sh,
          -c,
          "echo written > /mnt/shared/staging.reader/files/note; exec sleep infinity",
        ]
      requirements: [{ directory: files }]
    box:
      type: Container
      properties:
        image: docker.io/library/web:one
        command: [sh, -c, "trap 'exit 0' TERM; sleep 9999 & wait"]
        user_namespace: true
      requirements:
        - dependency: app
        - directory: {
            node: files,
            relationship: { properties: { inside: /files, read_only: true } },
          }
  policies:
    - apart: { type: Separation, targets: [app, box], properties: { mode: strict } }
