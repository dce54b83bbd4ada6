tosca_definitions_version: tosca_2_0
imports:
  - profile: org.khutulun:1.1
service_template:
  node_templates:
    web:
      type: Process
      artifacts:
        code:
          type: SourceFolder
          file: app
          properties:
            install: sh install.sh
            install_inputs: [install.sh, lock]
            build: sh build.sh
            environment: { GREETING: "it's $HOME" }
            secrets: { TOKEN_FILE: token }
      properties: { command: [serve] }
      requirements: [dependency: migrate]
    migrate:
      copy: web
      properties: { command: [cat, built], schedule: once }
      requirements: []
