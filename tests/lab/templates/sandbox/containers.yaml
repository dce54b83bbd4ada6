tosca_definitions_version: tosca_2_0
imports:
  - profile: org.khutulun:1.1
service_template:
  node_templates:
    data: { type: Directory }
    db:
      type: Container
      properties: { image: localhost/writer:one, secrets: { KEY: key }, service_user: true }
      requirements:
        - directory: { node: data, relationship: { properties: { inside: /data } } }
    http: { type: Port, properties: { port: 8081 } }
    pod:
      type: Pod
      requirements:
        - port: { node: http, relationship: { properties: { inside: 80 } } }
    web:
      type: Container
      properties: { image: localhost/web:one, service_user: true }
      requirements: [{ pod: pod }]
    sudo:
      type: Container
      properties: { image: localhost/checked:one, allow_new_privileges: true }
