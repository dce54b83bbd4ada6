tosca_definitions_version: tosca_2_0

imports:
  - profile: org.khutulun:1.1

service_template:
  inputs:
    site: { type: string, description: The site's host name }
  # decide: no build command is proposed, because the folder has none of package-lock.json,
  # uv.lock, requirements.txt, Gemfile.lock, go.mod
  # If the program needs a build, give "source" the property "install" or "build"
  node_templates:
    http: { type: Port, properties: { sites: [{ $get_input: site }] } }
    web:
      type: Process
      properties: { command: [./serve] }
      artifacts:
        source:
          type: SourceFolder
          file: shop
      requirements: [{ port: http }]
  policies:
    - health: { type: HealthCheck, targets: [web], properties: { port: http } }
