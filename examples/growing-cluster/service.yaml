tosca_definitions_version: tosca_2_0

description: >-
  A job queue that grows its own cluster. If jobs wait too long, a controller adds a virtual machine. The machine joins
  this cluster as a host, and then gets a worker. Machines run on the hosts with the label role=hypervisor, and read a
  join token from the secret "join-token".

imports:
  - profile: org.khutulun:1.1

service_template:
  inputs:
    machines:
      description: The number of machines. The controller cannot exceed the bounds.
      type: integer
      default: 0
      validation: { $and: [{ $greater_or_equal: [$value, 0] }, { $less_or_equal: [$value, 4] }] }
    image:
      description: The path of a cloud image on the hypervisors.
      type: string
      default: /srv/images/debian-13-genericcloud-amd64.qcow2
    bridge:
      description: The hypervisors' bridge to the cluster's network, which needs DHCP.
      type: string
      default: br0
    state:
      description: The path of the cluster's shared state on the hypervisors.
      type: string
      default: /mnt/khutulun/state

  node_templates:
    # All hypervisors mount this directory, which belongs to the user "daemon".
    jobs: { type: Directory, properties: { path: /mnt/jobs, content: shared } }
    state: { type: Directory, properties: { path: { $get_input: state }, content: shared } }
    # A new machine copies the executable of its hypervisor, so both run the same version.
    programs: { type: Directory, properties: { path: /usr/local/bin, content: shared } }

    # A property that depends on the input "machines" would restart every machine when the cluster grows.
    machine:
      type: VirtualMachine
      properties:
        memory: 1 GiB
        image: { $get_input: image }
        disk: 10 GiB
        content: scratch
        bridge: { $get_input: bridge }
        secrets: { token: join-token }
        user_data: |
          #!/bin/sh -e
          chmod 700 /mnt/khutulun
          install /mnt/programs/khutulun /usr/local/bin
          until khutulun join @/run/credentials/@system/token --install --state /mnt/khutulun/state &&
            khutulun host label "$(hostname)" role=worker; do sleep 30; done
      requirements:
        - directory: { node: jobs, relationship: { properties: { inside: /mnt/jobs } } }
        - directory: { node: state, relationship: { properties: { inside: /mnt/khutulun/state } } }
        - directory:
            node: programs
            relationship: { properties: { inside: /mnt/programs, read_only: true } }

    worker:
      type: Process
      properties:
        command: [sh, { $get_artifact: [SELF, program] }]
        user: daemon
        working_directory: /mnt/jobs
      artifacts:
        program: { type: Script, file: worker.sh }
      requirements:
        - directory: jobs

    controller:
      type: Process
      properties:
        command: [python3, -u, { $get_artifact: [SELF, program] }]
        user: daemon
        working_directory: /mnt/jobs
        mesh: true
      artifacts:
        program: { type: Script, file: controller.py }
      requirements:
        - directory: jobs
        - watch: worker

  policies:
    - size: { type: Redundancy, targets: [machine], properties: { min: { $get_input: machines } } }
    # A machine labels itself role=worker, so no machine is placed on another machine.
    - hypervisors:
        type: Placement
        targets: [machine, controller]
        properties: { labels: { role: [hypervisor] } }
    - workers:
        type: Placement
        targets: [worker]
        properties: { labels: { role: [worker] }, each_host: true }
    - growth:
        type: Control
        targets: [controller]
        properties: { inputs: [machines], every: 10 m }
