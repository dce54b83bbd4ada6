tosca_definitions_version: tosca_2_0

description: A store that inner.yaml implements, and programs with ordinary names.

imports:
  - profile: org.khutulun:1.1
  - profile: org.example.store:1.0

service_template:
  node_templates:
    store: { type: Store, directives: [substitute] }
    plain:
      type: Process
      properties:
        command: [sleep, infinity]
        environment: { GREETING: hello }
        secret_values: { PASSWORD: password }
    box:
      type: Container
      properties: { image: "localhost/web:one", pull: never, secret_values: { PASSWORD: password } }
