# The shop

tosca_definitions_version: tosca_2_0

imports:
  - profile: org.khutulun:1.1

service_template:
  inputs:
    site: { type: string, description: The site's host name }
  # differs: "console" is left out, because it is interactive
  # Run its command with khutulun service exec
  # differs: .python-version is ignored: the language's version is that of the host's
  # distribution
  node_templates:
    # In a confined namespace, remove the packages: the hosts must already have them
    npm: { type: Package, properties: { names: { debian: npm, fedora: nodejs-npm } } }
    python: { type: Package, properties: { names: { debian: python3-venv, fedora: python3 } } }
    web-port: { type: Port, properties: { sites: [{ $get_input: site }] } }
    http-port: { type: Port }
    # decide: the command uses uv, which is installed only for the build
    # Name the program directly: .venv/bin is first in PATH
    web:
      type: Process
      # decide: in line 4 of the env file: The line is not an assignment, so it is ignored
      # Write NAME=value, or start a comment with #
      # differs: PORT is left out, because Khutulun sets the value
      properties:
        command: [sh, -c, cd src && exec uv run --no-sync serve]
        environment: { NODE_ENV: production }
        secret_values: { SECRET_KEY: shop--secret-key, GREETING: shop--greeting } # set by service deploy --env-file
      artifacts:
        source:
          type: SourceFolder
          file: shop
          properties:
            install: |
              npm ci
              python3 -m venv --clear ~/uv && ~/uv/bin/pip install uv
              export UV_PYTHON=/usr/bin/python3 UV_LINK_MODE=copy
              ~/uv/bin/uv sync --locked --no-dev --compile-bytecode
            install_inputs: [package.json, package-lock.json, pyproject.toml, uv.lock]
            build: npm run build
            packages: [npm, python]
      requirements: [{ port: web-port }]
    # Sends mail
    # decide: the shell stays the main process, so a stop may not wait for the program to finish
    # Start the program last, with "exec", or give each program its own node
    mail-2-0:
      copy: web
      properties: { command: [sh, -c, mail | log], restart: always }
      requirements: []
    http:
      copy: web
      properties: { command: [metrics, -p, "{{PORT}}"], restart: always }
      requirements: [{ port: http-port }]
  policies:
    - health: { type: HealthCheck, targets: [web], properties: { port: web-port } }
