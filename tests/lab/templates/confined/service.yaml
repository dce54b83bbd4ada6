tosca_definitions_version: tosca_2_0
imports:
  - profile: org.khutulun:1.1
service_template:
  node_templates:
    http: { type: Port, properties: { port: 8080 } }
    data: { type: Directory }
    worker:
      type: Process
      properties:
        command: [sh, -c, "id -u > $DATA/worker; exec sleep infinity"]
        environment:
          DATA: { $get_attribute: [data, path] }
        secrets: { DB_FILE: db }
      requirements:
        - directory: data
    web:
      type: Container
      properties:
        image: 127.0.0.1:5000/web:one
        service_user: true
        command: [sh, -c, "httpd -f -p 8080 -h /www & trap 'exit 0' TERM; wait"]
        secret_values: { DB_PASSWORD: db }
      requirements:
        - port: http
  policies:
    - works: {
        type: HealthCheck,
        targets: [worker],
        properties: { command: [sh, -c, "id -u > $DATA/check"] },
      }
