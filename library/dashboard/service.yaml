tosca_definitions_version: tosca_2_0

description: >-
  Khutulun's dashboard as a read-only site with a password. It needs a front, such as library/front.

imports:
- profile: org.khutulun:1.1

service_template:

  inputs:
    site:
      description: The dashboard's DNS name, such as cluster.example.org. It must resolve to the front.
      type: string
      validation: { $matches: [ $value, "^[a-z0-9]([a-z0-9.-]*[a-z0-9])?$" ] }
    https_port:
      description: The port on which browsers reach the front.
      type: PortNumber
      default: 443
    password_secret:
      description: The name of the secret that holds the password, which needs at least 16 characters.
      type: string
      default: dashboard-password
      metadata: { khutulun.secret: false }
    context_secret:
      description: >-
        The name of the secret that holds a context with the role `viewer` or `reader`. The dashboard shows only the
        namespaces of that context.
      type: string
      default: dashboard-context
      metadata: { khutulun.secret: false }

  node_templates:
    http:
      type: Port
      properties:
        sites: [ { $get_input: site } ]
        open_to: [ connections ]
    cache:
      type: Directory
      properties: { content: scratch }
    dashboard:
      type: Process
      metadata:
        khutulun.secret_commands:
          PASSWORD_FILE: khutulun secret set {name} --namespace {namespace}
          CONTEXT_FILE: khutulun context create dashboard --role viewer --ttl 360d --secret {namespace}/{name}
      properties:
        command:
        - sh
        - { $get_artifact: [ SELF, start ] }
        - --listen
        - { $get_attribute: [ http, address ] }
        - --port
        - "{{PORT}}"
        - --behind-proxy
        - { $concat: [ "https://", { $get_input: site }, ":", { $text: [ { $get_input: https_port } ] } ] }
        auto_environment: true
        secrets:
          PASSWORD_FILE: { $get_input: password_secret }
          CONTEXT_FILE: { $get_input: context_secret }
      artifacts:
        start: { type: File, file: start.sh }
      requirements:
      - port: http
      - directory: cache

  policies:
  - listening:
      type: HealthCheck
      targets: [ dashboard ]
