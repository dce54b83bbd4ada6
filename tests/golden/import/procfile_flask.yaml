tosca_definitions_version: tosca_2_0

imports:
  - profile: org.khutulun:1.1

service_template:
  inputs:
    site: { type: string, description: The site's host name }
  node_templates:
    # In a confined namespace, remove the packages: the hosts must already have them
    python: { type: Package, properties: { names: { debian: python3-venv, fedora: python3 } } }
    http: { type: Port, properties: { sites: [{ $get_input: site }] } }
    web:
      type: Process
      properties: { command: [gunicorn, "app:app", -b, ":{{PORT}}"] }
      artifacts:
        source:
          type: SourceFolder
          file: shop
          properties:
            install: python3 -m venv .venv && .venv/bin/pip install -r requirements.txt
            install_inputs: [requirements.txt]
            packages: [python]
      requirements: [{ port: http }, { dependency: release }]
    worker:
      copy: web
      properties: { command: [rq, worker], restart: always }
      requirements: [{ dependency: release }]
    release:
      copy: web
      properties: { command: [flask, db, upgrade], schedule: once }
      requirements: []
  policies:
    - health: { type: HealthCheck, targets: [web], properties: { port: http } }
