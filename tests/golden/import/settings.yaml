tosca_definitions_version: tosca_2_0

imports:
  - profile: org.khutulun:1.1

service_template:
  node_templates:
    app:
      type: Container
      properties:
        image: registry.example.org/app:1
        files:
          /etc/app/app.toml: app
          # decide: config "greeting" is not available as a file: the container mounts
          # /srv/settings/greeting from its host
          # Write its "content" to that file
          /greeting: /srv/settings/greeting
        secrets:
          # decide: secret "api-key" has to be set
          # printf %s "$API_KEY" | khutulun secret set api-key
          API_KEY_FILE: api-key
        allow_new_privileges: true
      artifacts: { app: { type: File, file: settings/app.toml } }
