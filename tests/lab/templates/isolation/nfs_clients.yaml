tosca_definitions_version: tosca_2_0

description: A process and a container that try to read the state and to connect to its NFS server at their start.

imports:
  - profile: org.khutulun:1.1

service_template:
  inputs:
    server: { type: string }

  node_templates:
    app:
      type: Process
      properties:
        command:
          - sh
          - -c
          - 'echo "result: $(/mnt/lab/try_connect $SERVER) $(ls /mnt/khutulun/state 2>&1)"; exec sleep infinity'
        environment:
          SERVER: { $get_input: server }

    box:
      type: Container
      properties:
        image: localhost/web:one
        command:
          - sh
          - -c
          - 'echo "result: $(/mnt/lab/try_connect $SERVER 2049 low) $(ls /mnt/khutulun/state 2>&1)"; exec web'
        environment:
          SERVER: { $get_input: server }
        # The netcat of busybox cannot choose its source port, so the container gets the host's.
        podman_arguments:
          - --volume=/usr:/usr:ro
          - --volume=/usr/lib:/lib:ro
          - --volume=/usr/lib64:/lib64:ro
          - --volume=/mnt/lab:/mnt/lab:ro
