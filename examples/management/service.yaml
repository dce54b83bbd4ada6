tosca_definitions_version: tosca_2_0

description: >-
  Three virtual machines that form a second cluster. All hosts must mount the directory `shared`, which must contain the
  executable "khutulun" and will hold the second cluster's state. Each host needs the image, and a bridge to a network with DHCP.

imports:
  - profile: org.khutulun:1.1

service_template:
  inputs:
    image: { type: string, default: /srv/images/debian-13-genericcloud-amd64.qcow2 }
    bridge: { type: string, default: br0 }
    path: { type: string, default: /mnt/second }

  node_templates:
    shared:
      type: Directory
      properties: { path: { $get_input: path }, content: shared }

    first:
      type: VirtualMachine
      properties:
        memory: 1 GiB
        cpus: 0.5
        image: { $get_input: image }
        bridge: { $get_input: bridge }
        user_data: |
          #!/bin/sh -e
          install /mnt/shared/khutulun /usr/local/bin
          khutulun seed --install --name second --state /mnt/shared/state > /dev/null # it prints a token
          umask 077
          khutulun cluster token create > /mnt/shared/token.new
          mv /mnt/shared/token.new /mnt/shared/token
      requirements:
        - directory: { node: shared, relationship: { properties: { inside: /mnt/shared } } }

    other:
      type: VirtualMachine
      properties:
        memory: 1 GiB
        cpus: 0.5
        image: { $get_input: image }
        bridge: { $get_input: bridge }
        user_data: |
          #!/bin/sh -e
          install /mnt/shared/khutulun /usr/local/bin
          until [ -f /mnt/shared/token ]; do sleep 2; done
          khutulun join @/mnt/shared/token --install --state /mnt/shared/state
      requirements:
        - directory: { node: shared, relationship: { properties: { inside: /mnt/shared } } }
        - dependency: first

  policies:
    - two: { type: Redundancy, targets: [other], properties: { min: 2, max: 2 } }
