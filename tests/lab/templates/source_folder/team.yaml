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
            install: |
              sh install.sh
              id -un > report
              grep -o 'khutulun[^/]*slice' /proc/self/cgroup | tail -n 1 >> report
              ls -A ../../.. >> report
              for path in /var/lib/x /run/lock/x ../x; do ! touch $path 2> /dev/null; done
            install_inputs: [install.sh, lock]
            environment: { GREETING: hello }
            secrets: { TOKEN_FILE: token }
      properties: { command: [serve] }
    slow:
      copy: web
      properties:
        command: [sh, -c, "trap 'cat version; exit' USR1; while sleep 0.2; do :; done"]
        schedule: by-hand
  policies:
    - health: { type: HealthCheck, targets: [web], properties: { command: [dependency] } }
