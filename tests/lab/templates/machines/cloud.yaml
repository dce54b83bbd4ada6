tosca_definitions_version: tosca_2_0

description: A guest with cloud-init that boots by UEFI, and serves what it finds at a port of its host.

imports:
  - profile: org.khutulun:1.0

service_template:
  node_templates:
    http: { type: Port, properties: { port: 8080 } }
    vm:
      type: VirtualMachine
      properties:
        memory: 512 MiB
        firmware: uefi
        image: /mnt/lab/cloud.raw
        disk: 3 GiB
        secrets: { password: key }
        user_data: |
          #cloud-config
          runcmd:
            - mkdir /www && cd /www
            - echo $(hostname) $(ls -d /sys/firmware/efi) $(df -BG --output=size / | tail -n 1) $(systemd-creds --system cat password) > found
            - systemd-run python3 -m http.server --directory /www 80
      requirements:
        - port: { node: http, relationship: { properties: { inside: 80 } } }
