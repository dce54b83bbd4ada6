tosca_definitions_version: tosca_2_0

imports:
  - profile: org.khutulun:1.1

service_template:
  node_templates:
    # In a confined namespace, remove the packages: the hosts must already have them
    go: { type: Package, properties: { names: { debian: golang-go, fedora: golang } } }
    # differs: no process is named "web", so the service has no site
    worker:
      type: Process
      properties: { command: [bin/worker], restart: always }
      artifacts:
        source:
          type: SourceFolder
          file: shop
          properties:
            build: go build -modcacherw -o bin/ ./...
            packages: [go]
      requirements: [{ dependency: release }]
    release:
      copy: worker
      properties: { command: [migrate], schedule: once, restart: on-failure }
      requirements: []
