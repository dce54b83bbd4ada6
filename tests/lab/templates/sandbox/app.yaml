tosca_definitions_version: tosca_2_0
imports:
  - profile: org.khutulun:1.1
service_template:
  node_templates:
    data: { type: Directory }
    app:
      type: Process
      properties:
        command: [sh, -c, 'id -u >> "$DATA/starts"; cat "$KEY" > /tmp/key; exec sleep infinity']
        environment: { DATA: { $get_attribute: [data, path] } }
        secrets: { KEY: key }
        mesh: true
      requirements: [{ directory: data }]
    report:
      type: Process
      properties:
        command: [sh, -c, 'id -u > "$0/job"', { $get_attribute: [data, path] }]
        schedule: by-hand
      requirements: [{ directory: data }]
  policies:
    - health:
        type: HealthCheck
        targets: [app]
        properties:
          command: [
            sh,
            -c,
            'grep -E "^(NoNewPrivs|Seccomp|CapBnd):" /proc/self/status > "$DATA/check"',
          ]
          interval: 2 s
          timeout: 20 s
